const wordBytes = 8;
/** `set` takes as long as copying so many bytes by words, before it has copied any. */
const mostByWords = 256;

/** Copies from one buffer to another, in a third of the time of their own methods where the pieces are small. */
export class ByteCopier {
  readonly #from: Buffer;
  readonly #into: Buffer;
  readonly #fromWords: DataView;
  readonly #intoWords: DataView;
  /** The last places where a word begins: to ask a buffer for its length is not free where it could be given away. */
  readonly #fromLast: number;
  readonly #intoLast: number;

  constructor(from: Buffer, into: Buffer) {
    [this.#from, this.#into] = [from, into];
    [this.#fromWords, this.#intoWords] = [viewOf(from), viewOf(into)];
    [this.#fromLast, this.#intoLast] = [from.length - wordBytes, into.length - wordBytes];
  }

  /** Also changes up to seven bytes behind the copy. */
  copy(start: number, end: number, at: number): void {
    const length = end - start;
    const isNearEnd = end > this.#fromLast || at + length > this.#intoLast;
    if (length > mostByWords || isNearEnd) {
      this.#into.set(this.#from.subarray(start, end), at);
      return;
    }
    for (let offset = 0; offset < length; offset += wordBytes) {
      this.#intoWords.setBigUint64(at + offset, this.#fromWords.getBigUint64(start + offset, true), true);
    }
  }
}

export function viewOf({ buffer, byteOffset, length }: Buffer): DataView {
  return new DataView(buffer, byteOffset, length);
}

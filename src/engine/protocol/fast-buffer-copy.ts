const wordBytes = 8;
/**
 * Longer ranges are copied with `Buffer.set`, whose fixed overhead equals the time to copy this many bytes word by
 * word.
 */
const maxWordCopyBytes = 256;

/** Copies ranges from one buffer to another. For small ranges it takes a third of the time of Buffer's own methods. */
export class ByteCopier {
  readonly #from: Buffer;
  readonly #into: Buffer;
  readonly #fromWords: DataView;
  readonly #intoWords: DataView;
  /**
   * The last offsets at which a whole word fits. They are cached because reading the length is slower for buffers that
   * can be detached.
   */
  readonly #fromLast: number;
  readonly #intoLast: number;

  constructor(from: Buffer, into: Buffer) {
    this.#from = from;
    this.#into = into;
    this.#fromWords = toDataView(from);
    this.#intoWords = toDataView(into);
    this.#fromLast = from.length - wordBytes;
    this.#intoLast = into.length - wordBytes;
  }

  /**
   * Copies the source bytes from `start` to `end` to the destination offset `at`. It may also overwrite up to seven
   * bytes after the destination range.
   */
  copy(start: number, end: number, at: number): void {
    const length = end - start;
    const isNearEnd = end > this.#fromLast || at + length > this.#intoLast;
    if (length > maxWordCopyBytes || isNearEnd) {
      this.#into.set(this.#from.subarray(start, end), at);
      return;
    }
    for (let offset = 0; offset < length; offset += wordBytes) {
      this.#intoWords.setBigUint64(at + offset, this.#fromWords.getBigUint64(start + offset, true), true);
    }
  }
}

export function toDataView({ buffer, byteOffset, length }: Buffer): DataView {
  return new DataView(buffer, byteOffset, length);
}

import { Assembly } from "./assembly.ts";
import { MalformedError } from "./errors.ts";

/** One frame: its flags and its content, without the six bytes of header. */
export interface Frame {
  readonly flags: number;
  readonly content: Buffer;
}

/** Header: int32 length (these six bytes included) and uint16 flags, little endian. Seen on 4.2 to 5.7. */
export const headerBytes = 6;
export const flag = {
  begin: 0x8000,
  end: 0x4000,
  unfragmented: 0xc000,
  final: 0x2000,
  structBegin: 0x1000,
  structEnd: 0x0800,
  null: 0x0400,
  event: 0x0200,
} as const;

/** Offsets within the first frame of a message. */
export const offset = { type: 0, correlation: 4, partition: 12, requestFixed: 16, responseFixed: 13 } as const;

/** One buffer; its last frame gets the flag `last`. */
export function encodeFrames(frames: readonly Frame[], last: number = flag.final): Buffer {
  const bytes = Buffer.allocUnsafe(frames.reduce((sum, { content }) => sum + headerBytes + content.length, 0));
  let at = 0;
  for (const [index, { flags, content }] of frames.entries()) {
    at = writeFrame(bytes, at, index === frames.length - 1 ? flags | last : flags, content);
  }
  return bytes;
}

/** Writes one frame at `at`, where there must be room for it. @returns where the next one begins */
export function writeFrame(into: Buffer, at: number, flags: number, content: Buffer): number {
  into.writeInt32LE(headerBytes + content.length, at);
  into.writeUInt16LE(flags, at + 4);
  content.copy(into, at + headerBytes);
  return at + headerBytes + content.length;
}

/** Frames of six bytes each would cost thirty times their size in memory. A list of 25,000 jobs stays below. */
const framesLimit = 200_000;

/**
 * Cuts a byte stream into messages (each as its frames, encoded), putting fragmented ones together. Takes no more than
 * `limitBytes` and 200,000 frames: over its whole life, which is one conversation, or, if `bounds` says so, from the end of
 * one message to the end of the next.
 */
export class MessageReader {
  readonly #limitBytes: number;
  readonly #frameBytes: number;
  readonly #bounds: "Conversation" | "Message";
  #received = 0;
  #framesSeen = 0;
  readonly #next = new Assembly();
  /** A frame's header that has not come whole. */
  #header = Buffer.alloc(0);
  /** What is still to come of the frame that has begun; undefined between two frames. */
  #left: number | undefined;
  #isLast = false;
  readonly #fragments = new Map<bigint, Buffer[]>();

  /** @param frameBytes most that one frame may have: a key or a value */
  constructor(limitBytes: number, bounds: "Conversation" | "Message" = "Conversation", frameBytes = limitBytes) {
    this.#limitBytes = limitBytes;
    this.#frameBytes = frameBytes;
    this.#bounds = bounds;
  }

  /** Nothing is expected for a while. */
  shrink(): void {
    this.#next.shrink();
  }

  /** Messages that these bytes complete. They are copies: the chunk may be written to again. @throws MalformedError */
  push(chunk: Buffer): Buffer[] {
    this.#received += chunk.length;
    if (this.#received > this.#limitBytes) throw new MalformedError(`more than ${this.#limitBytes} bytes`);
    const messages: Buffer[] = [];
    const headers = new DataView(chunk.buffer, chunk.byteOffset, chunk.length);
    let [begin, at] = [0, 0];
    for (;;) {
      if (this.#left === undefined && this.#header.length === 0) at = this.#passWhole(headers, at);
      if (this.#left === undefined) at = this.#readHeader(chunk, at);
      if (this.#left === undefined) break;
      const taken = Math.min(this.#left, chunk.length - at);
      at += taken;
      this.#left -= taken;
      if (this.#left > 0) break;
      this.#left = undefined;
      if (!this.#isLast) continue;
      this.#next.append(chunk.subarray(begin, at));
      begin = at;
      const whole = this.#assemble(this.#next.take());
      if (whole) messages.push(whole);
      if (whole && this.#bounds === "Message") this.#countAnew(chunk.length - at + this.#waitingBytes());
    }
    if (begin < chunk.length) this.#next.append(chunk.subarray(begin));
    return messages;
  }

  /** Of messages whose end has not come. */
  #waitingBytes(): number {
    return [...this.#fragments.values()].flat().reduce((sum, part) => sum + part.length, 0);
  }

  #countAnew(received: number): void {
    this.#received = received;
    this.#framesSeen = 0;
  }

  /**
   * Passes frames that the chunk has whole, up to the last one of a message: most frames are a small key or value, and all that is done for each
   * of them counts. @returns where the first other one begins
   */
  #passWhole(headers: DataView, from: number): number {
    const end = headers.byteLength;
    let at = from;
    while (at + headerBytes <= end) {
      const length = headers.getInt32(at, true);
      const isLast = (headers.getUint16(at + 4, true) & flag.final) !== 0;
      if (isLast || length < headerBytes || length > this.#frameBytes || length > end - at) break;
      at += length;
      this.#countFrame();
    }
    return at;
  }

  /** Begins the next frame if its header is there. @returns where the chunk goes on */
  #readHeader(chunk: Buffer, at: number): number {
    const missing = headerBytes - this.#header.length;
    const end = Math.min(at + missing, chunk.length);
    if (missing < headerBytes || end - at < missing) {
      this.#header = Buffer.concat([this.#header, chunk.subarray(at, end)]);
      if (this.#header.length < headerBytes) return end;
      this.#begin(this.#header, 0);
      this.#header = Buffer.alloc(0);
    } else this.#begin(chunk, at);
    return end;
  }

  #begin(bytes: Buffer, at: number): void {
    const length = bytes.readInt32LE(at);
    if (length < headerBytes || length > this.#frameBytes) throw new MalformedError(`a frame of ${length} bytes`);
    this.#countFrame();
    this.#left = length - headerBytes;
    this.#isLast = (bytes.readUInt16LE(at + 4) & flag.final) !== 0;
  }

  #countFrame(): void {
    this.#framesSeen += 1;
    if (this.#framesSeen > framesLimit) throw new MalformedError(`more than ${framesLimit} frames`);
  }

  /** A fragment's first frame carries only its id; a whole message carries BEGIN and END at once. */
  #assemble(message: Buffer): Buffer | undefined {
    const flags = message.readUInt16LE(4);
    if ((flags & flag.unfragmented) === flag.unfragmented) return message;
    const idEnd = message.readInt32LE(0);
    if (idEnd < headerBytes + 8) throw new MalformedError("a fragment without an id");
    const id = message.readBigInt64LE(headerBytes);
    const together = (flags & flag.begin) === 0 ? this.#fragments.get(id) : [];
    if (!together) throw new MalformedError("a fragment without its beginning");
    together.push(message.subarray(idEnd));
    if ((flags & flag.end) === 0) {
      this.#fragments.set(id, together);
      return undefined;
    }
    this.#fragments.delete(id);
    return Buffer.concat(together);
  }
}

/** The frames of a message that `MessageReader` gave, or of its end. */
export function framesIn(message: Buffer): Frame[] {
  const frames: Frame[] = [];
  for (let at = 0; at < message.length; ) {
    const end = at + message.readInt32LE(at);
    frames.push({ flags: message.readUInt16LE(at + 4), content: message.subarray(at + headerBytes, end) });
    at = end;
  }
  return frames;
}

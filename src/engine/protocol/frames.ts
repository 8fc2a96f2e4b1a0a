import { MessageBuffer } from "./assemble-message-from-chunks.ts";
import { MalformedError } from "./errors.ts";

/** The flags and content of one frame, without the six-byte header. */
export interface Frame {
  readonly flags: number;
  readonly content: Buffer;
}

/**
 * A frame header is an int32 length, which includes the header, and uint16 flags, both little-endian. Observed on 4.2
 * to 5.7.
 */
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

/**
 * Writes one frame at `at`. The buffer must have enough space.
 * @returns the offset of the next frame
 */
export function writeFrame(into: Buffer, at: number, flags: number, content: Buffer): number {
  into.writeInt32LE(headerBytes + content.length, at);
  into.writeUInt16LE(flags, at + 4);
  content.copy(into, at + headerBytes);
  return at + headerBytes + content.length;
}

/**
 * Limits the number of frames, because a six-byte frame takes thirty times its size in memory. A list of 25,000 jobs
 * stays below the limit.
 */
const framesLimit = 200_000;

/**
 * Splits a byte stream into messages, each returned as its encoded frames, and reassembles fragmented messages. It
 * accepts at most `limitBytes` and 200,000 frames. Depending on `limitScope`, these limits apply either to one
 * whole session (`Conversation`), or from the end of one message to the end of the next
 * (`Message`).
 */
export class MessageReader {
  #limitBytes: number;
  #frameBytes: number;
  readonly #bounds: "Conversation" | "Message";
  #received = 0;
  #framesSeen = 0;
  readonly #next = new MessageBuffer();
  /** A frame header that has been partially received. */
  #header = Buffer.alloc(0);
  /** The number of bytes that remain of the current frame. Undefined between frames. */
  #left: number | undefined;
  #isLast = false;
  readonly #fragments = new Map<bigint, Buffer[]>();

  /** @param frameBytes the maximum size of one frame, such as a key or a value */
  constructor(limitBytes: number, limitScope: "Conversation" | "Message" = "Conversation", frameBytes = limitBytes) {
    this.#limitBytes = limitBytes;
    this.#frameBytes = frameBytes;
    this.#bounds = limitScope;
  }

  /** Begins the limits of another session on the same connection. */
  renewLimits(limitBytes: number): void {
    this.#limitBytes = limitBytes;
    this.#frameBytes = limitBytes;
    this.#resetLimits(this.#waitingBytes());
  }

  /** Releases buffer memory when no message is expected for a while. */
  shrink(): void {
    this.#next.shrink();
  }

  /**
   * Returns the messages that this chunk completes. They are copies, so the caller may reuse the chunk.
   * @throws MalformedError
   */
  push(chunk: Buffer): Buffer[] {
    this.#received += chunk.length;
    if (this.#received > this.#limitBytes) throw new MalformedError(`more than ${this.#limitBytes} bytes`);
    const messages: Buffer[] = [];
    const headers = new DataView(chunk.buffer, chunk.byteOffset, chunk.length);
    let begin = 0;
    let at = 0;
    for (;;) {
      if (this.#left === undefined && this.#header.length === 0) at = this.#skipCompleteFrames(headers, at);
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
      if (whole && this.#bounds === "Message") this.#resetLimits(chunk.length - at + this.#waitingBytes());
    }
    if (begin < chunk.length) this.#next.append(chunk.subarray(begin));
    return messages;
  }

  /** Returns the total size of the fragments of incomplete messages. */
  #waitingBytes(): number {
    return [...this.#fragments.values()].flat().reduce((sum, part) => sum + part.length, 0);
  }

  #resetLimits(received: number): void {
    this.#received = received;
    this.#framesSeen = 0;
  }

  /**
   * Skips the frames that are complete within the chunk, and stops at the final frame of a message. This is a fast
   * path: most frames are a small key or value, so the cost per frame matters.
   * @returns the offset of the first frame that was not skipped
   */
  #skipCompleteFrames(headers: DataView, from: number): number {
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

  /**
   * Starts the next frame if its header is complete.
   * @returns the offset at which to continue in the chunk
   */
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
    if (length < headerBytes || length > this.#frameBytes)
      throw new MalformedError(`invalid frame length of ${length} bytes`);
    this.#countFrame();
    this.#left = length - headerBytes;
    this.#isLast = (bytes.readUInt16LE(at + 4) & flag.final) !== 0;
  }

  #countFrame(): void {
    this.#framesSeen += 1;
    if (this.#framesSeen > framesLimit) throw new MalformedError(`more than ${framesLimit} frames`);
  }

  /**
   * Reassembles fragments. The first frame of a fragment contains only its ID. An unfragmented message has both the
   * BEGIN and END flags.
   */
  #assemble(message: Buffer): Buffer | undefined {
    const flags = message.readUInt16LE(4);
    if ((flags & flag.unfragmented) === flag.unfragmented) return message;
    const idEnd = message.readInt32LE(0);
    if (idEnd < headerBytes + 8) throw new MalformedError("a fragment without an id");
    const id = message.readBigInt64LE(headerBytes);
    const fragments = (flags & flag.begin) === 0 ? this.#fragments.get(id) : [];
    if (!fragments) throw new MalformedError("a fragment arrived without the first fragment of its message");
    fragments.push(message.subarray(idEnd));
    if ((flags & flag.end) === 0) {
      this.#fragments.set(id, fragments);
      return undefined;
    }
    this.#fragments.delete(id);
    return Buffer.concat(fragments);
  }
}

/** Splits a message from `MessageReader`, or the tail of one, into frames. */
export function splitFrames(message: Buffer): Frame[] {
  const frames: Frame[] = [];
  for (let at = 0; at < message.length;) {
    const end = at + message.readInt32LE(at);
    frames.push({ flags: message.readUInt16LE(at + 4), content: message.subarray(at + headerBytes, end) });
    at = end;
  }
  return frames;
}

import { MessageBuffer } from "./assemble-message-from-chunks.ts";
import { MalformedError } from "./errors.ts";
import { flag, headerBytes, offset, writeFrame } from "./frames.ts";
import { type Message, readIncoming, readResponse } from "./message.ts";

export interface ListSplitterLimits {
  /** The approximate size of each returned list. */
  readonly batchBytes: number;
  /** The maximum size of one element. */
  readonly valueBytes: number;
}

/**
 * Splits a response that is a single list of any length into several short lists while it arrives. This is needed
 * because the engine responds to some requests with the entire content of a data structure. At most one batch and one
 * element are held in memory.
 */
export class ListSplitter {
  readonly #request: Message<unknown>;
  readonly #limits: ListSplitterLimits;
  readonly #elementsPerEntry: number;
  #elements = 0;
  readonly #assembly = new MessageBuffer();
  /** The size of the list that is being assembled, in bytes. */
  #listed = 0;
  #header = Buffer.alloc(0);
  /** The number of bytes that remain of the current frame. Undefined between frames. */
  #left: number | undefined;
  #flags = 0;
  #part: "head" | "begin" | "elements" | "end" | "exception" | "over" = "head";

  /**
   * @param elementsPerEntry the number of consecutive elements that must stay in the same list: 2 for a key and its
   * value
   */
  constructor(request: Message<unknown>, limits: ListSplitterLimits, elementsPerEntry: 1 | 2 = 1) {
    this.#request = request;
    this.#limits = limits;
    this.#elementsPerEntry = elementsPerEntry;
  }

  /** True once the whole response has been received. */
  get isComplete(): boolean {
    return this.#part === "over";
  }

  /**
   * @returns a copy of the frames of each list that this chunk completes, from BEGIN to END
   * @throws EngineError, MalformedError
   */
  push(chunk: Buffer): Buffer[] {
    const lists: Buffer[] = [];
    // Any data after the response consists of responses to pings, and is ignored.
    for (let at = 0; at < chunk.length && !this.isComplete;) {
      if (this.#left === undefined) at = this.#readHeader(chunk, at);
      if (this.#left === undefined) break;
      const end = Math.min(at + this.#left, chunk.length);
      this.#append(chunk.subarray(at, end));
      this.#left -= end - at;
      at = end;
      if (this.#left > 0) break;
      this.#left = undefined;
      const list = this.#frameEnded();
      if (list) lists.push(list);
    }
    return lists;
  }

  #append(bytes: Buffer): void {
    this.#assembly.append(bytes);
    this.#listed += bytes.length;
  }

  #take(): Buffer {
    this.#listed = 0;
    return this.#assembly.take();
  }

  /** @returns the offset at which to continue in the chunk */
  #readHeader(chunk: Buffer, at: number): number {
    const end = Math.min(at + headerBytes - this.#header.length, chunk.length);
    this.#header = Buffer.concat([this.#header, chunk.subarray(at, end)]);
    if (this.#header.length < headerBytes) return end;
    const length = this.#header.readInt32LE(0);
    if (length < headerBytes || length > this.#limits.valueBytes) {
      throw new MalformedError(`invalid frame length of ${length} bytes`);
    }
    this.#flags = this.#header.readUInt16LE(4);
    this.#left = length - headerBytes;
    this.#append(this.#header);
    this.#header = Buffer.alloc(0);
    return end;
  }

  #has(mask: number): boolean {
    return (this.#flags & mask) !== 0;
  }

  /** @returns a list if it has reached the batch size or is the last one */
  #frameEnded(): Buffer | undefined {
    const list = this.#partEnded();
    if (this.#has(flag.final)) {
      if (this.#part !== "end") throw new MalformedError("unterminated list");
      this.#part = "over";
    }
    return list;
  }

  #partEnded(): Buffer | undefined {
    switch (this.#part) {
      case "head":
        this.#headEnded();
        return undefined;
      case "exception":
        if (this.#has(flag.final)) readResponse(this.#request, readIncoming(this.#take()));
        return undefined;
      case "begin":
        if (!this.#has(flag.structBegin)) throw new MalformedError("expected a list");
        this.#part = "elements";
        return undefined;
      case "elements":
        return this.#elementEnded();
      case "end":
        // Discard the fields that follow the list.
        this.#take();
        return undefined;
      case "over":
        return undefined;
      default:
        return this.#part satisfies never;
    }
  }

  #headEnded(): void {
    if ((this.#flags & flag.unfragmented) !== flag.unfragmented) throw new MalformedError("unexpected fragmented list");
    if (this.#listed < headerBytes + offset.responseFixed) throw new MalformedError("truncated response");
    const head = this.#take();
    const type = head.readInt32LE(headerBytes + offset.type);
    if (type === 0) {
      this.#append(head);
      this.#part = "exception";
    } else if (type === this.#request.type + 1) this.#part = "begin";
    else throw new MalformedError(`unexpected response type ${type}`);
  }

  #elementEnded(): Buffer | undefined {
    if (this.#has(flag.structEnd)) {
      this.#part = "end";
      return this.#take();
    }
    this.#elements += 1;
    if (this.#listed < this.#limits.batchBytes || this.#elements % this.#elementsPerEntry !== 0) return undefined;
    this.#append(end);
    const list = this.#take();
    this.#append(begin);
    return list;
  }
}

function emptyFrame(flags: number): Buffer {
  const bytes = Buffer.alloc(headerBytes);
  writeFrame(bytes, 0, flags, Buffer.alloc(0));
  return bytes;
}

const begin = emptyFrame(flag.structBegin);
const end = emptyFrame(flag.structEnd);

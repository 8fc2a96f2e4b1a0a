import { releaseMemory } from "../free-buffer-memory.ts";

/** The maximum memory that an idle connection retains. It fits a typical batch of entries. */
const maxRetainedBytes = 2 * 1024 * 1024;

/**
 * Assembles a message from the chunks in which it arrives. Each chunk is copied once, into a buffer that belongs to the
 * message.
 */
export class MessageBuffer {
  #memory = emptyBuffer;
  #length = 0;
  /** The capacity that the next message will need if it is about as large as the previous one. */
  #expected = 0;

  append(piece: Buffer): void {
    const needed = this.#length + piece.length;
    if (needed > this.#memory.length) this.#grow(needed);
    piece.copy(this.#memory, this.#length);
    this.#length = needed;
  }

  /** Returns the message in a buffer of its own, and starts the next message. */
  take(): Buffer {
    const memory = this.#memory;
    const message = memory.subarray(0, this.#length);
    this.#length = 0;
    this.#expected = Math.min(Math.ceil(1.25 * message.length), maxRetainedBytes);
    // The message is small and may be long-lived, so copy it and keep the buffer for the next message.
    if (2 * message.length < memory.length && memory.length <= maxRetainedBytes) return Buffer.from(message);
    this.#memory = emptyBuffer;
    return message;
  }

  /** Releases the buffer, unless the next message has already started. */
  shrink(): void {
    if (this.#length === 0) this.#memory = emptyBuffer;
    this.#expected = 0;
  }

  #grow(needed: number): void {
    const larger = Buffer.allocUnsafe(Math.max(needed, 2 * this.#memory.length, this.#expected));
    this.#memory.copy(larger, 0, 0, this.#length);
    releaseMemory(this.#memory);
    this.#memory = larger;
  }
}

const emptyBuffer = Buffer.alloc(0);

import { expect, test } from "vitest";
import { MessageBuffer } from "../../../../src/engine/protocol/assemble-message-from-chunks.ts";

const megabyte = 1024 * 1024;

function assemble(messageBuffer: MessageBuffer, bytes: number, fill: number): Buffer {
  const piece = Buffer.alloc(100_000, fill);
  for (let left = bytes; left > 0; left -= piece.length) messageBuffer.append(piece.subarray(0, left));
  return messageBuffer.take();
}

test("assembles consecutive messages of any size without overwriting earlier ones", () => {
  const messageBuffer = new MessageBuffer();
  const sizes = [megabyte, 10, megabyte + 1, 0, 9 * megabyte, 300_000, 20, 4 * megabyte, 1];
  const messages = sizes.map((size, index) => assemble(messageBuffer, size, index));
  expect(messages.map((message) => message.length)).toEqual(sizes);
  for (const [index, message] of messages.entries()) {
    expect(message.equals(Buffer.alloc(message.length, index)), `message ${index}`).toBe(true);
  }
});

test("shrinks to the size of a batch after a large message", () => {
  const messageBuffer = new MessageBuffer();
  assemble(messageBuffer, 40 * megabyte, 1);
  const small = assemble(messageBuffer, 100_000, 2);
  expect(small.buffer.byteLength).toBeLessThanOrEqual(2 * megabyte);
});

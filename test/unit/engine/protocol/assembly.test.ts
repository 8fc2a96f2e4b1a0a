import { expect, test } from "vitest";
import { MessageBuffer } from "../../../../src/engine/protocol/message-buffer.ts";

const megabyte = 1024 * 1024;

function assemble(assembly: MessageBuffer, bytes: number, fill: number): Buffer {
  const piece = Buffer.alloc(100_000, fill);
  for (let left = bytes; left > 0; left -= piece.length) assembly.append(piece.subarray(0, left));
  return assembly.take();
}

test("messages of any size, one after the other, are whole and each in memory of its own", () => {
  const assembly = new MessageBuffer();
  const sizes = [megabyte, 10, megabyte + 1, 0, 9 * megabyte, 300_000, 20, 4 * megabyte, 1];
  const messages = sizes.map((size, index) => assemble(assembly, size, index));
  expect(messages.map((message) => message.length)).toEqual(sizes);
  for (const [index, message] of messages.entries()) {
    expect(message.equals(Buffer.alloc(message.length, index)), `message ${index}`).toBe(true);
  }
});

test("no more memory than for a batch is kept after a large message", () => {
  const assembly = new MessageBuffer();
  assemble(assembly, 40 * megabyte, 1);
  const small = assemble(assembly, 100_000, 2);
  expect(small.buffer.byteLength).toBeLessThanOrEqual(2 * megabyte);
});

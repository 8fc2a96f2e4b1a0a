import { StringDecoder } from "node:string_decoder";

const newline = 0x0a;

/**
 * Splits a byte stream into lines of text. An unterminated last line is dropped, because it is an incomplete event.
 * @throws RangeError if a line is longer than `limitBytes`, so that a misbehaving server cannot exhaust memory.
 */
export async function* splitStreamLines(bytes: AsyncIterable<Uint8Array>, limitBytes: number): AsyncGenerator<string> {
  // The start of a line is kept as text, for the reason given at `readText`.
  const decoder = new StringDecoder();
  let start = "";
  let size = 0;
  for await (const chunk of bytes) {
    let from = 0;
    for (let at = chunk.indexOf(newline); at >= 0; at = chunk.indexOf(newline, from)) {
      yield start + decoder.end(chunk.subarray(from, at));
      start = "";
      size = 0;
      from = at + 1;
    }
    const rest = chunk.subarray(from);
    start += decoder.write(rest);
    size += rest.length;
    if (size > limitBytes) throw new RangeError(`a line is longer than ${limitBytes} bytes`);
  }
}

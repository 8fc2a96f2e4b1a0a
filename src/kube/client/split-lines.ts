const newline = 0x0a;

/**
 * Splits a byte stream into lines of text. An unterminated last line is dropped, because it is an incomplete event.
 * @throws RangeError if a line is longer than `limitBytes`, so that a misbehaving server cannot exhaust memory.
 */
export async function* splitStreamLines(bytes: AsyncIterable<Uint8Array>, limitBytes: number): AsyncGenerator<string> {
  let parts: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of bytes) {
    let from = 0;
    for (let at = chunk.indexOf(newline); at >= 0; at = chunk.indexOf(newline, from)) {
      const last = Buffer.from(chunk.buffer, chunk.byteOffset + from, at - from);
      yield (parts.length === 0 ? last : Buffer.concat([...parts, last])).toString("utf8");
      parts = [];
      size = 0;
      from = at + 1;
    }
    const rest = chunk.subarray(from);
    if (rest.length > 0) parts.push(rest);
    size += rest.length;
    if (size > limitBytes) throw new RangeError(`a line is longer than ${limitBytes} bytes`);
  }
}

const blockBytes = 512;

/**
 * Creates a tar archive (POSIX.1-1988, ustar) of text files.
 * @throws RangeError if a path is too long for the format
 */
export function createTar(files: ReadonlyMap<string, string>, now: number): Buffer {
  const parts = [...files].flatMap(([path, text]) => {
    const content = Buffer.from(text);
    return [tarHeader(path, content.length, now), content, Buffer.alloc(-content.length & (blockBytes - 1))];
  });
  return Buffer.concat([...parts, Buffer.alloc(2 * blockBytes)]);
}

function tarHeader(path: string, size: number, now: number): Buffer {
  if (Buffer.byteLength(path) > 100) throw new RangeError(`path "${path}" is longer than 100 bytes`);
  const header = Buffer.alloc(blockBytes);
  const octal = (value: number, digits: number) => `${value.toString(8).padStart(digits, "0")}\0`;
  header.write(path, 0);
  header.write(octal(0o600, 7), 100);
  header.write(octal(0, 7), 108);
  header.write(octal(0, 7), 116);
  header.write(octal(size, 11), 124);
  header.write(octal(Math.floor(now / 1_000), 11), 136);
  // The checksum is computed with the checksum field filled with spaces.
  header.write("        ", 148);
  header.write("0", 156);
  header.write("ustar\x0000", 257);
  const sum = header.reduce((total, byte) => total + byte, 0);
  header.write(`${sum.toString(8).padStart(6, "0")}\0 `, 148);
  return header;
}

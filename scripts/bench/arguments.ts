/** @throws RangeError unless the text is a positive integer */
export function parsePositiveInteger(name: string, text: string): number {
  const value = Number(text);
  if (Number.isInteger(value) && value > 0) return value;
  throw new RangeError(`--${name} "${text}": expected a positive integer`);
}

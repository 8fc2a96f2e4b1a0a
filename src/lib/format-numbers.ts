const prefixes = ["", "k", "M", "G", "T", "P"] as const;

/** Scales a number of bytes by powers of 1,000 until it has at most three digits when rounded. */
function scaleSize(bytes: number): { readonly value: number; readonly prefix: string } {
  let value = bytes;
  let power = 0;
  while (value >= 999.5 && power < prefixes.length - 1) {
    value /= 1_000;
    power++;
  }
  return { value, prefix: prefixes[power] ?? "" };
}

/** Formats a size for a sentence in a status or an event: `950 bytes`, `12.4 MB`, `208 GB`. */
export function formatSize(bytes: number): string {
  const { value, prefix } = scaleSize(bytes);
  return `${value >= 100 ? Math.round(value) : Math.round(value * 10) / 10} ${prefix === "" ? "bytes" : `${prefix}B`}`;
}

/** Formats a size for a table or a progress line: `950 B`, `2.0 kB`, `12 MB`. */
export function formatShortSize(bytes: number): string {
  const { value, prefix } = scaleSize(bytes);
  return `${prefix === "" || value >= 10 ? Math.round(value) : value.toFixed(1)} ${prefix}B`;
}

/** Formats a count with its noun: `1 member`, `3 members`. */
export function formatCount(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}

/** Returns `the only member` or, for example, `all 3 members`. */
export function formatAllMembers(size: number): string {
  return size === 1 ? "the only member" : `all ${size} members`;
}

/** Formats a duration. Longer durations are rounded more: `40 s`, `12 min`, `3.5 h`. */
export function formatDuration(seconds: number): string {
  if (seconds < 100) return `${Math.max(1, Math.round(seconds))} s`;
  if (seconds < 6_000) return `${Math.round(seconds / 60)} min`;
  return `${Math.round(seconds / 360) / 10} h`;
}

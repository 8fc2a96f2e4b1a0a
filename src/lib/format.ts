const units = ["bytes", "kB", "MB", "GB", "TB", "PB"] as const;

/** Formats a size with at most three digits: `950 bytes`, `12.4 MB`, `208 GB`. */
export function formatSize(bytes: number): string {
  let [value, unit] = [bytes, 0];
  while (value >= 999.5 && unit < units.length - 1) {
    value /= 1_000;
    unit++;
  }
  return `${value >= 100 ? Math.round(value) : Math.round(value * 10) / 10} ${units[unit]}`;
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

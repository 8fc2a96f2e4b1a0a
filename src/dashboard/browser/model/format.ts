/** Formats measurements in few characters, for tables, charts and the graph. */

/** Stands for a value that is not known. */
export const noValue = "–";

const compact = new Intl.NumberFormat("en-US", { notation: "compact", maximumSignificantDigits: 3 });

/** For example `0.4`, `237` or `4.02k`. */
export function formatAmount(amount: number | undefined): string {
  if (amount === undefined) return noValue;
  return compact.format(Math.round(amount * 10) / 10).replace("K", "k");
}

export function formatRate(perSecond: number | undefined): string {
  return perSecond === undefined ? noValue : `${formatAmount(perSecond)}/s`;
}

export function formatPercent(fraction: number | undefined): string {
  return fraction === undefined ? noValue : `${Math.round(fraction * 100)}%`;
}

/** For example `120 ms`, `1.5 s`, `40 s`, `12 min`, `3.5 h` or `4 d`. */
export function formatMillis(millis: number | undefined): string {
  if (millis === undefined) return noValue;
  const seconds = millis / 1_000;
  if (Math.abs(millis) < 999.5) return `${Math.round(millis)} ms`;
  if (seconds < 100) return `${roundSmall(seconds)} s`;
  if (seconds < 6_000) return `${roundSmall(seconds / 60)} min`;
  if (seconds < 172_800) return `${roundSmall(seconds / 3_600)} h`;
  return `${Math.round(seconds / 86_400)} d`;
}

const roundSmall = (value: number) => (value < 10 ? Math.round(value * 10) / 10 : Math.round(value));

/** Formats the time since an event. An event in the future has age zero, because the cluster has another clock. */
export function formatAge(millis: number): string {
  const seconds = Math.max(0, Math.floor(millis / 1_000));
  if (seconds < 60) return `${seconds} s`;
  if (seconds < 3_600) return `${Math.floor(seconds / 60)} min`;
  if (seconds < 172_800) return `${Math.floor(seconds / 3_600)} h`;
  return `${Math.floor(seconds / 86_400)} d`;
}

export function formatInteger(value: number): string {
  return value.toLocaleString("en-US");
}

/** Formats a time of day in the browser's time zone, such as `14:03:59`. */
export function formatClock(time: string | number): string {
  return new Date(time).toTimeString().slice(0, 8);
}

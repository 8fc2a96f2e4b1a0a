export type Query = Readonly<Record<string, string | number | boolean | undefined>>;

/** Returns the query string including `?`, or an empty string. Undefined and empty values are omitted. */
export function buildQueryString(query: Query): string {
  const pairs = Object.entries(query).filter(([, value]) => value !== undefined && value !== "");
  if (pairs.length === 0) return "";
  return `?${new URLSearchParams(pairs.map(([name, value]): [string, string] => [name, String(value)]))}`;
}

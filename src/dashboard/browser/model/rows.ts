import type { OverviewRow, Severity } from "../../api-types.ts";

/** The most urgent severity is first. */
export const severities = ["problem", "warning", "progressing", "healthy", "idle"] as const satisfies Severity[];

const byName = new Intl.Collator("en-US", { numeric: true }).compare;

/** Sorts rows by urgency, and rows of the same urgency by namespace and name. */
export function sortRows<Row extends OverviewRow>(rows: Iterable<Row>): Row[] {
  return [...rows].sort(
    (a, b) =>
      severities.indexOf(a.severity) - severities.indexOf(b.severity) ||
      byName(a.namespace, b.namespace) ||
      byName(a.name, b.name),
  );
}

/** Returns the rows that contain every word of the query, in any letter case. */
export function searchRows(rows: readonly OverviewRow[], query: string): OverviewRow[] {
  const words = query.toLowerCase().split(/\s+/);
  return rows.filter((row) => {
    const detail = row.kind === "job" ? row.cluster : (row.version ?? "");
    const text = `${row.namespace}/${row.name} ${detail} ${row.status} ${row.summary ?? ""}`.toLowerCase();
    return words.every((word) => text.includes(word));
  });
}

import stringWidth from "string-width";
import { wrap } from "./word-wrap.ts";

/** Plain or colored text. Color codes do not count toward the column width. */
export type Cell = string | { readonly text: string; paint(text: string): string };

const gap = "  ";
/** A column is never shrunk below this width. */
const minColumnWidth = 8;

/**
 * Renders a table whose columns are as wide as their content.
 * @param width The width of the terminal. If the rows are longer, the widest columns are shrunk and their text wraps.
 * If it is omitted, nothing wraps.
 */
export function table(rows: readonly (readonly Cell[])[], width = Number.POSITIVE_INFINITY): string {
  const widths = fitWidths(naturalWidths(rows), width);
  return rows.flatMap((row) => renderRow(row, widths)).join("");
}

export const cellText = (cell: Cell): string => (typeof cell === "string" ? cell : cell.text);

function naturalWidths(rows: readonly (readonly Cell[])[]): number[] {
  const widths: number[] = [];
  for (const row of rows) {
    for (const [column, cell] of row.entries())
      widths[column] = Math.max(widths[column] ?? 0, stringWidth(cellText(cell)));
  }
  return widths;
}

function fitWidths(natural: readonly number[], width: number): number[] {
  const widths = [...natural];
  const excessWidth = () => widths.reduce((sum, each) => sum + each, gap.length * (widths.length - 1)) - width;
  for (let excess = excessWidth(); excess > 0; excess = excessWidth()) {
    const widest = Math.max(...widths);
    if (widest <= minColumnWidth) break;
    // Shrink to the next widest column in one step, so that a very long cell does not need many iterations. Columns of
    // equal width shrink in turn.
    const next = Math.max(0, ...widths.filter((each) => each < widest));
    const isAlone = widths.filter((each) => each === widest).length === 1;
    widths[widths.indexOf(widest)] = Math.max(minColumnWidth, isAlone ? Math.max(next, widest - excess) : widest - 1);
  }
  return widths;
}

function renderRow(row: readonly Cell[], widths: readonly number[]): string[] {
  const cells = row.map((cell, column) => wrap(cellText(cell), widths[column] ?? 0));
  const height = Math.max(1, ...cells.map((lines) => lines.length));
  return Array.from({ length: height }, (_, line) => {
    const texts = cells.map((lines) => lines[line] ?? "");
    const last = texts.findLastIndex((text) => text !== "");
    const parts = texts.slice(0, last + 1).map((text, column) => {
      const cell = row[column] ?? "";
      const painted = typeof cell === "string" || text === "" ? text : cell.paint(text);
      return column === last ? painted : painted + " ".repeat(Math.max(0, (widths[column] ?? 0) - stringWidth(text)));
    });
    return `${parts.join(gap)}\n`;
  });
}

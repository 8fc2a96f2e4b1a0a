import { styleText } from "node:util";
import { printableJson } from "../terminal/printable.ts";
import { type Cell, table, textOf } from "../terminal/table.ts";

/** Where the plugin writes. */
export interface Terminal {
  /** Undefined: a file or another program, which gets neither colours nor tables. */
  readonly columns: number | undefined;
  readonly colours: boolean;
  /** What was asked for. Answers when there is room for more. */
  print(text: string): Promise<void> | void;
  /** What is wrong, and what belongs to no output. */
  complain(text: string): void;
  /** The bytes of standard input. */
  input(): AsyncIterable<Uint8Array>;
}

type Colour = "green" | "yellow" | "red" | "bold" | "dim";

export function coloured({ colours }: Terminal, colour: Colour, text: string): Cell {
  return colours ? { text, paint: (part) => styleText(colour, part, { validateStream: false }) } : text;
}

export function painted(terminal: Terminal, colour: Colour, text: string): string {
  return terminal.colours ? styleText(colour, text, { validateStream: false }) : text;
}

export const paintedCell = (cell: Cell) => (typeof cell === "string" ? cell : cell.paint(cell.text));

/** A table for people; for programs a line a row, its cells apart by tabs. The first row names the columns. */
export function rowsText(terminal: Terminal, [head = [], ...rows]: readonly (readonly Cell[])[]): string {
  if (terminal.columns === undefined) {
    return [head, ...rows].map((row) => `${row.map(textOf).join("\t")}\n`).join("");
  }
  return table([head.map((cell) => coloured(terminal, "bold", textOf(cell))), ...rows], terminal.columns);
}

/** What is known of one thing, a line each. */
export function factsText(terminal: Terminal, facts: readonly (readonly [name: string, value: string])[]): string {
  if (terminal.columns === undefined) return facts.map(([name, value]) => `${name}\t${value}\n`).join("");
  return table(facts, terminal.columns);
}

export const jsonText = (value: unknown) => `${printableJson(value)}\n`;

const units = [
  ["d", 86_400_000],
  ["h", 3_600_000],
  ["min", 60_000],
  ["s", 1_000],
] as const;

/** `3 min`: its largest unit, of which there are two at least. */
export function durationText(millis: number): string {
  const [unit, size] = units.find(([, each]) => millis >= 2 * each) ?? ["s", 1_000];
  return `${Math.max(0, Math.floor(millis / size))} ${unit}`;
}

/** Of a time in status, which may be ahead of this machine's clock. */
export const agoText = (time: string, now: number) => durationText(now - Date.parse(time));

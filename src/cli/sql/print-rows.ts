import type { Value } from "../../engine/sql/describe-value.ts";
import type { Rows } from "../../engine/sql/official-client.ts";
import type { Terminal } from "../terminal-output-formatting.ts";
import { createRowFormatter, type RowFormat } from "./format-rows.ts";

export interface RowOutput {
  readonly terminal: Terminal;
  readonly format: RowFormat;
}

/** Rows are held back briefly, so that the columns of a short result line up. */
const batchLimit = { rows: 500, characters: 1_000_000, millis: 200 };

/**
 * Prints rows as they arrive, and reads no faster than the output accepts them. Rows that precede an error are printed too.
 * @returns the number of rows
 */
export async function printRows({ columns, rows }: Rows, { terminal, format }: RowOutput): Promise<number> {
  const formatBatch = createRowFormatter(format, columns, terminal);
  const batch: (readonly Value[])[] = [];
  let count = 0;
  let characters = 0;
  let timer: NodeJS.Timeout | undefined;
  let printed = Promise.resolve();
  const flush = () => {
    clearTimeout(timer);
    timer = undefined;
    characters = 0;
    printed = Promise.resolve(terminal.print(formatBatch(batch.splice(0))));
  };
  try {
    for await (const row of rows) {
      await printed;
      batch.push(row);
      count++;
      for (const { text } of row) characters += text.length;
      if (batch.length >= batchLimit.rows || characters >= batchLimit.characters) flush();
      else timer ??= setTimeout(flush, batchLimit.millis);
    }
    return count;
  } finally {
    flush();
    await printed;
  }
}

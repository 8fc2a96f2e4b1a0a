import { globSync, readFileSync } from "node:fs";
import { StageFailed } from "../stages.ts";

/** The formatter wraps code at 120 columns, but leaves strings and comments as they are. */
const maxColumns = 160;

/** @throws StageFailed with every line of TypeScript that is too long. */
export function checkLineLength(): void {
  const files = globSync("{src,scripts,test}/**/*.{ts,tsx}", { exclude: ["**/node_modules", "test/fixtures"] });
  const problems = files.flatMap((file) =>
    readFileSync(file, "utf8")
      .split("\n")
      .flatMap(({ length }, index) =>
        length > maxColumns
          ? [`${file}:${index + 1}: the line has ${length} columns; at most ${maxColumns} are accepted`]
          : [],
      ),
  );
  if (problems.length > 0) throw new StageFailed(problems.join("\n"));
}

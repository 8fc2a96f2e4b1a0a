/** Merges the logs of the members, the helper pods and the operator, including pods that no longer exist. */

import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { readPodLogs } from "../../../test/cluster/logs.ts";

interface LogLine {
  readonly at: number;
  readonly pod: string;
  readonly message: string;
}

/** Returns the lines in chronological order. */
export function readLogLines(since: number): LogLine[] {
  const lines = readPodLogs(since).flatMap(({ pod, text }) =>
    text.split("\n").map((line) => {
      const [time = "", _stream, _tag, ...words] = line.split(" ");
      return { at: Date.parse(time), pod, message: words.join(" ") };
    }),
  );
  return lines.filter(({ at }) => at >= since).sort((a, b) => a.at - b.at);
}

/** Each line begins with the seconds since that time. */
export function saveLogLines(file: string, since: number): void {
  const lines = readLogLines(since).map(
    ({ at, pod, message }) => `${((at - since) / 1_000).toFixed(2)} ${pod} ${stripVTControlCharacters(message)}\n`,
  );
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, lines.join(""));
}

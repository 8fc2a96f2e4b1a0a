import { progressLinePrefix } from "../../api/jetcluster/labels-annotations-and-names.ts";
import { formatShortSize } from "../../lib/format-numbers.ts";
import type { OnProgress } from "../cluster/progress-meter.ts";

const intervalMillis = 3_000;

/** Writes a line when a step begins and every few seconds after that. `kubectl jet backup create` shows these lines. */
export function progressLog(write: (line: string) => void, now = () => performance.now()): OnProgress {
  let last: { readonly step: string; readonly at: number } | undefined;
  return ({ step, entries, entriesTotal, bytes, bytesPerSecond }) => {
    if (last?.step === step && now() - last.at < intervalMillis) return;
    last = { step, at: now() };
    const volume = bytes === 0 ? "" : `, ${formatShortSize(bytes)}, ${formatShortSize(bytesPerSecond)}/s`;
    write(`${progressLinePrefix}${step}: ${entries} of ${entriesTotal} entries${volume}\n`);
  };
}

import { type ArchiveResults, median, throughputRatios } from "./archive-results.ts";

const columns = [
  ["", 8],
  ["values", 10],
  ["MB", 6],
  ["MB/s", 7],
  ["file", 7],
  ["client", 8],
  ["raw", 6],
  ["to file", 9],
  ["to client", 11],
  ["to raw", 8],
  ["CPU ms/MB", 11],
] as const;

export const tableHead = `${columns.map(([name, width]) => name.padStart(width)).join("")}   peak memory, MB`;

/** Formats one table row. Throughput counts the bytes of keys and values. */
export function tableLine(results: ArchiveResults): string {
  const { kind, valueBytes, bytes, rounds, peaks } = results;
  const speed = (millis: readonly number[]) => String(Math.round(bytes / 1e3 / median(millis)));
  const ratios = throughputRatios(results);
  const cells = [
    kind,
    `${valueBytes} B`,
    String(Math.round(bytes / 1e6)),
    speed(rounds.map(({ jobMillis }) => jobMillis)),
    speed(rounds.map(({ fileMillis }) => fileMillis)),
    speed(rounds.map(({ clientMillis }) => clientMillis)),
    speed(rounds.map(({ rawMillis }) => rawMillis)),
    ratios.toFile.toFixed(2),
    ratios.toClient.toFixed(2),
    ratios.toRaw.toFixed(2),
    (median(rounds.map(({ jobCpuMillis }) => jobCpuMillis)) / (bytes / 1e6)).toFixed(1),
  ];
  const line = columns.map(([, width], index) => (cells[index] ?? "").padStart(width)).join("");
  return `${line}   ${peaks.map((peak) => Math.round(peak / 1e6)).join(", ")}`;
}

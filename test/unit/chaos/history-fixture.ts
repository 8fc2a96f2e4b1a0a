import type { CheckedData, Checkpoint, EpisodeRecord, History, StepRecord } from "../../chaos/history.ts";
import { accounts, type Total } from "../../e2e/support/jobs/kafka.ts";

/** Returns the correct results of these rounds for every account. */
export const results = (...rounds: readonly number[]): Total[] =>
  rounds.flatMap((count) =>
    accounts.map((account) => ({ account, count, total: (count * (count + 1)) / 2, label: "" })),
  );

/** Returns a step that lasts from 120 to 150. */
export function step(kind: StepRecord["kind"], ...victims: readonly string[]): StepRecord {
  return { kind, startedAt: 120, endedAt: 150, outcome: "Done", detail: "as planned", victims };
}

export interface Changes extends Partial<Pick<History, "statuses" | "samples">> {
  readonly steps?: StepRecord[];
  readonly totals?: readonly Total[];
  readonly checkpoint?: Partial<Checkpoint>;
}

/** Returns the data of a checkpoint that misses the updates that were acknowledged at these times. */
export const undoneAt = (...times: readonly number[]): CheckedData => ({
  acknowledged: 9,
  anomalies: times.map((at) => ({ kind: "update", structure: "map", key: `key-${at}`, at })),
});

/** Returns a correct history with these changes to episode 1, which lasts from 100 to 190. */
export function history({ steps = [], totals = results(3, 4), checkpoint, ...recorded }: Changes = {}): History {
  const first = { at: 80, endedAt: 90, data: undoneAt(), outputs: [{ job: "job", rounds: 2, totals: results(1, 2) }] };
  const second = { at: 180, endedAt: 190, data: undoneAt(), outputs: [{ job: "job", rounds: 4, totals }] };
  const episodes: EpisodeRecord[] = [
    { startedAt: 0, steps: [], checkpoint: first },
    { startedAt: 100, steps, checkpoint: { ...second, ...checkpoint } },
  ];
  return { seed: 1, backupCount: 1, startedAt: 0, episodes, statuses: [], samples: [], ...recorded };
}

/**
 * A history is a workload that a seed composes from stops, losses, decisions and disasters. The written workloads vary only
 * the timing of an order that their author thought of, while the loss of a last good copy needs an unexpected order.
 */
import { archiveActions } from "./archive-user-actions.ts";
import { backupActions } from "./backup-user-actions.ts";
import { action, exportObjects, replaceWithExport } from "./bucket-user-actions.ts";
import type { FaultKind, Faults } from "./faults.ts";
import { invariants } from "./invariants/all.ts";
import { type Lane, Tally } from "./lanes.ts";
import { createRandom, type Random } from "./model/random.ts";
import { runSchedule } from "./schedule.ts";
import { deletePods, edit, isSteady, loseRecord, restart, submit, type UserAction } from "./user-actions.ts";
import type { Workload } from "./workloads.ts";
import type { WorldOptions } from "./world.ts";

const now = () => true;
const jobIds = ["protected", "other"];

const episodes: readonly (readonly UserAction[])[] = [
  [edit({ suspend: true }), edit({ suspend: false })],
  [restart()],
  ...jobIds.map((id) => [loseRecord(id)]),
  [archiveActions.crashTwo()],
  [backupActions.crashAll()],
  [backupActions.startBackup()],
  ...[10, 2_000].map((intervalMillis) => [
    action("deletes all pods", now, (world) => deletePods(world, world.pods, { intervalMillis })),
  ]),
  [archiveActions.goBack()],
  [archiveActions.goBackFromNothing()],
  [exportObjects(now)],
  ...(["an empty volume", "a snapshot of the volume"] as const).map((volume) => [
    replaceWithExport({ objects: "all objects", volume }, now),
    archiveActions.goBackFromNothing(),
    edit({ suspend: false }),
  ]),
];

/** The episodes already end members, so the background faults are those of the operator and the API server. */
const backgroundFaults: readonly FaultKind[] = ["writes fail", "responses get lost", "caches lag", "operator crashes"];

function randomHistory(random: Random): Workload {
  const acts = Array.from({ length: random.between(2, 5) }, () => random.pick(episodes))
    .flat()
    .map((act): UserAction => ({ ...act, when: now, pause: [5_000, 150_000] }));
  return {
    name: `the user ${acts.map(({ message }) => message).join("; ")}`,
    spec: {
      replicas: 3,
      losslessRestart: { mode: "Archive", archive: { keep: 1 } },
      backup: { schedule: "* * * * *", keep: 2, to: { s3: { bucket: "backups" } } },
    },
    acts: [
      ...jobIds.map((id) => submit(id, { protected: id === "protected" }, { when: isSteady })),
      archiveActions.writers(),
      exportObjects(backupActions.backedUp),
      ...acts,
    ],
  };
}

/** Runs one history for each seed. With a mutation, it ends at the first failure. */
export async function historyLane(
  firstSeed: number,
  seeds: number,
  mutation?: Pick<WorldOptions, "plan" | "program">,
): Promise<Lane> {
  const tally = new Tally();
  for (let seed = firstSeed; seed < firstSeed + seeds && !tally.full; seed += 1) {
    const random = createRandom(seed * 6_007 + 29);
    const history = randomHistory(random);
    const faults: Faults = new Set(backgroundFaults.filter(() => random.chance(0.25)));
    const world = await runSchedule(history, { seed, faults, invariants, restMillis: 60_000, ...mutation });
    tally.add(world, history, seed, faults);
    if (mutation && world.violation) break;
  }
  return tally;
}

import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { archiveActions } from "../archive-user-actions.ts";
import { backupActions } from "../backup-user-actions.ts";
import type { Random } from "../model/random.ts";
import { crash, edit, heal, isSplit, isSteady, isStopped, restart, split } from "../user-actions.ts";
import { overwriteTag, troubleHelpers, useNoRegistry } from "./helper-actions.ts";
import type { Behavior } from "./programs.ts";
import {
  acceptFindingAsPrinted,
  after,
  atStep,
  cancelByHand,
  cutOffOperator,
  damageCopies,
  deleteJetJob,
  deleteLedger,
  deploy,
  discardJetJob,
  type JobAction,
  onCluster,
  recreateJetJob,
  resumeByHand,
  revert,
  rollBackAsPrinted,
  startFrom,
  submitByHand,
  suspend,
  suspendByHand,
  unsuspend,
  upgrade,
  whenBlockedBy,
  whenReady,
  withdrawAcceptances,
} from "./user-actions.ts";

export interface JobWorkload {
  readonly name: string;
  readonly spec: JetClusterSpecInput;
  readonly acts: readonly JobAction[];
  /** Without faults, the JetJob `a` must end like this: Ready, gone, suspended or blocked for the named reason. */
  readonly outcome?: string;
}

const plain: JetClusterSpecInput = {
  replicas: 3,
  jobs: { allowJetJobs: true },
  losslessRestart: { mode: "Archive", archive: { storage: { size: "10Gi" }, keep: 1 } },
};
const older: JetClusterSpecInput = { ...plain, version: "5.5.0" };
const backedUp: JetClusterSpecInput = { ...plain, backup: { schedule: "*/2 * * * *", keep: 2 } };

const steps = ["Preparing", "Copying", "Canceling", "Submitting", "Verifying"] as const;
const now = { pause: [0, 0] } as const;
const stop = onCluster(edit({ suspend: true }));
const start = onCluster(edit({ suspend: false }, { when: isStopped }));
const upgradeEngine = onCluster(edit({ version: "5.7.0" }));
const splitOff = (ordinal: number) => onCluster(split([[ordinal]], now));
const healLater = onCluster(heal({ when: isSplit, pause: [20_000, 70_000] }));
const loseAll = onCluster(backupActions.crashAll({ when: backupActions.backedUp, pause: [0, 60_000] }));
const restore = onCluster(archiveActions.goBackFromNothing());
const ready = (action: JobAction) => whenReady("a", action);
const healthy = upgrade("a", "healthy");
const whenFormed = (action: JobAction): JobAction => ({ ...action, when: ({ base }) => isSteady(base) });
const submitForeignJob = whenFormed(submitByHand("a"));

/** A workload that deploys the JetJob `a`, and begins its actions once that is Ready. */
export function story(name: string, outcome: string, [first, ...others]: JobAction[], spec = plain): JobWorkload {
  return { name, spec, outcome, acts: [deploy("a"), ...(first ? [ready(first)] : []), ...others] };
}

export const jobWorkloads: readonly JobWorkload[] = [
  story("deployment", "Ready", []),
  story("upgrade", "Ready", [healthy]),
  story("rollback", "RolledBack", [upgrade("a", "incompatible")]),
  story("rollback of a job that cannot be loaded", "RolledBack", [upgrade("a", "unloadable")]),
  story("rollback and a corrected program", "Ready", [
    upgrade("a", "incompatible"),
    whenBlockedBy("a", "RolledBack", healthy),
  ]),
  story("rollback to a damaged copy", "RolledBack", [
    atStep("a", "Verifying", damageCopies),
    upgrade("a", "incompatible"),
  ]),
  story("failure after the first snapshot", "Ready", [upgrade("a", "flaky")]),
  story("rollback after the first snapshot", "Ready", [
    upgrade("a", "flaky"),
    whenBlockedBy("a", "JobFailed", rollBackAsPrinted("a")),
  ]),
  story("refused upgrade", "StateWouldBeDropped", [upgrade("a", "renamed")]),
  story("held finding", "FindingNotAccepted", [upgrade("a", "risky")]),
  story("accepted finding that an upgrade inherits", "Ready", [
    upgrade("a", "risky"),
    whenBlockedBy("a", "FindingNotAccepted", acceptFindingAsPrinted("a")),
    ready(withdrawAcceptances("a")),
    upgrade("a", "risky"),
  ]),
  story(
    "finding in a program for a new engine",
    "RolledBack",
    [upgradeEngine, { ...upgrade("a", "risky"), ...now }],
    older,
  ),
  story("state dropped on purpose", "Ready", [upgrade("a", "renamed", { dropStateOf: ["count"] })]),
  story("failing preparations", "Ready", [
    upgrade("a", "missing"),
    after(40, upgrade("a", "throwing")),
    after(40, revert("a")),
  ]),
  story("upgrade from scratch", "Ready", [upgrade("a", "renamed", { mode: "FromScratch" })]),
  story("start from a copy", "Ready", [healthy, ready(startFrom("a", "copy"))]),
  story(
    "start from a copy after a backup",
    "Ready",
    [
      healthy,
      ready(onCluster(backupActions.startBackup())),
      { ...startFrom("a", "copy"), when: ({ base }) => backupActions.backedUp(base) },
      after(120, { message: "waits", act: () => {} }),
    ],
    { ...plain, backup: {} },
  ),
  story("suspension with an edit", "Ready", [suspend("a"), after(20, healthy), after(40, unsuspend("a"))]),
  story("suspension while the cluster is stopped", "Suspended", [
    stop,
    { ...suspend("a"), when: ({ base }) => isStopped(base) },
    after(40, start),
  ]),
  story("suspension by hand", "Ready", [suspendByHand("a")]),
  story("suspension by hand during a split", "Ready", [
    splitOff(0),
    after(25, suspendByHand("a")),
    after(90, healLater),
  ]),
  story("cancellation by hand", "Ready", [cancelByHand("a")]),
  story("resume by hand after the copy", "Ready", [
    atStep("a", "Canceling", resumeByHand("a"), cutOffOperator(30_000)),
    healthy,
  ]),
  story("split before the submission", "Ready", [
    atStep("a", "Submitting", splitOff(0), cutOffOperator(25_000)),
    healthy,
    after(40, healLater),
  ]),
  story("deleted ledger", "Ready", [deleteLedger("a"), after(20, healthy)]),
  story("JetJob created again with a used startFrom", "Ready", [
    startFrom("a", "nothing"),
    ready(stop),
    { ...recreateJetJob("a"), when: ({ base }) => isStopped(base) },
    start,
  ]),
  story("deletion", "Gone", [healthy, ready(discardJetJob("a"))]),
  story("scaling during an upgrade", "Ready", [
    atStep("a", "Copying", onCluster(edit({ replicas: 5 }))),
    after(60, healthy),
  ]),
  story("stop during an upgrade", "Ready", [atStep("a", "Copying", stop), after(60, healthy), start]),
  story(
    "helper pods in trouble during an engine upgrade",
    "Ready",
    [troubleHelpers("Evicted", "PullFails", "Unschedulable"), upgradeEngine, after(1, healthy)],
    older,
  ),
  story("copy pods in trouble", "Ready", [atStep("a", "Copying", troubleHelpers("Unschedulable", "Evicted")), healthy]),
  story("rollback after the tag was overwritten", "RolledBack", [overwriteTag("a")]),
  {
    name: "revert after a tag without a digest was overwritten",
    spec: plain,
    outcome: "Ready",
    acts: [useNoRegistry, deploy("a"), ready(overwriteTag("a")), whenBlockedBy("a", "PreparationFailed", revert("a"))],
  },
  story("engine upgrade", "Ready", [upgradeEngine], older),
  story(
    "engine upgrade before the rollback of a start from scratch",
    "RolledBack",
    [
      atStep("a", "Verifying", upgradeEngine, cutOffOperator(15_000)),
      upgrade("a", "incompatible", { mode: "FromScratch" }),
    ],
    older,
  ),
  story(
    "restore of an earlier revision",
    "Ready",
    [
      { ...healthy, when: ({ base }) => backupActions.backedUp(base) },
      ready(onCluster(backupActions.crashAll())),
      restore,
    ],
    backedUp,
  ),
  {
    name: "SQL upgrade and rollback",
    spec: plain,
    outcome: "RolledBack",
    acts: [deploy("a", "sql"), ready(healthy), ready(upgrade("a", "incompatible"))],
  },
  {
    name: "three JetJobs",
    spec: plain,
    outcome: "Ready",
    acts: [deploy("a"), deploy("b", "sql"), deploy("d"), ready(healthy), upgrade("b", "slow"), deleteJetJob("d")],
  },
  {
    name: "name in use",
    spec: plain,
    outcome: "Gone",
    acts: [submitForeignJob, deploy("a"), whenBlockedBy("a", "NameInUse", deleteJetJob("a"))],
  },
  {
    name: "name taken after a loss",
    spec: plain,
    outcome: "Gone",
    acts: [deploy("a"), ready(cancelByHand("a")), after(5, submitByHand("a")), after(20, discardJetJob("a"))],
  },
  {
    name: "adoption",
    spec: plain,
    outcome: "Ready",
    acts: [submitForeignJob, after(20, deploy("a", "jar", { adopt: true }))],
  },
];

export function jobWorkloadNamed(name: string): JobWorkload {
  const workload = jobWorkloads.find((each) => each.name === name);
  if (!workload) throw new RangeError(`no JetJob workload is named "${name}"`);
  return workload;
}

const behaviors: readonly Behavior[] = [
  "healthy",
  "healthy",
  "healthy",
  "renamed",
  "missing",
  "throwing",
  "unloadable",
  "incompatible",
  "incompatible",
  "slow",
  "slow",
  "flaky",
];

/** Returns a seeded mix of actions on up to three JetJobs and their cluster. */
export function randomJobWorkload(random: Random): JobWorkload {
  const spec = random.pick([plain, older, backedUp]);
  const names = ["a", "b", "c"].slice(0, random.pick([1, 1, 2, 3]));
  const acts = names.map((name) => deploy(name, random.pick(["jar", "jar", "sql"])));
  for (let left = random.between(2, 6); left > 0; left--) {
    const name = random.pick(names);
    const [first, ...rest] = random.chance(0.6) ? randomJobActions(random, name) : randomClusterActions(random, spec);
    if (!first) continue;
    // While the operator is cut off, the action takes effect before the rollout can continue.
    const outage = random.chance(0.4) ? [cutOffOperator(random.between(5_000, 60_000))] : [];
    if (random.chance(0.6))
      acts.push(atStep(name, random.pick(steps), first, ...outage), upgrade(name, random.pick(behaviors)));
    else acts.push(random.chance(0.5) && !first.when ? whenReady(name, first) : first);
    acts.push(...rest);
    if (random.chance(0.5)) acts.push(after(40, { message: "waits", act: () => {} }));
  }
  return { name: "random mix", spec, acts };
}

function randomJobActions(random: Random, name: string): JobAction[] {
  const behavior = random.pick(behaviors);
  return random.pick([
    [upgrade(name, behavior)],
    [upgrade(name, behavior)],
    [upgrade(name, behavior, { mode: "FromScratch" })],
    [upgrade(name, "renamed", { dropStateOf: ["count"] })],
    [revert(name)],
    [suspend(name)],
    [suspend(name), after(30, unsuspend(name))],
    [startFrom(name, random.pick(["copy", "nothing"]))],
    [(behavior === "healthy" || behavior === "slow" ? discardJetJob : deleteJetJob)(name)],
    [deleteLedger(name)],
    [cancelByHand(name)],
    [suspendByHand(name)],
    [resumeByHand(name)],
  ]);
}

function randomClusterActions(random: Random, spec: JetClusterSpecInput): JobAction[] {
  const ordinal = random.below(3);
  return random.pick([
    [onCluster(edit({ replicas: 5 })), after(40, onCluster(edit({ replicas: 3 })))],
    [onCluster(restart())],
    [stop, start],
    [onCluster(crash(ordinal))],
    [splitOff(ordinal), healLater],
    ...(spec === older ? [[upgradeEngine], [upgradeEngine], [upgradeEngine]] : []),
    ...(spec === backedUp
      ? [
          [loseAll, restore],
          [loseAll, restore],
        ]
      : [[onCluster(backupActions.crashAll())]]),
  ]);
}

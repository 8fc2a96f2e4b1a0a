/** Workloads in which a JetJob is pruned and applied again, restarted, or asked for a named snapshot. */

import { annotation } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { JetJobSpec } from "../../../src/api/jetjob/jet-job.ts";
import { jetJobResource } from "../../../src/api/jetjob/labels-annotations-and-names.ts";
import { snapshotAnnotation } from "../../../src/api/jetjob/snapshot-request.ts";
import { resources } from "../../../src/kube/resource-types.ts";
import { archiveActions } from "../archive-user-actions.ts";
import { backupActions } from "../backup-user-actions.ts";
import type { StoredObject } from "../model/api-server.ts";
import { edit, isStopped } from "../user-actions.ts";
import type { JobWorld } from "./job-world.ts";
import {
  after,
  atStep,
  deleteJetJob,
  deploy,
  editJob,
  type JobAction,
  onCluster,
  upgrade,
  whenBlockedBy,
  whenReady,
} from "./user-actions.ts";
import { type JobWorkload, jobWorkloadNamed } from "./workloads.ts";

const prune: JobAction = {
  message: "deletes the JetJob a in the foreground, which deletes its children first",
  act(world) {
    const { api } = world.base;
    const owner = world.jetJob("a")?.metadata.uid;
    deleteJetJob("a").act(world);
    for (const resource of [resources.configMaps, resources.jobs]) {
      const children = api
        .list(resource)
        .filter(({ metadata }) => metadata.ownerReferences?.some(({ uid }) => uid === owner));
      for (const { metadata } of children) api.delete("garbage-collector", resource, metadata.name);
    }
  },
};

const whenGone = (action: JobAction): JobAction => ({ ...action, when: (world) => !world.jetJob("a") });

/** Like a GitOps tool, it keeps trying until the old JetJob is gone. */
function applyAgain(change: Partial<JetJobSpec> = {}): JobAction {
  const act = (world: JobWorld): void => {
    if (world.jetJob("a")) return void world.base.timeline.after(5_000, () => act(world));
    const spec = { ...world.histories.get("a")?.jetJob.spec, ...change };
    world.base.api.create("person", jetJobResource, { metadata: { name: "a" }, spec } as StoredObject);
  };
  return whenGone(after(40, { message: "applies the JetJob a again", act }));
}

function annotate({ base }: JobWorld, key: string, value: string): void {
  base.api.change("person", jetJobResource, "a", (object) => ({
    ...object,
    metadata: { ...object.metadata, annotations: { ...object.metadata.annotations, [key]: value } },
  }));
}

const restart: JobAction = {
  message: "restarts a",
  act(world) {
    const history = world.histories.get("a");
    for (const { id } of history?.jobs ?? []) history?.restartedJobs.add(id);
    annotate(world, annotation.restartAt, String(world.base.timeline.now));
  },
};

const snapshot: JobAction = {
  message: "asks for a snapshot of a",
  act: (world) => annotate(world, snapshotAnnotation, "create:early"),
};

const goBack: JobAction = {
  message: "starts a from its named snapshot",
  act: (world) => editJob(world, "a", () => ({ startFrom: { snapshot: "a.early", token: "1" } })),
};

const ready = (action: JobAction) => whenReady("a", action);

/** @param clusterOf The ordinary workload whose cluster spec is used. */
function story(
  name: string,
  outcome: string,
  [first, ...others]: [JobAction, ...JobAction[]],
  clusterOf = "deployment",
): JobWorkload {
  const acts = [deploy("a"), ready(first), ...others];
  return { name, outcome, acts, spec: jobWorkloadNamed(clusterOf).spec };
}

export const pruneWorkload = story("prune", "Ready", [prune, applyAgain()]);

const pruneWhileStopped: [JobAction, ...JobAction[]] = [
  onCluster(edit({ suspend: true })),
  { ...prune, when: ({ base }) => isStopped(base) },
  whenGone(onCluster(edit({ suspend: false }))),
];

export const stoppedPruneWorkload = story("prune in a stopped cluster for good", "Gone", pruneWhileStopped);

export const scaleDownWorkload = story("prune and scale-down", "Ready", [
  prune,
  whenGone(onCluster(edit({ replicas: 1 }))),
  { ...applyAgain(), when: ({ base }) => base.ledger?.formedSize === 1 },
]);

export const retentionWorkloads: readonly JobWorkload[] = [
  pruneWorkload,
  stoppedPruneWorkload,
  ...(["Preparing", "Copying", "Canceling", "Submitting", "Verifying"] as const).map((step) =>
    story(`prune at the step ${step}`, "Ready", [atStep("a", step, prune), upgrade("a", "healthy"), applyAgain()]),
  ),
  story("prune before a rollback", "RolledBack", [
    atStep("a", "Verifying", prune),
    upgrade("a", "incompatible"),
    applyAgain(),
  ]),
  story("prune, stop and start", "Ready", [
    prune,
    whenGone(onCluster(edit({ suspend: true }))),
    onCluster(edit({ suspend: false }, { when: isStopped })),
    applyAgain(),
  ]),
  scaleDownWorkload,
  story("prune in a stopped cluster", "Ready", [...pruneWhileStopped, applyAgain()]),
  story(
    "prune and restore",
    "Ready",
    [
      { ...prune, when: ({ base }) => backupActions.backedUp(base) },
      whenGone(onCluster(backupActions.crashAll())),
      onCluster(archiveActions.goBackFromNothing()),
      applyAgain(),
    ],
    "restore of an earlier revision",
  ),
  story("named snapshot during an upgrade", "Ready", [snapshot, upgrade("a", "healthy"), ready(goBack)]),
];

/** These assume that each action finds the JetJob at rest, so they run without faults. */
export const removalWorkload = story("removal of retained state", "Gone", [
  prune,
  applyAgain({ suspend: true, deletionPolicy: "Cancel" }),
  deleteJetJob("a"),
]);
export const restartWorkload = story("restart", "Ready", [restart]);
export const retryWorkload = story("restart after a rollback", "RolledBack", [
  upgrade("a", "incompatible"),
  whenBlockedBy("a", "RolledBack", restart),
]);

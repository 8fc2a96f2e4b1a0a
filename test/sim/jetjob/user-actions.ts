/** What the simulated user does with JetJobs, and the moments at which they do it. */

import type { JetJobSpec, JetJobSpecInput } from "../../../src/api/jetjob/jet-job.ts";
import { jetJobResource, jobChildNames } from "../../../src/api/jetjob/labels-annotations-and-names.ts";
import { spec as jetJobSpec } from "../../../src/api/jetjob/spec.ts";
import { ledgerKey, readJobLedger } from "../../../src/jetjob/core/ledger/ledger.ts";
import type { Rollout } from "../../../src/jetjob/core/ledger/rollout-record.ts";
import { resources } from "../../../src/kube/resource-types.ts";
import type { StoredObject } from "../model/api-server.ts";
import { beginSuspension } from "../model/engine-jobs.ts";
import type { Job } from "../model/jobs.ts";
import type { Subcluster } from "../model/subcluster.ts";
import { clusterName } from "../stored-cluster.ts";
import type { UserAction } from "../user-actions.ts";
import { isReady } from "./invariants.ts";
import type { JobWorld } from "./job-world.ts";
import { type Behavior, type Language, programSpec } from "./programs.ts";

export interface JobAction {
  readonly message: string;
  /** The condition to wait for, for a few minutes at most. */
  readonly when?: (world: JobWorld) => boolean;
  /** The minimum and maximum delay after the condition holds, in milliseconds. */
  readonly pause?: readonly [number, number];
  readonly act: (world: JobWorld) => void;
}

const upgradeDefaults = { progressDeadlineSeconds: 30 };

export function deploy(name: string, language: Language = "jar", more: Partial<JetJobSpecInput> = {}): JobAction {
  const spec = jetJobSpec.parse({
    cluster: clusterName,
    upgrade: upgradeDefaults,
    ...programSpec("healthy_1", language),
    ...more,
  });
  return {
    message: `creates the ${language} JetJob ${name}`,
    act: ({ base }) => void base.api.create("person", jetJobResource, { metadata: { name }, spec } as StoredObject),
  };
}

export function editJob(world: JobWorld, name: string, change: (spec: JetJobSpec) => Partial<JetJobSpecInput>): void {
  world.base.api.change("person", jetJobResource, name, (object) => {
    const spec = object.spec as unknown as JetJobSpec;
    return { ...object, spec: jetJobSpec.parse({ ...spec, ...change(spec) }) } as StoredObject;
  });
}

export function upgrade(name: string, behavior: Behavior, how: JetJobSpecInput["upgrade"] = {}): JobAction {
  return {
    message: `upgrades ${name} to a program that is ${behavior}, with ${JSON.stringify(how)}`,
    act(world) {
      const program = `${behavior}_${(world.jetJob(name)?.metadata.generation ?? 0) + 1}`;
      editJob(world, name, ({ sql }) => ({
        ...programSpec(program, sql ? "sql" : "jar"),
        upgrade: { ...upgradeDefaults, ...how },
      }));
    },
  };
}

export const revert = (name: string): JobAction => ({
  message: `sets ${name} back to its first program`,
  act: (world) => editJob(world, name, ({ sql }) => programSpec("healthy_1", sql ? "sql" : "jar")),
});

export const rollBackAsPrinted = (name: string): JobAction => ({
  message: `rolls ${name} back with the command in its status`,
  pause: [0, 0],
  act(world) {
    const patch = /--patch='(.*)'/.exec(world.jetJob(name)?.status?.blockedBy?.[0]?.command ?? "")?.[1];
    if (patch === undefined) throw new Error(`the status of ${name} offers no rollback`);
    editJob(world, name, ({ jar }) => ({ jar: { ...jar, ...JSON.parse(patch).spec.jar } }));
  },
});

export const acceptFindingAsPrinted = (name: string): JobAction => ({
  message: `accepts the finding of ${name} with the command in its status`,
  pause: [0, 0],
  act(world) {
    const patch = /--patch='(.*acceptFindings.*)'/.exec(world.jetJob(name)?.status?.blockedBy?.[0]?.command ?? "")?.[1];
    if (patch !== undefined) editJob(world, name, () => JSON.parse(patch).spec);
  },
});

export const withdrawAcceptances = (name: string): JobAction => ({
  message: `removes spec.acceptFindings of ${name}`,
  act: ({ base }) =>
    void base.api.change("person", jetJobResource, name, (object) => {
      const { acceptFindings: _, ...spec } = object.spec as unknown as JetJobSpec;
      return { ...object, spec } as StoredObject;
    }),
});

export const suspend = (name: string): JobAction => ({
  message: `sets spec.suspend of ${name}`,
  act: (world) => editJob(world, name, () => ({ suspend: true })),
});

export const unsuspend = (name: string): JobAction => ({
  message: `clears spec.suspend of ${name}`,
  act: (world) => editJob(world, name, () => ({ suspend: false })),
});

/** Starts from the newest copy if that is asked for and there is one, and otherwise without state. */
export const startFrom = (name: string, source: "copy" | "nothing"): JobAction => ({
  message: `starts ${name} from ${source}`,
  act(world) {
    const snapshot = source === "copy" ? world.jetJob(name)?.status?.snapshotCopies?.at(-1) : undefined;
    const token = String(world.base.timeline.now);
    editJob(world, name, () => ({ startFrom: snapshot === undefined ? { empty: true, token } : { snapshot, token } }));
  },
});

export const deleteJetJob = (name: string): JobAction => ({
  message: `deletes the JetJob ${name}`,
  act: (world) => world.jetJob(name) && world.base.api.delete("person", jetJobResource, name),
});

export const discardJetJob = (name: string): JobAction => ({
  message: `deletes the JetJob ${name} with its state`,
  act(world) {
    if (!world.jetJob(name)) return;
    editJob(world, name, () => ({ deletionPolicy: "Cancel" }));
    deleteJetJob(name).act(world);
  },
});

export const removeJetJob = (name: string): JobAction => ({
  message: `deletes the JetJob ${name} without canceling its job`,
  act({ base: { api } }) {
    api.change("person", jetJobResource, name, (old) => ({ ...old, metadata: { ...old.metadata, finalizers: [] } }));
    api.delete("person", jetJobResource, name);
    const { ledger } = jobChildNames(name);
    if (api.get(resources.configMaps, ledger)) api.delete("garbage-collector", resources.configMaps, ledger);
  },
});

/** Leaves what applying the manifest to a restored cluster does: a JetJob with a new UID, no status and no ledger. */
export const recreateJetJob = (name: string): JobAction => ({
  message: `creates the JetJob ${name} again, without canceling its job`,
  act(world) {
    const { api } = world.base;
    const spec = api.get(jetJobResource, name)?.spec;
    removeJetJob(name).act(world);
    api.create("person", jetJobResource, { metadata: { name }, spec } as StoredObject);
  },
});

export const deleteLedger = (name: string): JobAction => ({
  message: `deletes the ledger of ${name}`,
  act({ base: { api } }) {
    const { ledger } = jobChildNames(name);
    if (api.get(resources.configMaps, ledger)) api.delete("person", resources.configMaps, ledger);
  },
});

function byHand(
  verb: string,
  name: string,
  act: (world: JobWorld, job: Job, subcluster: Subcluster) => void,
): JobAction {
  return {
    message: `${verb} the job of ${name} by hand`,
    act(world) {
      const subcluster = world.base.engine.largest;
      const job = subcluster?.jobs.named(name);
      if (job && subcluster?.state === "ACTIVE") act(world, job, subcluster);
    },
  };
}

export const cancelByHand = (name: string) =>
  byHand("cancels", name, ({ runner, histories }, job, subcluster) => {
    const history = histories.get(name);
    if (history) history.wasStateRemovedByHand = true;
    runner.cancel(job, subcluster);
  });

export const failJob = (name: string) =>
  byHand("breaks", name, ({ runner }, job, subcluster) => {
    if (job.status !== "SUSPENDED") runner.fail(job, subcluster, "the sink is unreachable");
  });

export const suspendByHand = (name: string) =>
  byHand("suspends", name, ({ base }, job, subcluster) => {
    if (job.status === "RUNNING") beginSuspension(base.engine, subcluster, job, "person", 500);
  });

export const resumeByHand = (name: string) =>
  byHand("resumes", name, ({ base, resumedByHand }, job, subcluster) => {
    if (job.status !== "SUSPENDED") return;
    resumedByHand.add(job.id);
    Object.assign(job, { status: "NOT_RUNNING", suspendedBy: undefined, recordedAt: base.timeline.now });
    base.engine.startJobs(subcluster);
  });

export const submitByHand = (name: string): JobAction => ({
  message: `submits a job named ${name} by hand`,
  act({ base, runner, foreignJobs }) {
    const id = runner.newJobId();
    const subcluster = base.engine.largest;
    foreignJobs.add(id);
    if (subcluster)
      runner.submit(subcluster, { id, name, program: "healthy_0", marker: undefined, initialSnapshot: undefined });
  },
});

/** Drops entries of every stored snapshot, as the loss of a partition does. */
export const damageCopies: JobAction = {
  message: "damages the snapshot copies",
  act({ base, histories }) {
    for (const history of histories.values()) history.wasStateRemovedByHand = true;
    base.engine.largest?.maps.partitionLost(0, () => false);
  },
};

export const cutOffOperator = (millis: number): JobAction => ({
  message: `cuts the operator off from the members for ${millis / 1_000} s`,
  act({ base: { network, timeline } }) {
    network.silence("*");
    timeline.after(millis, () => network.hearAll());
  },
});

export const onCluster = ({ message, when, pause, act }: UserAction): JobAction => ({
  message,
  pause,
  when: ({ base }) => when(base),
  act: ({ base }) => act(base),
});

export const whenReady = (name: string, action: JobAction): JobAction => ({
  ...action,
  when(world) {
    const jetJob = world.jetJob(name);
    return jetJob !== undefined && isReady(jetJob) && action.when?.(world) !== false;
  },
});

export const whenBlockedBy = (name: string, reason: string, action: JobAction): JobAction => ({
  ...action,
  when: (world) => world.jetJob(name)?.status?.blockedBy?.some(({ check }) => check === reason) ?? false,
});

export const after = (seconds: number, action: JobAction): JobAction => ({
  ...action,
  pause: [seconds * 1_000, seconds * 1_000 + 10_000],
});

/** Performs the actions right after the JetJob's ledger next enters this step, which may last only milliseconds. */
export function atStep(name: string, step: Rollout["step"], ...actions: JobAction[]): JobAction {
  const stepIn = (object: StoredObject | undefined) => {
    const reading = readJobLedger((object as { data?: Record<string, string> } | undefined)?.data?.[ledgerKey]);
    return reading.kind === "ledger" ? reading.ledger.rollout?.step : undefined;
  };
  return {
    message: `waits for the step ${step} of ${name}`,
    pause: [0, 0],
    act(world) {
      const { api, timeline } = world.base;
      let isWaiting = true;
      api.listen(({ object, before }) => {
        if (!isWaiting || object.metadata.name !== jobChildNames(name).ledger) return;
        if (stepIn(object) !== step || stepIn(before) === step) return;
        isWaiting = false;
        for (const action of actions) timeline.after(1, () => world.base.stormy && perform(world, action));
      });
    },
  };
}

export function perform(world: JobWorld, { message, act }: JobAction): void {
  world.base.note(`person ${message}`);
  act(world);
}

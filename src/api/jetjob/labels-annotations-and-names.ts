/** The names of the JetJob API that users and other programs depend on. Never rename or remove one. */

import { group, kindNames } from "../common/api-group-and-kind-names.ts";

export const jetJobKind = kindNames({ kind: "JetJob", version: "v1beta1", plural: "jetjobs", shortNames: ["jj"] });

/** How the Kubernetes client addresses JetJobs. */
export const jetJobResource = {
  group,
  version: jetJobKind.version,
  plural: jetJobKind.plural,
  kind: jetJobKind.kind,
  namespaced: true,
} as const;

export const jobLabel = {
  /** On every child of a JetJob, and on its helper pods: the JetJob's name. */
  job: `${group}/job`,
  /** On helper pods: the name of the cluster whose NetworkPolicy admits them. */
  helperOf: `${group}/job-helper-of`,
  /** On helper Jobs and their pods: one of `helperTasks`. */
  task: `${group}/task`,
} as const;

export const jobFinalizer = `${group}/cancel-job`;

/** The container of a helper pod that does the work. */
export const helperContainerName = "main";
/** The init container of a preparation pod that copies the jar from its image, or downloads it. */
export const jarContainerName = "jar";

export const helperTasks = ["prepare", "copy", "force", "import", "load"] as const;
export type HelperTask = (typeof helperTasks)[number];

/** Names of the objects that the operator creates for the JetJob `name`. */
export const jobChildNames = (name: string) => ({
  ledger: `${name}-job-ledger`,
  launcher: `${name}-job-launcher`,
  /** Each attempt has its own Kubernetes Job, so that the result of an earlier one is never mistaken for it. */
  helperJob: (task: HelperTask, attempt: number | string) => `${name}-${task}-${attempt}`,
});

/** Returns the name of the JetJob's job in the engine. */
export function jobNameOf(jetJob: {
  readonly metadata: { readonly name: string };
  readonly spec?: { readonly jobName?: string | undefined };
}): string {
  return jetJob.spec?.jobName ?? jetJob.metadata.name;
}

/** The short-lived job with which a helper pod validates an SQL statement or forces a suspension. */
export const dryRunJobName = (name: string) => `${name}.check`;

/** A dry run starts from a nonexistent snapshot with this prefix. See src/launcher/jetlauncher/SqlDryRun.java. */
export const dryRunSnapshotPrefix = "jet-operator-dry-run-";

/** The exported snapshot that holds the state from which the revision started. */
export const snapshotCopyName = (name: string, revision: number) => `${name}.r${revision}`;

export const isSnapshotCopy = (snapshot: string) => /\.r\d+$/.test(snapshot);

export function isSnapshotCopyOf(name: string, snapshot: string): boolean {
  return snapshot.startsWith(`${name}.r`) && /^\d+$/.test(snapshot.slice(name.length + 2));
}

/** The exported snapshots that hold the state of a `spec.startFrom.copy` begin with this. No label has a dot, so none is a named snapshot. */
export const importedSnapshotPrefix = (name: string) => `${name}.copy.`;

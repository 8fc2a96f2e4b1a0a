import type { V1PodTemplateSpec } from "@kubernetes/client-node";
import { archiveJob } from "../../../../../src/jetcluster/core/desired/archive/archive-job.ts";
import { backupCronJob } from "../../../../../src/jetcluster/core/desired/archive/backup-cron-job.ts";
import type { DesiredContext } from "../../../../../src/jetcluster/core/desired/desired-state-inputs.ts";

export const backupSource = { clusterName: "orders", mapStores: {}, clusterId: "id-1", retainedNonce: undefined };

const s3 = { bucket: "backups", endpoint: "https://127.0.0.1:9000", credentialsSecretRef: { name: "keys" } };

/** The part of a spec with which the operator creates every kind of helper pod. */
export const withAllHelpers = {
  losslessRestart: { mode: "Archive" },
  backup: { to: { s3 } },
  restoreFrom: { s3 },
} as const;

export const helperKinds = ["save", "restore", "check", "fetch", "backup"] as const;

export function helperPod(context: DesiredContext, kind: (typeof helperKinds)[number]): V1PodTemplateSpec {
  if (kind === "backup") return backupCronJob(context, backupSource).spec!.jobTemplate.spec!.template;
  const task = { kind, nonce: "0123456789abcdef", size: 1, members: [], clusterName: "orders", mapStores: {} };
  return archiveJob(context, task).spec!.template;
}

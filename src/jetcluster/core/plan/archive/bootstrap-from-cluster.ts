import { versionPattern } from "../../../../api/common/validation-limits.ts";
import { childNames } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import type { SourceCluster } from "../../../../api/jetcluster/migration.ts";
import { type ReopenOptions, reopenStopped } from "../../ledger/rebuild-transitions.ts";
import { formatProgress } from "../../model/archive/archive-job-progress.ts";
import { earlierArchiveRecord } from "../../model/archive/build-archive-record.ts";
import type { ClusterContext } from "../../model/cluster-context.ts";
import { desiredReplicas } from "../../model/spec/desired-and-current-replicas.ts";
import { planEffect } from "../step/build-effect-step.ts";
import type { Blocker, Step } from "../step/step.ts";
import { attemptNonce, isResultLost, runArchiveJob } from "./manage-archive-job.ts";

/**
 * Copies a running cluster to the volume, and creates the new cluster as if it had been stopped with that copy. The
 * spec is suspended meanwhile, so members start only when the user asks (docs/design/backups.md#migration).
 */
export function bootstrapFromCluster(context: ClusterContext, source: SourceCluster, start: ReopenOptions): Step {
  const { metadata, spec } = context.cluster;
  const size = Math.max(1, desiredReplicas(spec));
  const declared = context.config?.desired?.declared ?? {};
  const nonce = attemptNonce({ uid: metadata.uid, epoch: 0 });
  const { address, clusterName } = source;
  const attempt = {
    run: { kind: "fetch", nonce },
    task: { kind: "migrate", nonce, address, clusterName, declared },
  } as const;
  return runArchiveJob(context, attempt, {
    message: `copying the cluster at ${source.address}`,
    progress: copyInProgress(context, source),
    failure: ({ problem }) => copyFailed(context, source, problem),
    retriesAtOnce: isResultLost,
    outcome: ({ result }) => {
      if (!result) return undefined;
      const archive = earlierArchiveRecord(context, result);
      const version = spec.version ?? (result.version.match(versionPattern) ? result.version : context.engine.version);
      const ledger = {
        ...reopenStopped({ size, quorumBase: size, epoch: 0, version, archive }, true, start),
        pendingRestore: { nonce: archive.nonce },
        jobsOnHold: [],
        migration: result.migration,
      };
      const message = `the cluster at ${source.address} is copied: check status.migration, and then set spec.suspend to false`;
      return planEffect(context, { kind: "CreateStatefulSet", replicas: 0, ledger }, message);
    },
  });
}

const needed = "a complete copy of the source on the archive volume";

function rateLimitNote({ spec: { backup } }: ClusterContext["cluster"]): string {
  return backup?.bytesPerSecond === undefined
    ? ""
    : `. spec.backup.bytesPerSecond limits the copy to ${backup.bytesPerSecond} per second`;
}

function copyInProgress({ archiveProgress, cluster }: ClusterContext, { address }: SourceCluster): Blocker {
  const observed = [`reading the cluster at ${address}`, formatProgress(archiveProgress) ?? []].flat().join(": ");
  return {
    check: "Restoring",
    observed,
    needed,
    remedies: [{ action: `wait, and keep the source's members unchanged${rateLimitNote(cluster)}` }],
  };
}

function copyFailed({ cluster }: ClusterContext, { address }: SourceCluster, problem = "the Job failed"): Blocker {
  return {
    check: "RestoreFailed",
    observed: `the cluster at ${address} cannot be copied: ${problem}`,
    needed,
    remedies: [
      { action: "fix the reported cause" },
      {
        action:
          "to change restoreFrom or the volume's size, delete this JetCluster " +
          `and the PVC ${childNames(cluster.metadata.name).archiveClaim}, and create the JetCluster again`,
      },
    ],
    note: `the operator retries every minute${rateLimitNote(cluster)}`,
  };
}

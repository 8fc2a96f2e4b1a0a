/**
 * A new JetCluster whose prefix has copies is either a recovery that lacks `spec.restoreFrom`, or a fresh start. Only the user
 * knows, and an empty cluster's first backup would become the one that a recovery returns (docs/design/backups.md#empty-starts).
 */

import { suggestedRemedy } from "../../../api/common/obstacle.ts";
import { usesArchive } from "../../../api/jetcluster/spec/lossless-restart.ts";
import { storageOf } from "../../../api/jetcluster/spec/object-storage.ts";
import { contentHash } from "../../../lib/hash.ts";
import { bucketUrl } from "../desired/archive/bucket-settings-and-mounts.ts";
import { accepting, editSpec } from "../messages/common-remedies.ts";
import { findArchiveJob } from "../model/archive/find-archive-job.ts";
import type { ClusterContext } from "../model/cluster-context.ts";
import { recoverState } from "../model/reconstruct-lost-ledger.ts";
import { userAccepted } from "../model/spec/risk-acceptance-annotation.ts";
import { runArchiveJob } from "./archive/manage-archive-job.ts";
import { archiveImageKnown } from "./checks/archive/archive-volume-usable.ts";
import { type Blocker, blocked, type Step, waitOrBlocked } from "./step/step.ts";

export function isNewBesideBucket(context: ClusterContext): boolean {
  const { restoreFrom, backup } = context.cluster.spec;
  if (restoreFrom || backup?.to === undefined || !usesArchive(context)) return false;
  // A PVC that was exported before the first backup names no copy, although the bucket has had some since.
  const recovered = recoverState(context);
  return !recovered || (recovered.ofPredecessor && !recovered.archive);
}

/** Whether the user has chosen the copy that a recovery from `spec.backup.to` returns. */
export function continuesFromOwnBucket(context: ClusterContext): boolean {
  return isNewBesideBucket(context) && userAccepted(context, "restore-archive");
}

/** @returns undefined if the cluster may start empty */
export function askBeforeEmptyStart(context: ClusterContext): Step | undefined {
  const { metadata, spec } = context.cluster;
  const storage = storageOf(spec.backup?.to);
  if (!storage || !isNewBesideBucket(context) || userAccepted(context, "acknowledge-loss")) return undefined;
  const imageMissing = archiveImageKnown(context);
  if (imageMissing) return blocked(imageMissing);
  // No copy has this writer, so the search only names what it finds.
  const newer = { writers: [metadata.uid] };
  const run = { kind: "search", nonce: contentHash([newer, storage]) } as const;
  const attempt = { run, task: { kind: "search-newer", ...newer } } as const;
  const { noBackup, skipped } = findArchiveJob(context, run) ?? {};
  if (noBackup) return skipped === undefined ? undefined : blocked(prefixHasCopies(context, skipped));
  const unchecked = (cause: string) => prefixUnchecked(context, bucketUrl(storage), cause);
  const step = runArchiveJob(context, attempt, {
    message: `looking for earlier copies in ${bucketUrl(storage)}`,
    outcome: () => undefined,
    progress: { ...unchecked("its listing has not ended yet"), remedies: [], note: undefined },
    failure: (work) => unchecked(work.problem ?? "the pod that lists it is gone"),
  });
  // A pod that cannot start has a command to inspect it.
  if (step.kind !== "wait" || step.for.check !== "ArchiveNotReady" || !suggestedRemedy(step.for)) return step;
  return waitOrBlocked(unchecked(step.for.observed));
}

function prefixHasCopies(context: ClusterContext, copies: string): Blocker {
  return {
    check: "PrefixHasCopies",
    observed: `this JetCluster is new and has no spec.restoreFrom, but spec.backup.to or the PVC had copies when they were listed: ${copies}`,
    needed: "your decision whether the cluster continues from them",
    remedies: [
      accepting(
        context,
        "restore-archive",
        "to continue from the newest one in the bucket, or on the PVC if the bucket has none",
      ),
      { action: "if they belong to a cluster that still runs, give this one its own prefix" },
      accepting(
        context,
        "acknowledge-loss",
        "if you have deleted them or want to start empty, after which a recovery returns this cluster's backups",
      ),
    ],
  };
}

function prefixUnchecked(context: ClusterContext, url: string, cause: string): Blocker {
  return {
    check: "PrefixUnchecked",
    observed: `it is not known whether ${url} has copies of an earlier cluster: ${cause}`,
    needed: "a listing of the prefix, before the cluster starts empty",
    remedies: [
      // Users run the suggested command, so it must not be the one that starts empty.
      editSpec(context, "fix the cause, which would also fail every backup"),
      accepting(context, "acknowledge-loss", "to start empty regardless"),
    ],
    note: "the operator retries every minute",
  };
}

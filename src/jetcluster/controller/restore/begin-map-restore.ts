/** Lets the restore of one map begin once the ledger has it (docs/design/backups.md#partial-restores). */

import { beginRequestPath } from "../../../api/jetcluster/archive-pod-requests.ts";
import type { PartialRestoreFacts } from "../../core/model/archive/archive-pvc-and-job-types.ts";
import type { Observation } from "../../core/model/observation.ts";
import { observedLedger } from "../../core/model/observed-ledger.ts";
import type { postToArchivePod, StandbyRestoreState } from "./begin-standby-restore.ts";

/** Returns the recorded restore whose pod has yet to confirm the request. */
export function mapRestoreToBegin(
  state: StandbyRestoreState,
  observation: Observation,
): PartialRestoreFacts | undefined {
  const job = observation.archive?.partialRestore;
  if (job?.phase !== "Ready" || job.deleting || job.uid === state.begunMapRestore) return undefined;
  const record = observedLedger(observation)?.mapRestores?.find((each) => each.job === job.uid);
  return record?.state === "Writing" ? job : undefined;
}

/** No reconcile waits for the answer, because an unreachable pod must not delay a save. */
export function beginMapRestore(
  post: typeof postToArchivePod,
  state: StandbyRestoreState,
  observation: Observation,
): void {
  const job = mapRestoreToBegin(state, observation);
  if (!job) return;
  post(job.address ?? "", beginRequestPath(job.source.nonce ?? "", []), new AbortController().signal).then(
    (hasBegun) => {
      if (hasBegun) state.begunMapRestore = job.uid;
    },
    () => {},
  );
}

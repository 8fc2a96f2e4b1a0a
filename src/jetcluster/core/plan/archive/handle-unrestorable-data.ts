import type { StartOperation } from "../../ledger/operation.ts";
import { skipUnrestorable } from "../../ledger/start-transitions.ts";
import { accepting, editSpec } from "../../messages/common-remedies.ts";

import type { ArchiveJobFacts } from "../../model/archive/archive-pvc-and-job-types.ts";
import type { LedgerContext } from "../../model/cluster-context.ts";
import { requiredAcceptValue, userAccepted } from "../../model/spec/risk-acceptance-annotation.ts";
import { planEffect } from "../step/build-effect-step.ts";
import { blocked, type Step, waitFor } from "../step/step.ts";
import { archiveJobNotReady, deleteArchiveJob } from "./manage-archive-job.ts";

/**
 * Handles a restore that the members rejected for some data structures. It is not retried, because only a corrected
 * spec or the user's decision to start without them changes the result.
 */
export function handleRejectedData(
  context: LedgerContext,
  { operation, work }: { readonly operation: StartOperation; readonly work: ArchiveJobFacts },
): Step {
  if (operation.skipsUnrestorable) {
    return (
      deleteArchiveJob(context, "restoring again without the rejected data") ?? waitFor(archiveJobNotReady(context))
    );
  }
  if (userAccepted(context, "lose-data")) {
    const next = skipUnrestorable(context.ledger, requiredAcceptValue(context, "lose-data"));
    return planEffect(context, { kind: "WriteLedger", ledger: next }, "accepted: starting without the rejected data");
  }
  const startWithout = accepting(
    context,
    "lose-data",
    "to start without this data, which is lost for good once later stops have replaced " +
      `archive ${context.ledger.archive?.generation}`,
  );
  return blocked({
    check: "RestoreFailed",
    observed: work.problem ?? "the members rejected a part of the archive",
    needed: "members that accept all data of the archive",
    remedies: [
      editSpec(context, "correct the spec, and the operator starts again with it"),
      { ...startWithout, role: "LastResort" },
    ],
  });
}

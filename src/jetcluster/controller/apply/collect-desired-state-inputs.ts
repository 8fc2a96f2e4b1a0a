import { helpersUseTls } from "../../../api/jetcluster/tls-status.ts";
import type { DesiredContext, OperatorSettings } from "../../core/desired/desired-state-inputs.ts";
import { isLedgerIdle } from "../../core/ledger/ledger.ts";
import { totalLoss } from "../../core/ledger/loss-record.ts";
import { clusterContext } from "../../core/model/cluster-context.ts";
import { allowedDisruptions } from "../../core/model/membership/allowed-pod-evictions.ts";
import { clientAccess, isClosedForRestore } from "../../core/model/membership/when-clients-may-connect.ts";
import type { Observation } from "../../core/model/observation.ts";
import { runningFamily } from "../../core/model/pods/ip-families.ts";
import { desiredMemberServiceCount } from "../../core/model/pods/pod-zone-and-public-address.ts";
import { backupSource } from "../../core/plan/archive/configure-and-record-backups.ts";
import { isHealthy } from "../../core/plan/checks/cluster-health.ts";
import { withRejectedWrites } from "../../core/plan/step/block-on-rejected-writes.ts";
import { isRefusedEdit } from "../../core/plan/step/is-refused-spec-edit.ts";
import type { Step } from "../../core/plan/step/step.ts";

/** Collects the inputs from which the desired children are built. */
export function buildDesiredContext(settings: OperatorSettings, observation: Observation, step: Step): DesiredContext {
  const context = clusterContext(observation);
  const { ledger } = context;
  const isDone = step.kind === "done" || withRejectedWrites(observation, step).step.kind === "done";
  const isSettled = isDone || (isRefusedEdit(step) && isHealthy(context) && !totalLoss(ledger));
  const isSteady = isSettled && (!ledger || (isLedgerIdle(ledger) && !ledger.jobLock));
  return {
    ...settings,
    cluster: observation.cluster,
    engine: observation.engine,
    runningFamily: runningFamily(observation),
    settingsRecord: observation.statefulSet?.settings,
    clientAccess: isClosedForRestore(context) ? "closed" : clientAccess(ledger),
    helpersUseTls: helpersUseTls(observation.tls?.record?.stage ?? observation.cluster.status?.tls?.stage),
    hasTlsPods: observation.pods.some(({ hasTls }) => hasTls),
    worksOnArchive: ledger?.operation?.archive !== undefined,
    archiveHasLegacyOwner: observation.archive?.claim?.hasLegacyOwner,
    disruptionsAllowed: allowedDisruptions(context, isSteady, ledger?.quorumBase),
    hasUnreadySidecar: observation.pods.some((pod) => pod.readyButForSidecar),
    memberServices: desiredMemberServiceCount(observation),
    backups: backupSource(context),
  };
}

/** Decides when the members themselves keep the users' clients out, in addition to the NetworkPolicy (docs/design/tls.md#client-gate). */

import { wantsTls } from "../../../../api/jetcluster/spec/tls.ts";
import { totalLoss } from "../../ledger/loss-record.ts";
import { usesAutomaticRestore } from "../archive/automatic-restore.ts";
import type { ClusterContext } from "../cluster-context.ts";
import { clientAccess, isClosedForRestore } from "../membership/when-clients-may-connect.ts";
import type { Observation } from "../observation.ts";
import type { PodFacts } from "../pods/pod-facts.ts";
import { podsBehind } from "./members-and-tls.ts";
import type { TlsFacts } from "./tls-facts.ts";
import type { TlsRecord } from "./tls-record.ts";

/** The kubelet updates a pod's files within this time, even if the operator may not prompt it. */
export const fileUpdateMillis = 120_000;

type Admitted = Pick<TlsRecord, "stage" | "clients" | "isPolicyEnforced">;
type ClientGate = Pick<TlsRecord, "shutsClientsOut" | "onlyClusterId">;

export function nextClientGate(context: ClusterContext, record: TlsRecord | undefined, next: Admitted): ClientGate {
  return {
    shutsClientsOut: mustMembersShutClientsOut(context, next),
    onlyClusterId: hasClientsToGate(context, next) ? clusterIdToAdmit(context, record) : undefined,
  };
}

/** The members take over this duty only from a policy that is not known to work, because the clients then return later. */
export function mustMembersShutClientsOut(context: ClusterContext, admitted: Admitted): boolean {
  return hasClientsToGate(context, admitted) && !admitted.isPolicyEnforced && mustKeepClientsOut(context);
}

/** While TLS is being turned on or off, a helper pod can use plain text, and would be taken for a client. */
function hasClientsToGate({ cluster }: ClusterContext, { stage, clients }: Admitted): boolean {
  return stage === "Required" ? clients.length > 0 : stage === "RequiredOfMembers" && wantsTls(cluster.spec);
}

/** A cluster that forms for the first time has no clients that know an address, and nothing to restore. */
export function mustKeepClientsOut(context: ClusterContext): boolean {
  const { ledger } = context;
  if (!ledger || ledger.operation?.kind === "Form") return false;
  return clientAccess(ledger) === "closed" || isClosedForRestore(context);
}

/**
 * Members that restart after a total loss form a cluster with another ID before the operator can react. Without
 * `autoRestore`, nothing discards what clients write to it, so they need not wait for the operator.
 */
function clusterIdToAdmit(
  { cluster, ledger, jobs }: ClusterContext,
  record: TlsRecord | undefined,
): string | undefined {
  if (!ledger || !usesAutomaticRestore(cluster, ledger)) return undefined;
  if (ledger.stopped || ledger.operation?.kind === "Start") return undefined;
  // After a total loss, the ledger has the ID of the empty cluster.
  if (totalLoss(ledger)) return record?.onlyClusterId;
  const { clusterId } = ledger;
  const isConfirmed = record?.onlyClusterId === clusterId || (jobs?.known && jobs.clusterId === clusterId);
  return isConfirmed ? clusterId : undefined;
}

/** Returns `isOpening` for the next record. */
export function isOpening(context: ClusterContext, tls: TlsFacts, next: TlsRecord): true | undefined {
  const { record } = tls;
  if (!record) return undefined;
  const admittedAnotherCluster = ![undefined, next.onlyClusterId, context.ledger?.clusterId].includes(
    record.onlyClusterId,
  );
  const admitsMore =
    admittedAnotherCluster ||
    (record.shutsClientsOut && !next.shutsClientsOut) ||
    (record.stage === "Required" && next.stage !== "Required");
  return ((admitsMore || record.isOpening) && podsAwaited(context, { ...tls, record: next }).length > 0) || undefined;
}

/**
 * Returns the pods whose members may still have earlier settings. A member whose metrics are turned off never reports, and
 * the kubelet updates nothing in a pod that is being deleted.
 */
export function podsAwaited(context: ClusterContext, tls: TlsFacts): PodFacts[] {
  const isRecent = context.now - (tls.record?.generation ?? 0) < fileUpdateMillis;
  return podsBehind(context, tls).filter(
    ({ name, terminating, isHeld }) => !terminating && !isHeld && (isRecent || tls.reports.has(name)),
  );
}

/** Whether some member may refuse clients that the spec admits. */
export function mayRefuseClients({ tls, jobs }: Pick<Observation, "tls" | "jobs">): boolean {
  const { shutsClientsOut, isOpening: isUnconfirmed, onlyClusterId } = tls?.record ?? {};
  const isAnotherCluster = onlyClusterId !== undefined && jobs?.known === true && jobs.clusterId !== onlyClusterId;
  return shutsClientsOut === true || isUnconfirmed === true || isAnotherCluster;
}

/** Decides the next settings of the members: the stage, the clients and the CAs (docs/design/tls.md#certificates). */

import type { JetCluster } from "../../../../api/jetcluster/jet-cluster.ts";
import { wantsTls } from "../../../../api/jetcluster/spec/tls.ts";
import { type TlsStage, tlsStages } from "../../../../api/jetcluster/tls-status.ts";
import type { Millis } from "../../../../lib/millis.ts";
import { sameJson } from "../../../../lib/same-json.ts";
import { isLedgerIdle } from "../../ledger/ledger.ts";
import type { ClusterContext } from "../cluster-context.ts";
import { isStopRequested } from "../spec/stop-or-restart-needed.ts";
import { isEverySecretCurrent, memberSecret } from "./certificate-holders.ts";
import { isOpening, mustKeepClientsOut, nextClientGate } from "./client-gate.ts";
import { isTlsByDefault } from "./default-tls.ts";
import { hasMembers, hasPlainMembers, plainClients, podsBehind, targetStage } from "./members-and-tls.ts";
import { isDefaultDecided, type NetworkOutcome, nextNetworkOutcome } from "./plain-clients-by-default.ts";
import type { TlsFacts } from "./tls-facts.ts";
import { type TlsRecord, tlsRecordVersion } from "./tls-record.ts";
import { nextUserAuthorities } from "./user-authorities.ts";

/** A client without TLS may only be between two connections, so the members must be without one for this long. */
export const quietMillis = 60_000;

export interface SettingsInputs {
  /** The certificate of the CA whose key the operator has. */
  readonly authority: string;
  /** See `NetworkFinding`. */
  readonly hasClientPolicy?: boolean | undefined;
  /** See `nextQuietSince`. */
  readonly quietSince: Millis | undefined;
}

export function nextTlsSettings(context: ClusterContext, tls: TlsFacts, inputs: SettingsInputs): TlsRecord {
  const next = nextRecord(context, tls, inputs);
  return { ...next, isOpening: isOpening(context, tls, next) };
}

function nextRecord(context: ClusterContext, tls: TlsFacts, inputs: SettingsInputs): TlsRecord {
  const { cluster, now } = context;
  const { record } = tls;
  const networkTest = nextNetworkOutcome(cluster, record, { ...inputs, verdict: tls.network });
  const stage = nextStage(context, tls, inputs.quietSince, networkTest);
  const isPolicyEnforced = isEnforced(context, tls);
  const notes = { isPolicyEnforced, networkTest, isWanted: wantsTls(cluster.spec) || undefined };
  const clients = (cluster.spec.tls?.clients ?? []).map(({ name }) => name).sort();
  const settings = {
    stage,
    clients,
    ...nextClientGate(context, record, { stage, clients, isPolicyEnforced }),
    authorities: nextAuthorities(context, tls, inputs.authority),
    userAuthorities: nextUserAuthorities(context, tls),
  };
  if (record && sameJson({ ...record, ...settings }, record)) return { ...record, ...settings, ...notes };
  // A time differs from the generations that members may still report after the record was lost.
  const generation = Math.max(Math.floor(now), (record?.generation ?? 0) + 1);
  const { firstUid } = knownAuthorities(cluster, record);
  return { v: tlsRecordVersion, firstUid, secrets: record?.secrets ?? {}, ...settings, ...notes, generation };
}

/** The status has a copy, because members that got another CA without an overlap would refuse each other. */
export function knownAuthorities(
  { metadata, status }: JetCluster,
  record: TlsRecord | undefined,
): Pick<TlsRecord, "firstUid" | "authorities"> {
  const { firstUid = metadata.uid, authorities = [] } = record ?? status?.tls ?? {};
  return { firstUid, authorities };
}

/** An answer that a policy may explain also ends the trust, because the earlier silence may have been a lost probe. */
function isEnforced({ cluster }: ClusterContext, { record, network }: TlsFacts): boolean {
  if (cluster.spec.network.policy === "None" || network === "Open" || network === "Inconclusive") return false;
  return network === "Closed" || record?.isPolicyEnforced === true;
}

/** Returns since when the last stage has been waiting for nothing but time, or undefined if it waits for more. */
export function nextQuietSince(context: ClusterContext, tls: TlsFacts, before: Millis | undefined): Millis | undefined {
  const isQuiet =
    tls.record?.stage === "RequiredOfMembers" && mayTighten(context, tls) && plainClients(tls).length === 0;
  return isQuiet && targetStage(context.cluster.spec, tls.record) === "Required" ? (before ?? context.now) : undefined;
}

function nextStage(
  context: ClusterContext,
  tls: TlsFacts,
  quietSince: Millis | undefined,
  networkTest: NetworkOutcome,
): TlsStage {
  const target = targetStage(context.cluster.spec, { networkTest });
  if (!hasMembers(context))
    return target === "Required" && expectsPlainClients(context, tls) ? "RequiredOfMembers" : target;
  if (hasPlainMembers(context) && !context.pods.some(({ hasTls }) => hasTls)) return "Accepted";
  if (!tls.record) return context.cluster.status?.tls?.stage ?? (hasPlainMembers(context) ? "Accepted" : target);
  const { stage } = tls.record;
  // The last two stages differ only for clients, so no member has to be waited for.
  if (stage === "Required" && target === "RequiredOfMembers") return target;
  // Waiting for plain clients to leave would let a stranger keep the cluster open.
  if (stage === "RequiredOfMembers" && isDefaultDecided(context.cluster.spec, networkTest)) return target;
  return stepToward(context, tls, { stage, target, quietSince });
}

function stepToward(
  context: ClusterContext,
  tls: TlsFacts,
  { stage, target, quietSince }: { stage: TlsStage; target: TlsStage; quietSince: Millis | undefined },
): TlsStage {
  const index = tlsStages.indexOf(stage);
  if (index > tlsStages.indexOf(target))
    return (podsBehind(context, tls).length === 0 && tlsStages[index - 1]) || stage;
  if (stage === target || !mayTighten(context, tls)) return stage;
  const isWaitingForClients = stage === "RequiredOfMembers" && context.now - (quietSince ?? context.now) < quietMillis;
  return (!isWaitingForClients && tlsStages[index + 1]) || stage;
}

/** The clients of a cluster that the operator restarts, as it does with a single member, will come back as they were. */
function expectsPlainClients(context: ClusterContext, { record }: TlsFacts): boolean {
  const { ledger } = context;
  if (!record || record.stage === "Required" || isStopRequested(context)) return false;
  if (isTlsByDefault(context.cluster.spec)) return false;
  return ledger?.formedSize !== undefined && ledger.networkTest === undefined;
}

/** A stricter stage closes connections, so it waits until nothing else disturbs the members. */
function mayTighten(context: ClusterContext, tls: TlsFacts): boolean {
  const { ledger, pods, replicas, membersByPodUid } = context;
  if (!ledger || !isLedgerIdle(ledger) || ledger.jobLock || hasPlainMembers(context)) return false;
  // Clients that are kept out only seem to have left.
  if (mustKeepClientsOut(context)) return false;
  const isSettled = ({ uid, name, terminating }: (typeof pods)[number]) => {
    const member = membersByPodUid.get(uid);
    const isConnected = member?.known === true && member.safe && member.view.length === replicas;
    return isConnected && !terminating && tls.reports.get(name)?.generation === tls.record?.generation;
  };
  return pods.length === replicas && pods.every(isSettled);
}

/**
 * Dropping a CA closes the connections that were made with its certificates. An earlier CA therefore stays until every
 * member has started with a certificate of the new one.
 */
function nextAuthorities(context: ClusterContext, { record }: TlsFacts, authority: string): string[] {
  const { authorities } = knownAuthorities(context.cluster, record);
  if (authorities[0] !== authority) return [authority, ...authorities.filter((each) => each !== authority)];
  if (!record || authorities.length === 1 || !isEverySecretCurrent(context, record)) return authorities;
  const issuedAt = record.secrets[memberSecret(context.cluster)]?.issuedAt ?? Number.POSITIVE_INFINITY;
  return context.pods.every(({ createdAt }) => createdAt > issuedAt) ? [authority] : authorities;
}

import { inspect } from "../../../../api/common/obstacle.ts";
import type { JetClusterStatus } from "../../../../api/jetcluster/jet-cluster.ts";
import { wantsTls } from "../../../../api/jetcluster/spec/tls.ts";
import { maxAuthorities, maxPlainClients } from "../../../../api/jetcluster/tls-status.ts";
import { tlsDirectory } from "../../desired/tls/mount-tls-files.ts";
import { certificatesUnavailable, disableTls } from "../../messages/describe-tls.ts";
import { restartCommand } from "../../messages/kubectl-commands.ts";
import type { ClusterContext } from "../../model/cluster-context.ts";
import { canonicalAddress } from "../../model/pods/ip-families.ts";
import { identity } from "../../model/tls/certificate-holders.ts";
import { mayRefuseClients } from "../../model/tls/client-gate.ts";
import { isTlsByDefault } from "../../model/tls/default-tls.ts";
import { hasPlainMembers, plainClients, podsBehind, targetStage } from "../../model/tls/members-and-tls.ts";
import { quietMillis } from "../../model/tls/next-tls-settings.ts";
import type { TlsFacts } from "../../model/tls/tls-facts.ts";
import type { TlsRecord } from "../../model/tls/tls-record.ts";
import { type Assessment, unknownIfStopped } from "../condition-inputs.ts";
import { type ConditionResult, reporting } from "../condition-result.ts";
import { unusableUserCertificate, userCertificateChange, userCertificateNotes } from "./user-certificate.ts";

const type = "TlsInEffect";

/** Applies while the spec asks for TLS or a member still has it. True rests on what the members report. */
export function tlsInEffect(assessment: Assessment): ConditionResult {
  const { context } = assessment;
  const { tls } = context;
  if (!tls?.record || tls.problem !== undefined)
    return {
      type,
      status: "False",
      reason: "CertificatesUnavailable",
      ...reporting(certificatesUnavailable(tls?.problem)),
    };
  return (
    unknownIfStopped(assessment, type) ??
    rejectedUserFiles(context, tls) ??
    rejectedFiles(context, tls) ??
    failedStart(context, tls) ??
    unfinishedChange(context, tls, tls.record) ??
    bypassedByProxy(tls) ??
    inEffect(context, tls, tls.record)
  );
}

function rejectedUserFiles({ cluster }: ClusterContext, tls: TlsFacts): ConditionResult | undefined {
  const obstacle = unusableUserCertificate(cluster, tls);
  return obstacle && { type, status: "False", reason: "CertificatesUnavailable", ...reporting(obstacle) };
}

function rejectedFiles({ cluster, now }: ClusterContext, { reports }: TlsFacts): ConditionResult | undefined {
  const [pod] = [...reports].find(([, report]) => report.rejectsFiles || report.expiresAt <= now) ?? [];
  if (pod === undefined) return undefined;
  const obstacle = {
    observed: `${pod} has an expired certificate, or cannot use its new TLS files`,
    needed: "usable files in every member",
    remedies: [inspect(`kubectl logs -n ${cluster.metadata.namespace} ${pod}`, "to see the cause")],
  };
  return { type, status: "False", reason: "CertificatesUnavailable", ...reporting(obstacle) };
}

/** The agent ends a member that it cannot protect, and a user who never asked for TLS would not suspect it. */
function failedStart({ cluster, pods }: ClusterContext, { reports }: TlsFacts): ConditionResult | undefined {
  const pod = pods.find(({ hasTls, awaitsRestart }) => hasTls && awaitsRestart);
  if (!pod || !isTlsByDefault(cluster.spec) || reports.size > 0) return undefined;
  const { command } = disableTls(cluster);
  const message =
    `No member runs. If the log of ${pod.name} says "TLS cannot start", its engine does not work with the TLS that ` +
    `clusters have by default. To run without it: ${command}`;
  return { type, status: "Unknown", reason: "MembersUnknown", message };
}

function unfinishedChange(context: ClusterContext, tls: TlsFacts, record: TlsRecord): ConditionResult | undefined {
  const { stage } = record;
  const changing = (message: string) => ({ type, status: "False", reason: "TlsChanging", message }) as const;
  const target = targetStage(context.cluster.spec, record);
  if (!wantsTls(context.cluster.spec)) return changing("TLS is being turned off.");
  if (hasPlainMembers(context)) return changing("Some members have no TLS until a rolling update has replaced them.");
  const behind = podsBehind(context, tls).map(({ name }) => name);
  // A member without a report is no sign of a change. It may be starting.
  const outdated = stage === target ? behind.filter((name) => tls.reports.has(name)) : behind;
  if (outdated.length > 0)
    return changing(
      `Waiting for ${outdated.join(", ")} to apply the latest settings, which normally takes ten seconds.`,
    );
  const userChange = userCertificateChange(context.cluster, tls);
  if (stage === target) return userChange === undefined ? undefined : changing(userChange);
  if (stage !== "RequiredOfMembers" || target !== "Required")
    return changing(`TLS is in the stage ${stage}. The next one begins when the cluster is healthy and idle.`);
  const clients = plainAddresses(tls);
  if (clients.length === 0)
    return changing(
      `TLS will be required once the cluster is idle, and no client has been without it for ${quietMillis / 1_000} seconds.`,
    );
  const obstacle = {
    observed: `clients without TLS are still admitted, because some are connected from ${clients.join(", ")}`,
    needed: "no client without TLS",
    remedies: [
      { action: "name these clients in spec.tls.clients and give them their Secrets, or stop them" },
      inspect(`kubectl get pods -A --field-selector=status.podIP=${clients[0]}`, "to find the first one"),
    ],
  };
  return { type, status: "False", reason: "PlainClientsConnected", ...reporting(obstacle) };
}

function bypassedByProxy({ record, reports }: TlsFacts): ConditionResult | undefined {
  const [pod] = [...reports].find(([, { loopback }]) => loopback === "Everyone") ?? [];
  if (pod === undefined || record?.stage !== "Required") return undefined;
  const obstacle = {
    observed: `a proxy in ${pod} forwards connections to 127.0.0.1, where they look like a port-forward and need no certificate`,
    needed: "no client without TLS",
    remedies: [
      { action: "make the proxy connect to the pod's address" },
      { action: "add -Djetoperator.tls.plainLoopback=false to spec.jvm.options, which also shuts out port-forwards" },
    ],
  };
  return { type, status: "False", reason: "PlainClientsConnected", ...reporting(obstacle) };
}

/** Says how a client gets a certificate, who needs none, and who may be waiting in vain. */
function requiredNotes({ cluster, pods }: ClusterContext, { reports }: TlsFacts): string[] {
  const notes: string[] = [];
  if (isTlsByDefault(cluster.spec))
    notes.push("To give a client one, set spec.tls.mode to Required and name the client in spec.tls.clients.");
  // A member cannot tell a sidecar that listens on a port of its own from a port-forward.
  if (pods.some(({ name, hasSidecar }) => hasSidecar && reports.get(name)?.loopback !== "None"))
    notes.push("The members' sidecars need none on 127.0.0.1, and neither does a caller that they forward there.");
  if ([...reports.values()].some(({ hasRefusedPlainText }) => hasRefusedPlainText))
    notes.push(
      "Callers without TLS have been refused, and the members' logs have their addresses. A job that connects to its own " +
        `cluster needs the client properties jetoperator.tls.directory=${tlsDirectory} and jetoperator.tls.member=${identity(cluster, "member")}.`,
    );
  return notes;
}

function inEffect(context: ClusterContext, tls: TlsFacts, record: TlsRecord): ConditionResult {
  const { cluster, pods } = context;
  const { reports } = tls;
  // The generation is the time of the last change, so a newer pod has never had other settings.
  const silent = pods.filter(({ name, createdAt }) => !reports.has(name) && createdAt <= record.generation);
  if (reports.size === 0 || silent.length > 0) {
    const message = `There is no report from ${silent.map(({ name }) => name).join(", ") || "any member"}.`;
    return { type, status: "Unknown", reason: "MembersUnknown", message };
  }
  const earlierCa = `The CA was replaced, and the earlier one is trusted until the members restart: ${restartCommand(cluster.metadata)}`;
  const notes = [
    ...(record.stage === "Required" ? requiredNotes(context, tls) : []),
    ...(mayRefuseClients(context) ? ["Clients are refused until the cluster has been started or restored."] : []),
    ...(record.authorities.length > 1 ? [earlierCa] : []),
    ...userCertificateNotes(reports),
  ];
  const [reason, message] =
    record.stage === "Required"
      ? (["TlsRequired", "Members and clients need a certificate."] as const)
      : (["PlainClientsAllowed", "Members need a certificate, but clients may connect without TLS."] as const);
  return { type, status: "True", reason, message: [message, ...notes].join(" ") };
}

const plainAddresses = (tls: TlsFacts) => plainClients(tls).slice(0, maxPlainClients).map(canonicalAddress);

export function tlsStatus({ context: { tls }, cluster }: Assessment): Pick<JetClusterStatus, "tls"> {
  // A lost record is rebuilt from the status.
  if (!tls?.record) return tls && cluster.status?.tls ? { tls: cluster.status.tls } : {};
  const expiries = [...Object.values(tls.record.secrets), ...tls.reports.values()].map(({ expiresAt }) => expiresAt);
  const clients = plainAddresses(tls);
  // A certificate's times have whole seconds, so the members' reports would otherwise differ from the record.
  const expiresAt = 1_000 * Math.floor(Math.min(...expiries) / 1_000);
  return {
    tls: {
      stage: tls.record.stage,
      authorities: tls.record.authorities.slice(0, maxAuthorities),
      firstUid: tls.record.firstUid,
      ...(expiries.length > 0 && { expiresAt: new Date(expiresAt).toISOString() }),
      ...(clients.length > 0 && { plainClients: clients }),
    },
  };
}

import { loopbackCallers, secretProblems, type TlsReport } from "../../hazelcast/agent/tls-report.ts";
import { podAddressPolicy } from "../allowed-address-policy.ts";
import { type MemberTarget, requester } from "../jobs/client.ts";
import { newestMetrics } from "../protocol/messages/member-metrics.ts";
import { readMetricsBlob } from "./decode-metrics-blob.ts";

/** @returns undefined if the member does not respond, or has not collected its first metrics yet */
export type TlsReportReader = (member: MemberTarget, signal: AbortSignal) => Promise<TlsReport | undefined>;

const limits = { connectMillis: 2_000, totalMillis: 5_000, receivedBytes: 16 * 1024 * 1024 };

export function createTlsReportReader(): TlsReportReader {
  const ask = requester(podAddressPolicy(), limits);
  return async (member, signal) => {
    const answer = await ask(member, signal, async (session) => {
      const metrics = await session.request(newestMetrics(session.peer.memberUuid));
      return metrics && parseTlsReport(metrics.blob);
    });
    return answer.known ? answer.value : undefined;
  };
}

const metricNames = [
  "tlsGeneration",
  "tlsCertificateExpiry",
  "tlsFilesRejected",
  "tlsSecretExpiry",
  "tlsSecretProblem",
  "tlsPlainClient",
  "tlsRefusals",
  "tlsLoopback",
];

function parseTlsReport(blob: Buffer): TlsReport | undefined {
  const measured = readMetricsBlob(blob, metricNames).filter(({ prefix }) => prefix === "jetOperator");
  const named = (name: string) => measured.filter(({ metric }) => metric === name);
  const [generation, expiresAt] = ["tlsGeneration", "tlsCertificateExpiry"].map((name) => named(name)[0]?.value);
  if (generation === undefined || expiresAt === undefined) return undefined;
  return {
    generation,
    expiresAt,
    rejectsFiles: named("tlsFilesRejected")[0]?.value === 1,
    secretExpiresAt: named("tlsSecretExpiry")[0]?.value || undefined,
    secretProblem: secretProblems[(named("tlsSecretProblem")[0]?.value ?? 0) - 1],
    plainClients: named("tlsPlainClient").map(({ subject }) => subject),
    refusals: named("tlsRefusals")
      .filter(({ subject }) => subject !== "Closed")
      .reduce((sum, { value }) => sum + value, 0),
    hasRefusedPlainText: named("tlsRefusals").some(({ subject, value }) => subject === "PlainText" && value > 0),
    loopback: loopbackCallers[named("tlsLoopback")[0]?.value ?? -1],
  };
}

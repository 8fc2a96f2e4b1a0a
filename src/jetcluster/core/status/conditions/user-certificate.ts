/** What `TlsInEffect` says about `spec.tls.secretName` and `spec.tls.caBundle`. */

import { inspect, type Obstacle } from "../../../../api/common/obstacle.ts";
import type { JetCluster } from "../../../../api/jetcluster/jet-cluster.ts";
import type { SecretProblem } from "../../../../hazelcast/agent/tls-report.ts";
import { identity, serverName } from "../../model/tls/certificate-holders.ts";
import type { TlsFacts } from "../../model/tls/tls-facts.ts";
import { areUserAuthoritiesChanging, readCaBundle } from "../../model/tls/user-authorities.ts";

export function unusableUserCertificate(
  cluster: JetCluster,
  { reports }: TlsFacts,
): Omit<Obstacle, "check"> | undefined {
  const bundle = readCaBundle(cluster.spec);
  if ("problem" in bundle)
    return {
      observed: `${bundle.problem}, so the members keep their CAs`,
      needed: "certificates of CAs in PEM, each with a subject",
      remedies: [{ action: "correct spec.tls.caBundle" }],
    };
  const secretName = cluster.spec.tls?.secretName;
  const [pod, report] = [...reports].find(([, { secretProblem }]) => secretProblem !== undefined) ?? [];
  if (secretName === undefined || report?.secretProblem === undefined) return undefined;
  const [cause, needed] = explanations(cluster)[report.secretProblem];
  const substitute =
    report.secretExpiresAt === undefined
      ? "the operator's certificate, which clients that trust only your CA refuse"
      : `the Secret's previous certificate until ${new Date(report.secretExpiresAt).toISOString()}`;
  return {
    observed: `the Secret ${secretName} ${cause}, so ${pod} presents ${substitute}`,
    needed,
    remedies: [
      { action: "correct the Secret or its Certificate; the members read it again within two minutes" },
      inspect(`kubectl logs -n ${cluster.metadata.namespace} ${pod}`, "to see the details"),
    ],
  };
}

function explanations(cluster: JetCluster): Record<SecretProblem, readonly [cause: string, needed: string]> {
  return {
    Missing: ["is missing or incomplete", `a Secret in ${cluster.metadata.namespace} with tls.crt and tls.key`],
    Unreadable: [
      "has no usable pair of a certificate and its key",
      "tls.crt and tls.key in PEM, with an unencrypted RSA key of at least 2048 bits or an ECDSA key",
    ],
    Untrusted: [
      "has a certificate of another CA or for another usage",
      "a chain in tls.crt that leads to a valid CA in spec.tls.caBundle, and the usages server auth and client auth",
    ],
    Expired: ["has a certificate that is expired or not yet valid", "a valid certificate"],
    WrongNames: [
      "has a certificate with other names",
      `the URI ${identity(cluster, "member")} and the DNS name ${serverName(cluster)}`,
    ],
  };
}

/** @returns a message while the members have not reached the spec */
export function userCertificateChange({ spec }: JetCluster, { record, reports }: TlsFacts): string | undefined {
  if (record && areUserAuthoritiesChanging(record)) return "The members are applying spec.tls.caBundle.";
  const isWanted = spec.tls?.secretName !== undefined;
  const behind = [...reports].filter(([, { secretExpiresAt }]) => (secretExpiresAt !== undefined) !== isWanted);
  if (behind.length === 0) return undefined;
  const certificate = isWanted ? `the certificate of the Secret ${spec.tls?.secretName}` : "the operator's certificate";
  return `Waiting for ${behind.map(([pod]) => pod).join(", ")} to present ${certificate}, which can need a rolling update.`;
}

export function userCertificateNotes(reports: TlsFacts["reports"]): string[] {
  const expiries = [...reports.values()].flatMap(({ secretExpiresAt }) => secretExpiresAt ?? []);
  if (expiries.length === 0) return [];
  return [`The members present your certificate, which expires at ${new Date(Math.min(...expiries)).toISOString()}.`];
}

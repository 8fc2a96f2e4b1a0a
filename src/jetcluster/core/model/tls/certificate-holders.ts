/** Who gets a certificate, under which identity, and when it is replaced. */

import type { JetCluster } from "../../../../api/jetcluster/jet-cluster.ts";
import { childNames, clientSecretName } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import { contentHash } from "../../../../lib/hash.ts";
import type { Millis } from "../../../../lib/millis.ts";
import type { Observation } from "../observation.ts";
import { type IssuedSecret, type TlsRecord, trustedAuthorities } from "./tls-record.ts";

const dayMillis = 86_400_000;
export const validityMillis = 365 * dayMillis;
/** Most clients read their certificate only once, and a member must start without the operator, so it is renewed early. */
export const renewalMillis = 90 * dayMillis;

type Cluster = Pick<JetCluster, "metadata">;

/** Returns the URI by which the members know a certificate. Pods change their addresses, so it names a role. */
export function identity({ metadata }: Cluster, role: "member" | "operator" | "helper" | `client/${string}`): string {
  return `jet://${metadata.namespace}/${metadata.name}/${role}`;
}

/** Only the members' certificate has this name, which clients check whatever address they dial. */
export function serverName({ metadata }: Cluster): string {
  return `${childNames(metadata.name).clientService}.${metadata.namespace}.svc`;
}

export const memberSecret = ({ metadata }: Cluster) => childNames(metadata.name).memberSecret;
export const helperSecret = ({ metadata }: Cluster) => childNames(metadata.name).helperSecret;

export interface Holder {
  readonly kind: "member" | "helper" | "client";
  readonly secret: string;
  readonly uri: string;
}

export function holders(cluster: Cluster, { clients }: Pick<TlsRecord, "clients">): Holder[] {
  return [
    { kind: "member", secret: memberSecret(cluster), uri: identity(cluster, "member") },
    { kind: "helper", secret: helperSecret(cluster), uri: identity(cluster, "helper") },
    ...clients.map((name) => ({
      kind: "client" as const,
      secret: clientSecretName(cluster.metadata.name, name),
      uri: identity(cluster, `client/${name}`),
    })),
  ];
}

type Context = Pick<Observation, "cluster" | "now">;

export function issuedNow({ cluster, now }: Context, record: TlsRecord): IssuedSecret {
  return { issuedAt: now, expiresAt: now + validityMillis, inputs: secretInputs(cluster, record) };
}

function secretInputs({ spec }: JetCluster, record: TlsRecord): string {
  return contentHash({ authorities: trustedAuthorities(record), clusterName: spec.clusterName });
}

/** A certificate from the future was issued while the clock was wrong, and no peer accepts it. */
export function isRenewalDue(issuedAt: Millis | undefined, now: Millis): boolean {
  return issuedAt === undefined || now - issuedAt >= renewalMillis || issuedAt - now > 3_600_000;
}

/**
 * Returns the holders whose Secret must be written.
 * @param members A certificate of a new CA waits until they trust that CA, unless the holder has no other.
 */
export function dueHolders(context: Context, record: TlsRecord, members: "Current" | "Behind"): Holder[] {
  const inputs = secretInputs(context.cluster, record);
  return holders(context.cluster, record).filter(({ secret }) => {
    const issued = record.secrets[secret];
    return isRenewalDue(issued?.issuedAt, context.now) || (members === "Current" && issued?.inputs !== inputs);
  });
}

export function isEverySecretCurrent(context: Context, record: TlsRecord): boolean {
  return dueHolders(context, record, "Current").length === 0;
}

/** Returns the Secrets of clients that have been removed. */
export function surplusSecrets(cluster: Cluster, record: TlsRecord): string[] {
  const needed = holders(cluster, record).map(({ secret }) => secret);
  return Object.keys(record.secrets).filter((name) => !needed.includes(name));
}

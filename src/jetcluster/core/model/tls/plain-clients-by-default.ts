/**
 * Decides whether a cluster that has TLS by default admits clients without it. Manifests from before that default expect
 * so, but it is safe only behind a NetworkPolicy that works.
 */

import type { JetCluster, JetClusterSpec } from "../../../../api/jetcluster/jet-cluster.ts";
import type { NetworkVerdict } from "../network/policy-evidence.ts";
import { isTlsByDefault } from "./default-tls.ts";
import type { TlsFacts } from "./tls-facts.ts";
import type { TlsRecord } from "./tls-record.ts";

export type NetworkOutcome = TlsRecord["networkTest"];

export interface NetworkFinding {
  /** Undefined while no member can be tested. */
  readonly verdict: NetworkVerdict | undefined;
  /** Whether a NetworkPolicy of the user admits someone to the members. It is looked up only after `Closed`. */
  readonly hasClientPolicy?: boolean | undefined;
}

function expectsClients({ network }: JetClusterSpec, outcome: NetworkOutcome): boolean {
  return network.clients.length > 0 || outcome?.hasClientPolicy === true;
}

export function admitsPlainByDefault(spec: JetClusterSpec, outcome: NetworkOutcome): boolean {
  return spec.network.policy === "None" || (expectsClients(spec, outcome) && outcome?.result === "Passed");
}

/** Whether the default has nothing left to wait for before it decides. */
export function isDefaultDecided(spec: JetClusterSpec, outcome: NetworkOutcome): boolean {
  return isTlsByDefault(spec) && (spec.network.policy === "None" || outcome !== undefined);
}

/** Returns the state of the network test, if that keeps expected clients from connecting in plain text. */
export function whyClientsAreRefused(
  spec: JetClusterSpec,
  tls: TlsFacts | undefined,
): "Open" | "Testing" | "Untested" | undefined {
  const { stage, networkTest } = tls?.record ?? {};
  if (!isTlsByDefault(spec) || stage !== "Required" || !expectsClients(spec, networkTest)) return undefined;
  if (isDefaultDecided(spec, networkTest)) return networkTest?.result === "Open" ? "Open" : undefined;
  return tls?.network === "Untested" ? "Untested" : "Testing";
}

/**
 * The outcome is stored, because a verdict ends with the tested pod and with the operator's process. It is valid for one
 * JetCluster only, because a backup tool can carry the record to another network.
 */
export function nextNetworkOutcome(
  { metadata: { uid }, spec }: JetCluster,
  record: TlsRecord | undefined,
  { verdict, hasClientPolicy }: NetworkFinding,
): NetworkOutcome {
  if (!isTlsByDefault(spec) || spec.network.policy === "None") return undefined;
  const before = record?.networkTest?.uid === uid ? record.networkTest : undefined;
  switch (verdict) {
    case "Closed":
      return { uid, result: "Passed", ...((hasClientPolicy ?? before?.hasClientPolicy) && { hasClientPolicy: true }) };
    case "Inconclusive":
      // A new policy of the user can make an open network inconclusive.
      return before ?? { uid, result: "Passed" };
    case "Open":
      // This cuts off clients that work. Only the user may choose plain text on a network that lets everyone in.
      return { ...before, uid, result: "Open" };
    case "Testing":
    case "Untested":
    case undefined:
      return before;
  }
}

/**
 * Decides what an answer from a port that a NetworkPolicy closes says about the network plugin. The operator and
 * `kubectl jet check` connect from different pods, and judge the result with these functions.
 */

import type { V1LabelSelector, V1NetworkPolicyPeer, V1NetworkPolicyPort, V1Pod } from "@kubernetes/client-node";
import { port } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import type { DesiredContext } from "../../desired/desired-state-inputs.ts";
import { ambientMeshPort, namespaceNameLabel } from "../../desired/network-policy.ts";

/**
 * What the operator knows about the enforcement of a cluster's NetworkPolicy.
 * - `Testing`: a result will follow.
 * - `Open`: a closed port keeps answering, and no policy explains that.
 * - `Closed`: the closed port does not answer, although the same pod answers on an open one.
 * - `Inconclusive`: the port answers, but another policy or a mesh may explain that.
 * - `Untested`: there is nothing to test, or the test has failed.
 */
export type NetworkVerdict = "Testing" | "Open" | "Closed" | "Inconclusive" | "Untested";

type Labels = Readonly<Record<string, string>>;

interface IngressRule {
  readonly ports?: readonly V1NetworkPolicyPort[];
  readonly from?: readonly V1NetworkPolicyPeer[];
}

/** A NetworkPolicy as the API server returns it. */
export interface LivePolicy {
  readonly metadata?: { readonly name?: string };
  readonly spec?: { readonly podSelector?: V1LabelSelector; readonly ingress?: readonly IngressRule[] };
}

export function selects(
  { matchLabels = {}, matchExpressions = [] }: V1LabelSelector = {},
  labels: Labels = {},
): boolean {
  return (
    Object.entries(matchLabels).every(([key, value]) => labels[key] === value) &&
    matchExpressions.every(({ key, operator, values = [] }) => {
      const matches = operator.endsWith("In")
        ? values.some((value) => value === labels[key])
        : Object.hasOwn(labels, key);
      return matches !== operator.includes("Not");
    })
  );
}

/** Returns the policies that admit any traffic to one of the pods. */
export function admittingPolicies(policies: readonly LivePolicy[], pods: readonly V1Pod[]): LivePolicy[] {
  return policies.filter(
    ({ spec }) => spec?.ingress?.length && pods.some(({ metadata }) => selects(spec.podSelector, metadata?.labels)),
  );
}

/** Whether one of the policies admits someone to the pod for more than its metrics. */
export function mayAdmitClients(policies: readonly LivePolicy[], metrics: ProbeTarget): boolean {
  return admittingPolicies(policies, [metrics.pod])
    .flatMap(({ spec }) => spec?.ingress ?? [])
    .some(({ ports }) => !ports?.length || ports.some((each) => each.port !== metrics.port && each.port !== "metrics"));
}

export function isInAmbientMesh({ metadata }: V1Pod): boolean {
  return metadata?.annotations?.["ambient.istio.io/redirection"] === "enabled";
}

export interface ProbeTarget {
  readonly pod: V1Pod;
  readonly port: number;
}

/**
 * Whether a plugin that enforces these policies might still let the operator reach the port. A mesh can carry the
 * connection through any other port, so only the ports that are known not to lead there are disregarded.
 */
export function mayAdmitOperator(
  policies: readonly LivePolicy[],
  target: ProbeTarget,
  operator: DesiredContext["operator"],
): boolean {
  if (isInAmbientMesh(target.pod)) return true;
  const unrelated: unknown[] = [port.member, port.ping, port.archiveHealth, ambientMeshPort.port];
  const mayLeadThere = (each: V1NetworkPolicyPort) =>
    each.port === target.port || each.endPort !== undefined || !unrelated.includes(each.port);
  const mayBeOperator = ({ ipBlock, namespaceSelector, podSelector }: V1NetworkPolicyPeer) => {
    if (ipBlock) return true;
    const isInNamespace = namespaceSelector
      ? maySelect(namespaceSelector, { [namespaceNameLabel]: operator.namespace })
      : operator.namespace === target.pod.metadata?.namespace;
    return isInNamespace && maySelect(podSelector, operator.podLabels);
  };
  return admittingPolicies(policies, [target.pod])
    .flatMap(({ spec }) => spec?.ingress ?? [])
    .filter(({ ports }) => !ports?.length || ports.some(mayLeadThere))
    .some(({ from }) => !from?.length || from.some(mayBeOperator));
}

/** The operator knows only some labels of its pod and namespace. A requirement on any other label may be met. */
function maySelect({ matchLabels = {}, matchExpressions = [] }: V1LabelSelector = {}, known: Labels = {}): boolean {
  const decidable = {
    matchLabels: Object.fromEntries(Object.entries(matchLabels).filter(([key]) => Object.hasOwn(known, key))),
    matchExpressions: matchExpressions.filter(({ key }) => Object.hasOwn(known, key)),
  };
  return selects(decidable, known);
}

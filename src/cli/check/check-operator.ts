import type { V1Pod } from "@kubernetes/client-node";
import { findOperators, operatorOf } from "../../kube/leader/find-operators.ts";
import { resources } from "../../kube/resource-types.ts";
import type { Session } from "../api-server-session.ts";
import type { Finding } from "./checklist.ts";

/** The operator often belongs to another team, and the members run without it, so only an outage fails the check. */
export async function checkOperator(session: Session, now: number): Promise<Finding> {
  const operator = operatorOf(await findOperators(session, now), session.namespace);
  if (!operator) return { result: "Skipped", message: "You cannot see the Deployment of this namespace's operator." };
  if (operator.outage) return { result: "Failed", message: `The status is outdated: ${operator.outage.observed}.` };
  const { metadata, spec } = operator.deployment;
  if ((spec?.replicas ?? 1) < 2)
    return {
      result: "Skipped",
      message: "No second operator stands by for a node failure. Set the chart value replicas to 2.",
    };
  const labelSelector = Object.entries(spec?.selector.matchLabels ?? {})
    .map((pair) => pair.join("="))
    .join(",");
  const { items } = await session.client.list<V1Pod>(resources.pods, { namespace: metadata?.namespace, labelSelector });
  const ready = items.filter((pod) =>
    pod.status?.conditions?.some(({ type, status }) => type === "Ready" && status === "True"),
  );
  return new Set(ready.map((pod) => pod.spec?.nodeName)).size > 1
    ? { result: "Passed", message: "A second operator stands by on another node." }
    : {
        result: "Skipped",
        message: "The operator has no ready pod on a second node. Check its pods, or set the chart value affinity.",
      };
}

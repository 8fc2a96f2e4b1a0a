import { editCommand } from "../../messages/kubectl-commands.ts";
import { runningFamily } from "../../model/pods/ip-families.ts";
import type { Gate } from "./gates.ts";

/** Prevents stopping the members for an IP family with which they could not start again. */
export const ipFamilyAvailable: Gate = (observation) => {
  const { cluster, pods, serviceFamilies } = observation;
  const wanted = cluster.spec.network.ipFamily ?? "IPv4";
  const running = runningFamily(observation);
  if (running === undefined || running === wanted) return undefined;
  const lacking = [
    ...(serviceFamilies?.includes(wanted) === false ? [`Service ${cluster.metadata.name}`] : []),
    ...pods.filter(({ ipFamilies }) => ipFamilies?.includes(wanted) === false).map(({ name }) => `pod ${name}`),
  ];
  if (lacking.length === 0) return undefined;
  return {
    check: "IPFamilyUnavailable",
    observed: `the spec asks for ${wanted}, and Kubernetes gives no ${wanted} address to ${lacking.join(", ")}`,
    needed: `a Kubernetes cluster with ${wanted} for pods and Services`,
    remedy: `take the edit of spec.network.ipFamily back, so that members keep ${running}; if Kubernetes has got ${wanted} since these were created, set spec.suspend to true and back`,
    command: editCommand("jetcluster", cluster.metadata),
  };
};

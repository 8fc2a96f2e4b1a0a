import { childNames } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import type { Observation } from "../model/observation.ts";
import { fieldAgainstTls } from "../model/tls/default-tls.ts";
import type { Blocker } from "../plan/step/step.ts";
import { patchCommand } from "./kubectl-commands.ts";

export function describeOpenNetwork({ cluster }: Observation): string {
  const { networkPolicy } = childNames(cluster.metadata.name);
  return `the network does not enforce the NetworkPolicy ${networkPolicy}, so any pod can read the data and run code on the members`;
}

export function policyNotEnforced(observation: Observation): Blocker {
  const command = patchCommand(observation.cluster.metadata, { network: { policy: "None" } });
  return {
    check: "PolicyNotEnforced",
    observed: describeOpenNetwork(observation),
    needed: "an enforced NetworkPolicy, or your consent to run without one",
    remedies: [
      { action: "turn on the network plugin's enforcement of NetworkPolicies" },
      ...(fieldAgainstTls(observation.cluster.spec) ? [] : [{ action: "set spec.tls.mode to Required" }]),
      { action: "run unprotected", command },
    ],
  };
}

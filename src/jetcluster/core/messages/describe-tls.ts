import type { Remedy } from "../../../api/common/obstacle.ts";
import type { JetCluster } from "../../../api/jetcluster/jet-cluster.ts";
import type { Blocker } from "../plan/step/step.ts";
import { patchCommand } from "./kubectl-commands.ts";

export function certificatesUnavailable(problem = "the certificates have not been issued yet"): Blocker {
  return {
    check: "CertificatesUnavailable",
    observed: problem,
    needed: "the operator's root key, and the cluster's TLS Secrets and ConfigMap",
    remedies: [
      {
        action:
          "if the operator lacks a permission, set rbac.tls and admissionPolicy.create to true in its Helm values",
      },
      {
        action: "remove the object that has the same name, or correct the quota or policy that rejects the operator's",
      },
    ],
    note: "the operator keeps trying",
  };
}

export function disableTls({ metadata }: JetCluster): Remedy<never> {
  const command = patchCommand(metadata, { tls: { mode: "Disabled" } });
  return { action: "turn TLS off, so that only the NetworkPolicy protects the members", command, role: "LastResort" };
}

/** The ways in for the clients in `spec.network.clients`, on a network that ignores policies. */
export function admitListedClients({ metadata }: JetCluster): Remedy<never>[] {
  const patch = (tls: object) => patchCommand(metadata, { tls });
  return [
    {
      action: "name each client and give it its Secret",
      command: patch({ mode: "Required", clients: [{ name: "app" }] }),
    },
    { action: "turn on the network plugin's enforcement of NetworkPolicies" },
    {
      action: "admit clients without TLS, which lets any pod read the data and run code on the members",
      command: patch({ mode: "AllowPlainClients" }),
      role: "LastResort",
    },
  ];
}

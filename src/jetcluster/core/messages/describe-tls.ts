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

const networkTestResults = {
  Open: {
    finding: "the network ignores NetworkPolicies",
    action: "turn on the network plugin's enforcement of NetworkPolicies",
  },
  Untested: {
    finding: "the network test has failed",
    action: "check that the cluster's NetworkPolicy exists, and that the operator can list NetworkPolicies",
  },
};

/** Says why the default refuses the clients that a NetworkPolicy admits, and how they get in. */
export function clientsNeedCertificates({ metadata }: JetCluster, result: keyof typeof networkTestResults) {
  const { finding, action } = networkTestResults[result];
  const patch = (tls: object) => patchCommand(metadata, { tls });
  const remedies: Remedy<never>[] = [
    {
      action: "name each client and give it its Secret",
      command: patch({ mode: "Required", clients: [{ name: "app" }] }),
    },
    { action },
    {
      action:
        "admit clients without TLS, which on an open network lets any pod read the data and run code on the members",
      command: patch({ mode: "AllowPlainClients" }),
      role: "LastResort",
    },
  ];
  const observed = `${finding}, so clients need a certificate`;
  return { check: "ClientsNeedCertificates", observed, needed: "clients with a certificate", remedies } as const;
}

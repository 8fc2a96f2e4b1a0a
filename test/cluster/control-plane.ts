import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { kubeconfig, pkiPath } from "./certificates.ts";
import { writeIfChanged } from "./files.ts";
import { controlPlaneAddress, hasIpv6, ipv6, perFamily } from "./ip-families.ts";
import { addresses, adminKubeconfig, apiServer, auditLog, binaryDirectory, stateDirectory } from "./paths.ts";

export const binary = (name: string) => join(binaryDirectory, name);

/**
 * Logs the requests of the operator, test users and pods, but not the internal traffic of the control plane and nodes.
 * It also logs pod deletions by nodes, which show when a pod was finally removed, and the bodies of StatefulSet
 * patches.
 */
const auditPolicy = `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
- {level: Metadata, userGroups: ["system:nodes"], verbs: [delete], resources: [{group: "", resources: [pods]}]}
- {level: None, userGroups: ["system:nodes"]}
- {level: None, users: ["system:kube-controller-manager", "system:kube-scheduler", "system:kube-proxy", \
"system:coredns", "system:apiserver", "kubernetes-admin"]}
- {level: None, userGroups: ["system:serviceaccounts:kube-system"]}
- {level: None, nonResourceURLs: ["/healthz*", "/livez*", "/readyz*", "/openapi*", "/version"]}
- {level: Request, verbs: [patch], resources: [{group: apps, resources: [statefulsets]}]}
- {level: Metadata}
`;

/**
 * Every name outside the cluster gets NXDOMAIN. That needs a server block of its own: released builds of CoreDNS run
 * the template plugin before the kubernetes plugin, so within one block it would answer for cluster names too.
 */
const coreDnsConfig = `cluster.local:53 in-addr.arpa:53 {
  errors
  kubernetes cluster.local in-addr.arpa {
    kubeconfig ${join(stateDirectory, "coredns.kubeconfig")}
    pods verified
    ttl 5
  }
}
.:53 {
  template ANY ANY {
    rcode NXDOMAIN
  }
}
`;

/** Writes the control plane's configuration files to the state directory. */
export function writeControlPlaneFiles(): void {
  writeIfChanged(adminKubeconfig, kubeconfig("admin", apiServer));
  for (const name of ["controller-manager", "scheduler", "kube-proxy", "coredns"]) {
    writeIfChanged(join(stateDirectory, `${name}.kubeconfig`), kubeconfig(name, apiServer));
  }
  writeIfChanged(join(stateDirectory, "audit-policy.yaml"), auditPolicy);
  writeIfChanged(join(stateDirectory, "Corefile"), coreDnsConfig);
  mkdirSync(join(stateDirectory, "etcd"), { recursive: true, mode: 0o700 });
}

/** The command lines of the control plane by component name, in start order. */
export const controlPlane: Record<string, () => string[]> = {
  etcd: () => [
    binary("etcd"),
    `--data-dir=${join(stateDirectory, "etcd")}`,
    "--listen-client-urls=http://127.0.0.1:2379",
    "--advertise-client-urls=http://127.0.0.1:2379",
    "--listen-peer-urls=http://127.0.0.1:2380",
    "--log-level=warn",
    "--unsafe-no-fsync",
  ],
  "kube-apiserver": () => [
    binary("kube-apiserver"),
    "--etcd-servers=http://127.0.0.1:2379",
    `--advertise-address=${controlPlaneAddress()}`,
    `--bind-address=${hasIpv6() ? "::" : addresses.master}`,
    "--secure-port=6443",
    `--service-cluster-ip-range=${perFamily({ IPv4: addresses.services, IPv6: ipv6.services })}`,
    "--authorization-mode=Node,RBAC",
    "--enable-admission-plugins=NodeRestriction",
    "--allow-privileged=true",
    `--client-ca-file=${pkiPath("ca.crt")}`,
    `--tls-cert-file=${pkiPath("apiserver.crt")}`,
    `--tls-private-key-file=${pkiPath("apiserver.key")}`,
    `--kubelet-client-certificate=${pkiPath("apiserver-kubelet.crt")}`,
    `--kubelet-client-key=${pkiPath("apiserver-kubelet.key")}`,
    `--kubelet-certificate-authority=${pkiPath("ca.crt")}`,
    "--kubelet-preferred-address-types=InternalIP",
    "--service-account-issuer=https://kubernetes.default.svc.cluster.local",
    `--service-account-key-file=${pkiPath("service-accounts.key")}`,
    `--service-account-signing-key-file=${pkiPath("service-accounts.key")}`,
    `--audit-policy-file=${join(stateDirectory, "audit-policy.yaml")}`,
    `--audit-log-path=${auditLog}`,
    "--audit-log-mode=blocking",
    "--audit-log-maxsize=100",
    "--audit-log-maxbackup=1",
  ],
  "kube-controller-manager": () => [
    binary("kube-controller-manager"),
    `--kubeconfig=${join(stateDirectory, "controller-manager.kubeconfig")}`,
    "--leader-elect=false",
    "--use-service-account-credentials=true",
    `--root-ca-file=${pkiPath("ca.crt")}`,
    `--service-account-private-key-file=${pkiPath("service-accounts.key")}`,
    `--cluster-signing-cert-file=${pkiPath("ca.crt")}`,
    `--cluster-signing-key-file=${pkiPath("ca.key")}`,
    `--flex-volume-plugin-dir=${join(stateDirectory, "flex-volumes")}`,
    "--bind-address=127.0.0.1",
  ],
  "kube-scheduler": () => [
    binary("kube-scheduler"),
    `--kubeconfig=${join(stateDirectory, "scheduler.kubeconfig")}`,
    "--leader-elect=false",
    "--bind-address=127.0.0.1",
  ],
  coredns: () => [binary("coredns"), "-conf", join(stateDirectory, "Corefile")],
};

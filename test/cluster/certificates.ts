import { join } from "node:path";
import { createCertificateAuthority, type Identity, renderKubeconfig } from "./authority.ts";
import { writeIfChanged } from "./files.ts";
import { ipv6 } from "./ip-families.ts";
import { addresses, apiServer, nodePlans, stateDirectory } from "./paths.ts";

const certificateDirectory = join(stateDirectory, "pki");

const identities: readonly Identity[] = [
  {
    name: "apiserver",
    subject: "/CN=kube-apiserver",
    alternatives: [
      `IP:${addresses.master}`,
      `IP:${addresses.apiService}`,
      `IP:${ipv6.apiService}`,
      "IP:127.0.0.1",
      "DNS:localhost",
      "DNS:kubernetes",
      "DNS:kubernetes.default",
      "DNS:kubernetes.default.svc",
      "DNS:kubernetes.default.svc.cluster.local",
    ],
  },
  { name: "apiserver-kubelet", subject: "/O=system:masters/CN=kube-apiserver-kubelet-client" },
  { name: "admin", subject: "/O=system:masters/CN=kubernetes-admin" },
  { name: "controller-manager", subject: "/CN=system:kube-controller-manager" },
  { name: "scheduler", subject: "/CN=system:kube-scheduler" },
  { name: "kube-proxy", subject: "/CN=system:kube-proxy" },
  { name: "coredns", subject: "/CN=system:coredns" },
  ...nodePlans.map((node) => ({
    name: node.name,
    subject: `/O=system:nodes/CN=system:node:${node.name}`,
    alternatives: [`IP:${node.address}`, `IP:${ipv6.node}`, `DNS:${node.name}`],
  })),
];

/** Creates the CA, a certificate for each component, and the key that signs ServiceAccount tokens. */
export async function makeCertificates(): Promise<void> {
  const ca = await createCertificateAuthority(certificateDirectory);
  for (const identity of identities) await ca.issue(identity);
}

/**
 * Writes a kubeconfig for a user who has only the RBAC permissions of that user and the given groups.
 * @returns the path of the file
 * @throws Error for an invalid user or group name
 */
export async function userKubeconfig(user: string, groups: readonly string[] = []): Promise<string> {
  for (const name of [user, ...groups]) {
    if (!/^[a-z0-9][a-z0-9.:-]*$/.test(name)) {
      throw new Error(`user or group "${name}": lower case letters, digits, ".", ":" and "-" are accepted`);
    }
  }
  const name = `user-${[user, ...groups].join("+")}`;
  const ca = await createCertificateAuthority(certificateDirectory);
  await ca.issue({ name, subject: [...groups.map((group) => `/O=${group}`), `/CN=${user}`].join("") });
  const file = pkiPath(`${name}.kubeconfig`);
  writeIfChanged(file, ca.kubeconfig(name, apiServer));
  return file;
}

export const pkiPath = (file: string) => join(certificateDirectory, file);

export const kubeconfig = (identity: string, server: string) => renderKubeconfig(pkiPath, identity, server);

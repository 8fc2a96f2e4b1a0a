/** The configuration files and command lines of a node's components. */

import { join } from "node:path";
import { kubeconfig, pkiPath } from "./certificates.ts";
import { binary } from "./control-plane.ts";
import { writeIfChanged } from "./files.ts";
import { controlPlaneAddress, ipv6, nodeAddresses, perFamily } from "./ip-families.ts";
import { addresses, adminKubeconfig, apiServer, type NodePlan, nodeStateDirectory, stateDirectory } from "./paths.ts";

const pauseImage = "jet.local/pause:1";

/**
 * `restrict_oom_score_adj` is set because runc cannot lower oom_score_adj without CAP_SYS_RESOURCE, which would make
 * every sandbox fail.
 */
const containerdConfig = `version = 2
root = "/var/lib/containerd"
state = "/run/containerd"
disabled_plugins = ["io.containerd.snapshotter.v1.btrfs", "io.containerd.snapshotter.v1.zfs", \
"io.containerd.snapshotter.v1.aufs", "io.containerd.snapshotter.v1.devmapper"]
[grpc]
  address = "/run/containerd/containerd.sock"
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "${pauseImage}"
  restrict_oom_score_adj = true
  disable_apparmor = true
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "/usr/lib/cni"
    conf_dir = "/etc/cni/net.d"
  [plugins."io.containerd.grpc.v1.cri".containerd]
    snapshotter = "overlayfs"
    [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
      runtime_type = "io.containerd.runc.v2"
      [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
        SystemdCgroup = false
`;

/** Pods have routes only to the pods, Services and nodes of this cluster. */
const cniConfig = (node: NodePlan) =>
  `${JSON.stringify(
    {
      cniVersion: "0.4.0",
      name: "jet",
      plugins: [
        {
          type: "bridge",
          bridge: "cni0",
          isGateway: true,
          ipMasq: false,
          hairpinMode: true,
          ipam: {
            type: "host-local",
            ranges: perFamily({ IPv4: node.podRange, IPv6: ipv6.podRange }).map((subnet) => [{ subnet }]),
            routes: perFamily<string[]>({
              IPv4: [addresses.services, addresses.pods, addresses.nodes],
              IPv6: [ipv6.all],
            })
              .flat()
              .map((dst) => ({ dst })),
          },
        },
        { type: "portmap", capabilities: { portMappings: true } },
      ],
    },
    undefined,
    2,
  )}\n`;

/**
 * Caps the restart backoff of containers at 10 seconds. By default it is 0, 10, 20, 40 … up to 300 seconds, which would
 * slow down tests that kill the same member repeatedly.
 */
const crashLoop = `crashLoopBackOff: {maxContainerRestartPeriod: 10s}
featureGates: {KubeletCrashLoopBackOffMax: true}`;

const kubeletConfig = (node: NodePlan) => `apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
address: ${nodeAddresses(node)[0]}
authentication: {anonymous: {enabled: false}, webhook: {enabled: true}, x509: {clientCAFile: "${pkiPath("ca.crt")}"}}
authorization: {mode: Webhook}
cgroupDriver: cgroupfs
cgroupRoot: /${node.id}
failCgroupV1: false
clusterDNS: ["${controlPlaneAddress()}"]
clusterDomain: cluster.local
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
${crashLoop}
evictionHard: {memory.available: 50Mi, nodefs.available: 1%, imagefs.available: 1%, nodefs.inodesFree: 1%}
failSwapOn: false
healthzBindAddress: 127.0.0.1
imageGCHighThresholdPercent: 100
imageGCLowThresholdPercent: 99
maxOpenFiles: 20000
registerWithTaints: []
resolvConf: ${join(nodeStateDirectory(node), "resolv.conf")}
serializeImagePulls: false
tlsCertFile: ${pkiPath(`${node.name}.crt`)}
tlsPrivateKeyFile: ${pkiPath(`${node.name}.key`)}
`;

const proxyConfig = () => `apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
clientConnection: {kubeconfig: "${join(stateDirectory, "kube-proxy.kubeconfig")}"}
clusterCIDR: ${perFamily({ IPv4: addresses.pods, IPv6: ipv6.podRange })}
conntrack: {maxPerCore: 0, min: 0, tcpCloseWaitTimeout: 0s, tcpEstablishedTimeout: 0s}
mode: nftables
healthzBindAddress: 127.0.0.1:10256
metricsBindAddress: 127.0.0.1:10249
`;

export function writeNodeFiles(node: NodePlan): void {
  const state = nodeStateDirectory(node);
  writeIfChanged(join(state, "containerd.toml"), containerdConfig);
  writeIfChanged(join(state, "root/etc/cni/net.d/10-jet.conflist"), cniConfig(node));
  writeIfChanged(join(state, "kubelet.yaml"), kubeletConfig(node));
  // Omit search domains, because the kubelet would append them to those of every pod.
  writeIfChanged(join(state, "resolv.conf"), `nameserver ${controlPlaneAddress()}\n`);
  writeIfChanged(join(state, "kubelet.kubeconfig"), kubeconfig(node.name, apiServer));
  writeIfChanged(join(state, "kube-proxy.yaml"), proxyConfig());
}

const scriptPath = (script: string) => join(import.meta.dirname, script);
const nodeProgram = process.execPath;

/** The command lines of a node's components by name, in start order. */
export const nodeComponents: Record<string, (node: NodePlan) => string[]> = {
  containerd: (node) => [
    "/usr/bin/containerd",
    "--config",
    join(nodeStateDirectory(node), "containerd.toml"),
    "--log-level",
    "warn",
  ],
  kubelet: (node) => [
    binary("kubelet"),
    `--config=${join(nodeStateDirectory(node), "kubelet.yaml")}`,
    `--kubeconfig=${join(nodeStateDirectory(node), "kubelet.kubeconfig")}`,
    `--hostname-override=${node.name}`,
    `--node-ip=${nodeAddresses(node)}`,
    "--root-dir=/var/lib/kubelet",
    `--node-labels=topology.kubernetes.io/zone=${node.zone}`,
  ],
  "kube-proxy": (node) => [
    binary("kube-proxy"),
    `--config=${join(nodeStateDirectory(node), "kube-proxy.yaml")}`,
    `--hostname-override=${node.name}`,
  ],
  "network-policies": () => [
    ...[nodeProgram, scriptPath("network-policy-enforcer.ts")],
    ...["--kubeconfig", adminKubeconfig, "--dns-address", controlPlaneAddress()],
  ],
};

/** The provisioner runs once per cluster, on the first node. */
export const provisioner = (): string[] => [
  ...[nodeProgram, scriptPath("provisioner.ts")],
  ...["--kubeconfig", adminKubeconfig, "--directory", join(stateDirectory, "volumes")],
];

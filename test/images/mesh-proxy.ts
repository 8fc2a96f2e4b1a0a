import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { ensurePackages } from "../cluster/prerequisites.ts";
import type { Recipe } from "./image-cache.ts";
import { contentKey, copyProgram } from "./image-writer.ts";

const programs = { haproxy: "/usr/sbin/haproxy", nftables: "/usr/sbin/nft", busybox: "/bin/busybox" };

/**
 * The server address `*` is the connection's original destination before redirection. The ports, user and source
 * address match Istio's.
 */
const proxyConfig = `global
  maxconn 500
  nbthread 1
defaults
  mode tcp
  retries 0
  timeout connect 5s
  timeout client 1h
  timeout server 1h
listen outbound
  bind :15001
  server original *:5701
listen inbound
  bind :15006
  server original *:5701 source 127.0.0.6
frontend health
  bind :15021
`;

/**
 * Traffic from the node's bridge, whose address ends in .1, is not redirected, because a mesh lets the kubelet's probes
 * bypass its proxy.
 */
const redirection = `table ip mesh {
  chain inbound { type nat hook prerouting priority -100; ip saddr & 0.0.0.255 != 0.0.0.1 tcp dport 5701 redirect to :15006; }
  chain outbound { type nat hook output priority -100; meta skuid != 1337 tcp dport 5701 redirect to :15001; }
}
`;

/**
 * A service mesh sidecar without a control plane or TLS: a TCP proxy, and rules that redirect the engine's port through
 * it.
 */
export async function meshProxyRecipe(): Promise<Recipe> {
  await ensurePackages(() => undefined, programs);
  return {
    reference: "jet.local/mesh-proxy:1",
    key: contentKey([], [import.meta.filename, ...Object.values(programs)]),
    async build(root) {
      for (const program of Object.values(programs)) await copyProgram(program, root, program);
      writeFileSync(join(root, "proxy.cfg"), proxyConfig);
      writeFileSync(join(root, "redirection.nft"), redirection);
      return { config: { User: "1337:1337", Env: ["PATH=/bin:/usr/sbin"] } };
    },
  };
}

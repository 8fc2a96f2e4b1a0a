import { existsSync } from "node:fs";
import { run } from "./run.ts";

/**
 * Loads `br_netfilter` unless the kernel already has it. Services and NetworkPolicies need it for traffic between the
 * pods of one node, and most distributions do not load it by default.
 */
export async function ensureBridgeFiltering(
  machine = { exists: (path: string) => existsSync(path), run: (argv: string[]) => run(argv) },
): Promise<void> {
  if (machine.exists("/proc/sys/net/bridge/bridge-nf-call-iptables")) return;
  await machine.run(["modprobe", "br_netfilter"]).catch((cause: unknown) => {
    const remedy = 'Run "modprobe br_netfilter" as root, on the host if this is a container.';
    throw new Error(`The test cluster needs the kernel module br_netfilter, and could not load it. ${remedy}`, {
      cause,
    });
  });
}

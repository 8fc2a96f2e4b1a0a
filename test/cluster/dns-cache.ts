import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { restartComponent } from "./components.ts";
import { stateDirectory } from "./paths.ts";

/**
 * Makes the cluster's DNS cache its answers for 30 s, as kubeadm's configuration does.
 * @returns a function that switches the cache off again
 */
export async function enableDnsCache(): Promise<() => Promise<void>> {
  const file = join(stateDirectory, "Corefile");
  const plain = readFileSync(file, "utf8");
  const restartWith = (config: string) => {
    writeFileSync(file, config);
    return restartComponent("coredns");
  };
  await restartWith(plain.replace("  errors\n", "  errors\n  cache 30\n").replace("ttl 5", "ttl 30"));
  return () => restartWith(plain);
}

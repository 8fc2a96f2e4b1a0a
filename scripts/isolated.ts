import process from "node:process";

/**
 * Wraps a command line so that it runs in a new network namespace with only a loopback interface. The command cannot
 * reach the outside, and its ports do not conflict with others. This requires util-linux and iproute2, and user
 * namespaces when not running as root.
 */
export function inNetworkNamespace(argv: readonly string[]): string[] {
  const asRoot = process.getuid?.() === 0 ? [] : ["--map-root-user"];
  return ["unshare", ...asRoot, "--net", "--", "sh", "-c", 'ip link set lo up && exec "$@"', "sh", ...argv];
}

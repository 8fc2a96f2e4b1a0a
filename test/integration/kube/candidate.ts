/**
 * A leader election candidate that writes continuously while it is the leader. Usage: `candidate.ts KUBECONFIG
 * IDENTITY`.
 */
import { createKubeClient } from "../../../src/kube/client/client.ts";
import { guardWrites } from "../../../src/kube/client/leader-only-writes.ts";
import { loadKubeConfig } from "../../../src/kube/client/load-kubeconfig.ts";
import { createLeaderElection } from "../../../src/kube/leader/leader-election.ts";
import { resources } from "../../../src/kube/resource-types.ts";

const [kubeconfig = "", identity = ""] = process.argv.slice(2);
const client = createKubeClient({ config: loadKubeConfig(kubeconfig), userAgent: identity });
const election = createLeaderElection(client, {
  namespace: "default",
  name: "test",
  identity,
  // The Lease is long, so that a temporary stall of the test machine does not cost the leader its Lease.
  leaseMillis: 30_000,
  renewDeadlineMillis: 25_000,
  retryMillis: 1_000,
});
const writer = guardWrites(client, () => election.mayWrite());
const stop = new AbortController();

process.on("SIGTERM", () => {
  stop.abort(new Error("SIGTERM"));
  void election.release().then(() => process.exit(0));
});
await election.lead(stop.signal);
console.log("leads");
election.lost.addEventListener("abort", () => {
  // Keep trying to write for a while after losing the Lease, because the test checks that the writes themselves are
  // refused.
  setTimeout(() => process.exit(1), 2_000);
});
for (let round = 0; !stop.signal.aborted; round += 1) {
  const name = `${identity}-${round}`;
  const body = { apiVersion: "v1", kind: "ConfigMap", metadata: { name, labels: { writer: identity } } };
  const ref = { resource: resources.configMaps, namespace: "default", name };
  await writer.create(ref, body, { fieldManager: identity }).catch(() => undefined);
  await new Promise((resolve) => setTimeout(resolve, 20));
}

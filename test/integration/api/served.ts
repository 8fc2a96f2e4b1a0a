import { jetClusterKind } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { until } from "../../cluster/run.ts";

/**
 * Waits until the API server serves JetClusters after their CRD was created. `kubectl wait` cannot be used, because it
 * fails immediately on a CRD that has no conditions yet.
 */
export async function waitForJetClusterApi(kubectl: (args: readonly string[]) => Promise<string>): Promise<void> {
  const list = () => kubectl(["get", "--raw", `/apis/${jetClusterKind.apiVersion}/jetclusters`]);
  await until("JetClusters to be served", list, { timeoutMillis: 60_000 });
}

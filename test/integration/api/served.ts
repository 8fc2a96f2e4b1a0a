import { join } from "node:path";
import { group, type KindNames } from "../../../src/api/common/api-group-and-kind-names.ts";
import { jetClusterKind } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { jetJobKind } from "../../../src/api/jetjob/labels-annotations-and-names.ts";
import { until } from "../../cluster/run.ts";

type Kubectl = (args: readonly string[]) => Promise<string>;

/**
 * Waits until the API server serves a kind after its CRD was created. `kubectl wait` cannot be used, because it fails
 * immediately on a CRD that has no conditions yet.
 */
export async function waitForApi(kubectl: Kubectl, { kind, apiVersion, plural }: KindNames): Promise<void> {
  const list = () => kubectl(["get", "--raw", `/apis/${apiVersion}/${plural}`]);
  await until(`${kind}s to be served`, list, { timeoutMillis: 60_000 });
}

export const waitForJetClusterApi = (kubectl: Kubectl) => waitForApi(kubectl, jetClusterKind);

/** Applies the JetJob CRD from `crds/`, and resolves when JetJobs can be created. */
export async function installJetJobCrd(kubectl: Kubectl): Promise<void> {
  await kubectl(["apply", "-f", join(import.meta.dirname, "../../../crds", `${group}_${jetJobKind.plural}.yaml`)]);
  await waitForApi(kubectl, jetJobKind);
}

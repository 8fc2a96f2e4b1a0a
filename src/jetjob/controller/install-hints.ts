import { group } from "../../api/common/api-group-and-kind-names.ts";
import { jetJobResource } from "../../api/jetjob/labels-annotations-and-names.ts";
import type { Config } from "../../config.ts";
import type { OptionalKind } from "../../runtime/optional-kinds.ts";

const consequence = "JetClusters are still managed, and JetJobs will be without a restart once this is corrected";
const applyCrds = "kubectl apply --server-side --force-conflicts -f charts/jet-operator/crds/";

/** What the log says if the operator was upgraded without the JetJob CRD or without the permissions for JetJobs. */
export function jetJobInstallHints({ pod }: Pick<Config, "pod">): OptionalKind {
  const { plural } = jetJobResource;
  const release = pod.labels["app.kubernetes.io/instance"] ?? "jet-operator";
  const upgradeChart = `helm upgrade ${release} charts/jet-operator --namespace ${pod.namespace} --reset-then-reuse-values`;
  return {
    resource: jetJobResource,
    whenNotInstalled: {
      message: `the CustomResourceDefinition ${plural}.${group} is not installed; ${consequence}`,
      remedy: applyCrds,
    },
    whenForbidden: {
      message:
        `the operator lacks the permissions for JetJobs in the API group ${group}: ` +
        `get, list, watch and patch on ${plural}, get and patch on ${plural}/status, ` +
        `and update on ${plural}/finalizers; ${consequence}`,
      // The API server checks permissions first, so the CRD may be missing too.
      remedy:
        `run "${applyCrds}" and "${upgradeChart}"; without Helm, apply manifests/install.yaml; ` +
        "with rbac.create=false, add the permissions to your own role",
    },
  };
}

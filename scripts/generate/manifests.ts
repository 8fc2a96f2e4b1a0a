import { join } from "node:path";
import { chart, helm } from "../../test/cluster/helm.ts";
import type { Output } from "./output.ts";

/** The namespace that the plain manifests install into. It enforces the Pod Security level `restricted`. */
export const namespace = "jet-operator";

const inputs = ["charts/jet-operator", "scripts/generate/manifests.ts"];

/** The manifests for installing without Helm. Helm renders them from the chart with the values in its `ci/` folder. */
export const manifestOutputs: readonly Output[] = [
  { file: "manifests/install.yaml", content: () => renderChart("cluster-wide"), inputs },
  { file: "manifests/install-namespaced.yaml", content: () => renderChart("namespaced"), inputs },
];

async function renderChart(values: string): Promise<string> {
  const yaml = await helm([
    "template",
    "jet-operator",
    chart,
    `--namespace=${namespace}`,
    "--include-crds",
    "--kube-version=1.30.0",
    `--values=${join(chart, "ci", `${values}-values.yaml`)}`,
  ]);
  return `${header(values)}${namespaceObject}${yaml}`;
}

const header = (
  values: string,
) => `# Rendered by \`npm run generate\` from charts/jet-operator with ci/${values}-values.yaml.
# Replace registry.example.com/jet-operator by the repository that you pushed the operator's image to.
`;

export const namespaceObject = `---
apiVersion: v1
kind: Namespace
metadata:
  name: ${namespace}
  annotations:
    # JetClusters and their archives may be in it.
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
  labels:
    pod-security.kubernetes.io/enforce: restricted
`;

import { join } from "node:path";
import { clusterHost } from "../../../cluster/cluster.ts";
import { chart, helm } from "../../../cluster/helm.ts";
import { cachedCheckout } from "../../../images/commit-checkout.ts";
import { cachedImage } from "../../../images/image-cache.ts";
import { releasedOperatorRecipe } from "../../../images/released-operator.ts";
import { operatorImage } from "./operator-release.ts";

/** A Helm release of the operator that watches one namespace. */
export interface Installation {
  readonly name: string;
  readonly namespace: string;
  readonly watches: string;
}

export function helmIn({ namespace }: Installation, ...args: readonly string[]): Promise<string> {
  return helm([...args, `--namespace=${namespace}`, "--wait", "--timeout=5m"], clusterHost.kubeconfigPath);
}

async function upgrade(installation: Installation, path: string, image: readonly string[]): Promise<void> {
  const { name, watches } = installation;
  const scope = [`--set=scope.namespaces={${watches}}`, "--set=rbac.aggregate=false"];
  await helmIn(
    installation,
    "upgrade",
    name,
    path,
    `--set=fullnameOverride=${name}`,
    "--set=replicas=1",
    ...image,
    ...scope,
  );
}

export async function switchToCurrent(installation: Installation): Promise<void> {
  await upgrade(installation, chart, await operatorImage("operator"));
}

/** Applies the CRDs of an earlier commit, whose defaults the API server then stores in new objects. `applyDefinitions` undoes it. */
export async function applyReleasedCrds(commit: string): Promise<void> {
  const crds = join(await cachedCheckout(commit), "charts/jet-operator/crds");
  await clusterHost.kubectl(["apply", "--server-side", "--force-conflicts", "-f", crds]);
}

/** Runs `helm upgrade` to the chart and the image of an earlier commit. */
export async function switchToRelease(installation: Installation, commit: string): Promise<void> {
  const directory = await cachedCheckout(commit);
  const { reference, tar } = await cachedImage(releasedOperatorRecipe(commit), console.log);
  await clusterHost.importImage(tar);
  const [repository, tag] = reference.split(":");
  const image = [`--set=image.repository=${repository}`, `--set-string=image.tag=${tag}`];
  await upgrade(installation, join(directory, "charts/jet-operator"), image);
}

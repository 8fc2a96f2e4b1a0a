import type { KindNames } from "../api/common/api-group-and-kind-names.ts";
import { jetClusterResource } from "../api/jetcluster/group-version-resource.ts";
import type { JetCluster } from "../api/jetcluster/jet-cluster.ts";
import { jetClusterKind } from "../api/jetcluster/labels-annotations-and-names.ts";
import type { JetJob } from "../api/jetjob/jet-job.ts";
import { jetJobKind } from "../api/jetjob/labels-annotations-and-names.ts";
import { ApiError, NotFoundError } from "../kube/errors.ts";
import type { Session } from "./api-server-session.ts";
import { parseClusterName } from "./arguments.ts";
import { Refused } from "./errors.ts";

const resource = jetClusterResource;

/** Returns `namespace/name`. Kubernetes validates both parts, so the result is safe to print. */
export const namespacedName = ({ metadata }: JetCluster | JetJob) => `${metadata.namespace}/${metadata.name}`;

export const isJetJob = (object: JetCluster | JetJob): object is JetJob => "cluster" in object.spec;

/** Names an object at the start of a line. A JetJob is marked, because it may have the same name as a cluster. */
export const objectTitle = (object: JetCluster | JetJob) =>
  `${isJetJob(object) ? `${jetJobKind.kind} ` : ""}${namespacedName(object)}`;

/**
 * @param word the name as the user typed it
 * @throws UsageError if the name is invalid, Refused if the JetCluster does not exist, or an error of the API server
 */
export async function readCluster({ client, namespace }: Session, word: string): Promise<JetCluster> {
  const name = parseClusterName(word);
  try {
    return await client.get<JetCluster>({ resource, namespace, name });
  } catch (error) {
    if (!(error instanceof NotFoundError)) throw error;
    const others = formatAvailableNames(jetClusterKind, (await client.list<JetCluster>(resource, { namespace })).items);
    throw new Refused(`JetCluster "${name}" not found in namespace ${namespace}${others}`);
  }
}

export function formatAvailableNames({ kind }: KindNames, items: readonly (JetCluster | JetJob)[]): string {
  const names = items.slice(0, 20).map(({ metadata }) => metadata.name);
  return `; available ${kind}s: ${names.join(", ") || "none"}${items.length > names.length ? ", …" : ""}`;
}

/**
 * Returns the named JetCluster. Without a name, returns all JetClusters of the namespace or of all namespaces.
 * @throws the same errors as `readCluster`
 */
export async function selectClusters(
  session: Session,
  { positionals: [word], allNamespaces }: { readonly positionals: readonly string[]; readonly allNamespaces: boolean },
): Promise<JetCluster[]> {
  if (word !== undefined) return [await readCluster(session, word)];
  const where = allNamespaces ? {} : { namespace: session.namespace };
  return (await session.client.list<JetCluster>(resource, where)).items;
}

/**
 * Returns the message for a failed API request, or undefined if the error is not an API error and so indicates a bug in
 * this program.
 */
export function apiErrorMessage(error: unknown): string | undefined {
  if (!(error instanceof ApiError)) return undefined;
  // A 404 response without a Status object means that the API server does not serve this path.
  if (error.status === 404 && error.reason === "") return missingResourceMessage(error.request);
  return `the API server rejected the request: ${error.serverMessage === "" ? error.message : error.serverMessage}`;
}

/** @param request the method and path of a request for a resource that the API server does not serve */
function missingResourceMessage(request: string): string {
  const [, version = "", kind = ""] = /\/apis\/([^/]+\/[^/]+)\/(?:namespaces\/[^/]+\/)?([a-z]+)/.exec(request) ?? [];
  if (kind === jetJobKind.plural)
    return "this Kubernetes cluster has no JetJobs: their CustomResourceDefinition is not installed";
  return kind === "" || kind === resource.plural
    ? "this Kubernetes cluster has no JetClusters: the operator's CustomResourceDefinition is not installed"
    : `this Kubernetes cluster has no ${kind} of ${version}, which the operator needs for each JetCluster`;
}

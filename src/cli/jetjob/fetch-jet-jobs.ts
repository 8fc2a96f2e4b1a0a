/** Reads JetJobs. Their CRD may be missing or the user may not read them, which must not affect any other output. */

import { refersToKind } from "../../api/common/api-group-and-kind-names.ts";
import { jetClusterResource } from "../../api/jetcluster/group-version-resource.ts";
import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import { jetClusterKind } from "../../api/jetcluster/labels-annotations-and-names.ts";
import type { JetJob } from "../../api/jetjob/jet-job.ts";
import { jetJobKind, jetJobResource } from "../../api/jetjob/labels-annotations-and-names.ts";
import { ForbiddenError, NotFoundError } from "../../kube/errors.ts";
import type { Session } from "../api-server-session.ts";
import { checkName, splitTypeAndName } from "../arguments.ts";
import { Refused, UsageError } from "../errors.ts";
import { formatAvailableNames, readCluster, selectClusters } from "../fetch-clusters.ts";
import { getIfExists } from "../plan/dry-run-kubectl-apply.ts";

/** Replaces the result of a request with undefined if the object or its CRD does not exist, or access is denied. */
async function ifAvailable<T>(request: Promise<T>): Promise<T | undefined> {
  try {
    return await request;
  } catch (error) {
    if (error instanceof NotFoundError || error instanceof ForbiddenError) return undefined;
    throw error;
  }
}

/** @throws Refused if the JetJob does not exist, or an error of the API server */
export async function readJetJob({ client, namespace }: Session, name: string): Promise<JetJob> {
  const job = await getIfExists(client.get<JetJob>({ resource: jetJobResource, namespace, name }));
  if (job) return job;
  const others = await ifAvailable(client.list<JetJob>(jetJobResource, { namespace }));
  const available = others ? formatAvailableNames(jetJobKind, others.items) : "";
  throw new Refused(`JetJob "${name}" not found in namespace ${namespace}${available}`);
}

/** @throws UsageError unless the argument is `NAME` or `jetjob/NAME` */
export function parseJetJobName(word: string): string {
  const { type, name } = splitTypeAndName(word);
  if (type !== undefined && !refersToKind(type, jetJobKind))
    throw new UsageError(`"${word}" is not a JetJob: use NAME or jetjob/NAME`);
  checkName(jetJobKind, name);
  return name;
}

/** @returns undefined if the job's cluster does not exist */
export function readClusterOf({ client }: Session, { metadata, spec }: JetJob): Promise<JetCluster | undefined> {
  const ref = { resource: jetClusterResource, namespace: metadata.namespace, name: spec.cluster };
  return getIfExists(client.get<JetCluster>(ref));
}

export async function listJetJobsOf({ client }: Session, { metadata }: JetCluster): Promise<JetJob[]> {
  const list = await ifAvailable(client.list<JetJob>(jetJobResource, { namespace: metadata.namespace }));
  return list?.items.filter(({ spec }) => spec.cluster === metadata.name) ?? [];
}

export type NamedObject =
  { readonly cluster: JetCluster; readonly job?: undefined } | { readonly job: JetJob; readonly cluster?: undefined };

/**
 * Reads the object that `NAME` or `TYPE/NAME` refers to. A name without a type means a JetJob only if no JetCluster has
 * that name.
 * @throws UsageError if the name or the type is invalid, Refused if there is no such object, or an error of the API
 * server
 */
export async function readClusterOrJetJob(session: Session, word: string): Promise<NamedObject> {
  const { type, name } = splitTypeAndName(word);
  if (type !== undefined && refersToKind(type, jetJobKind)) {
    checkName(jetJobKind, name);
    return { job: await readJetJob(session, name) };
  }
  if (type !== undefined && !refersToKind(type, jetClusterKind)) {
    throw new UsageError(
      `"${word}" is not a JetCluster or a JetJob: use NAME, jetcluster/NAME or jetjob/NAME, and -n to select a namespace`,
    );
  }
  try {
    return { cluster: await readCluster(session, word) };
  } catch (error) {
    if (type !== undefined || !(error instanceof Refused || error instanceof ForbiddenError)) throw error;
    const ref = { resource: jetJobResource, namespace: session.namespace, name };
    const job = await ifAvailable(session.client.get<JetJob>(ref));
    if (!job) throw error;
    return { job };
  }
}

export interface Selection {
  readonly clusters: readonly JetCluster[];
  readonly jobs: readonly JetJob[];
}

/**
 * Returns the named JetJob, or the named JetCluster with its JetJobs. Without a name, returns all objects of both kinds
 * in the namespace or in all namespaces.
 * @throws the same errors as `readClusterOrJetJob`
 */
export async function selectClustersAndJetJobs(
  session: Session,
  call: { readonly positionals: readonly string[]; readonly allNamespaces: boolean },
): Promise<Selection> {
  const [word] = call.positionals;
  const where = call.allNamespaces ? {} : { namespace: session.namespace };
  const listJobs = async () => (await ifAvailable(session.client.list<JetJob>(jetJobResource, where)))?.items ?? [];
  if (word === undefined) return { clusters: await selectClusters(session, call), jobs: await listJobs() };
  const { cluster, job } = await readClusterOrJetJob(session, word);
  if (job) return { clusters: [], jobs: [job] };
  return { clusters: [cluster], jobs: await listJetJobsOf(session, cluster) };
}

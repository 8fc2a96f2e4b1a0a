/**
 * Finds out with dry runs whether the operator can give a new cluster the TLS that its spec does not ask for. If Kubernetes
 * refuses that, the cluster starts without TLS instead of waiting for good.
 */

import { jetClusterResource } from "../../../api/jetcluster/group-version-resource.ts";
import type { JetCluster } from "../../../api/jetcluster/jet-cluster.ts";
import { childNames, fieldManager, label } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import type { KubeClient } from "../../../kube/client/client.ts";
import { ApiError, isWriteRejection, NotFoundError } from "../../../kube/errors.ts";
import { apiVersionOf, resources } from "../../../kube/resource-types.ts";
import { getUncached } from "../../../runtime/ensure-child.ts";
import { rejectedFields } from "../../../runtime/omit-rejected-fields.ts";
import { WriteRejectedError } from "../../../runtime/rejected-write-backoff.ts";
import { emptyTlsSecret } from "../../core/desired/tls/tls-secret.ts";
import { helperSecret, memberSecret } from "../../core/model/tls/certificate-holders.ts";
import { tlsTiming } from "../timing.ts";
import type { RootKeySource } from "./root-key.ts";

export interface DefaultTlsState {
  /** An edit of the spec repeats the trial. */
  tlsTrial?: { readonly of: string; readonly refusal: string | undefined };
}

/** Returns why the cluster cannot have TLS. A failure that may pass is no refusal, because the choice is for life. */
export type DefaultTlsTrial = (cluster: JetCluster, signal: AbortSignal) => Promise<string | undefined>;

const revision = ({ metadata }: JetCluster) => `${metadata.uid} ${metadata.generation}`;

export function tlsRefusal({ tlsTrial }: DefaultTlsState, cluster: JetCluster): string | undefined {
  return tlsTrial?.of === revision(cluster) ? tlsTrial.refusal : undefined;
}

export async function tryOnce(
  trial: DefaultTlsTrial,
  state: DefaultTlsState,
  cluster: JetCluster,
  signal: AbortSignal,
) {
  if (state.tlsTrial?.of === revision(cluster)) return;
  state.tlsTrial = { of: revision(cluster), refusal: await trial(cluster, signal) };
}

export function createDefaultTlsTrial(client: KubeClient, rootKey: RootKeySource): DefaultTlsTrial {
  return async (cluster, outer) => {
    const signal = AbortSignal.any([outer, AbortSignal.timeout(tlsTiming.secretsMillis)]);
    const request = { client, cluster, signal };
    const results = await Promise.allSettled([
      rootKey(),
      tryStatus(request),
      tryConfigMapName(request),
      ...[memberSecret(cluster), helperSecret(cluster)].map((name) => trySecret(request, name)),
    ]);
    outer.throwIfAborted();
    return results.flatMap((each) => (each.status === "rejected" && describeRefusal(each.reason)) || [])[0];
  };
}

/**
 * A webhook that does not respond gives the status 500, and a quota refuses everything until it has been counted.
 * @foreign Kubernetes
 */
function describeRefusal(error: unknown): string | undefined {
  if (error instanceof WriteRejectedError) return error.message;
  if (!isWriteRejection(error) || error.status === 500) return undefined;
  return error.serverMessage.includes("status unknown for quota") ? undefined : error.serverMessage;
}

interface Request {
  readonly client: KubeClient;
  readonly cluster: JetCluster;
  readonly signal: AbortSignal;
}

/** Helm does not upgrade CRDs. With an earlier one, JetJobs would get no certificate, and the user could not turn TLS off. */
async function tryStatus({ client, cluster, signal }: Request): Promise<void> {
  const { namespace, name } = cluster.metadata;
  const resource = jetClusterResource;
  const status = { tls: { stage: "Required" } };
  const body = { apiVersion: apiVersionOf(resource), kind: resource.kind, metadata: { name, namespace }, status };
  const options = { fieldManager, force: true, subresource: "status", dryRun: "All" } as const;
  await client.apply({ resource, namespace, name }, body, options, { signal }).catch((error: unknown) => {
    if (error instanceof ApiError && rejectedFields(error.serverMessage).includes("tls"))
      throw new WriteRejectedError("the CustomResourceDefinition of JetCluster is older than the operator");
  });
}

async function tryConfigMapName({ client, cluster: { metadata }, signal }: Request): Promise<void> {
  const name = childNames(metadata.name).tlsConfig;
  const ref = { resource: resources.configMaps, namespace: metadata.namespace, name };
  const found = await getUncached(client, ref, signal);
  if (found && found.metadata.labels?.[label.cluster] !== metadata.name)
    throw new WriteRejectedError(`the ConfigMap ${name} belongs to something else`);
}

/** The Secret of an earlier JetCluster may still exist, and a full quota would refuse only its creation. */
async function trySecret({ client, cluster, signal }: Request, name: string): Promise<void> {
  const ref = { resource: resources.secrets, namespace: cluster.metadata.namespace, name };
  const secret = emptyTlsSecret(cluster, name);
  const options = { fieldManager, dryRun: "All" } as const;
  await client.replace(ref, secret, options, { signal }).catch((error: unknown) => {
    if (!(error instanceof NotFoundError)) throw error;
    return client.create(ref, secret, options, { signal });
  });
}

import { jetClusterResource } from "../api/jetcluster/group-version-resource.ts";
import type { JetCluster } from "../api/jetcluster/jet-cluster.ts";
import { annotation } from "../api/jetcluster/labels-annotations-and-names.ts";
import { annotationPath } from "../kube/client/annotation-json-pointer.ts";
import type { JsonPatchOperation } from "../kube/client/client.ts";
import { ConflictError, InvalidError, isWriteRejection } from "../kube/errors.ts";
import type { Session } from "./api-server-session.ts";
import { Refused } from "./errors.ts";
import { readCluster } from "./fetch-clusters.ts";

const maxAttempts = 5;

/**
 * Patches the current version of a JetCluster. If the object changes between the read and the write, that change is
 * kept and the patch is computed again.
 * @param change computes the patch from the latest version. It returns no operations if no change is needed, and may
 * throw Refused.
 * @returns the JetCluster, and whether it was changed
 */
export async function editCluster(
  session: Session,
  word: string,
  change: (cluster: JetCluster) => readonly JsonPatchOperation[],
): Promise<{ readonly cluster: JetCluster; readonly changed: boolean }> {
  for (let attempt = 1; ; attempt += 1) {
    const cluster = await readCluster(session, word);
    const { namespace, name, uid, resourceVersion, deletionTimestamp } = cluster.metadata;
    if (deletionTimestamp !== undefined) throw new Refused(`${namespace}/${name} is being deleted`);
    const operations = change(cluster);
    if (operations.length === 0) return { cluster, changed: false };
    const preconditions: JsonPatchOperation[] = [
      { op: "test", path: "/metadata/uid", value: uid },
      { op: "test", path: "/metadata/resourceVersion", value: resourceVersion },
    ];
    const ref = { resource: jetClusterResource, namespace, name };
    try {
      const changed = await session.client.jsonPatch<JetCluster>(ref, [...preconditions, ...operations], {
        fieldManager,
      });
      return { cluster: changed, changed: true };
    } catch (error) {
      if (!isStaleWrite(error)) throw error;
      if (attempt === maxAttempts) throw new Refused(`${namespace}/${name} keeps being modified; try again`);
    }
  }
}

const fieldManager = "kubectl-jet";

/**
 * Returns true if the object changed since it was read. A failed `test` operation does not mean that the API server
 * rejected the change itself.
 */
function isStaleWrite(error: unknown): boolean {
  return error instanceof ConflictError || (error instanceof InvalidError && !isWriteRejection(error));
}

export function annotationPatch({ metadata }: JetCluster, name: string, value: string): JsonPatchOperation[] {
  const createAnnotations: JsonPatchOperation[] = metadata.annotations
    ? []
    : [{ op: "add", path: "/metadata/annotations", value: {} }];
  return [...createAnnotations, { op: "add", path: annotationPath(name), value }];
}

/** Returns a note if the JetCluster is paused, because the operator will then not act on the edit. */
export function pausedNotice(session: Session, { metadata }: JetCluster): string[] {
  const { [annotation.paused]: paused } = metadata.annotations ?? {};
  if (paused === undefined || paused === "false") return [];
  const command = `kubectl annotate -n ${metadata.namespace} jetcluster ${metadata.name} ${annotation.paused}-`;
  return [`The operator does not act on the cluster while it is paused. To resume: ${session.kubectl(command)}`];
}

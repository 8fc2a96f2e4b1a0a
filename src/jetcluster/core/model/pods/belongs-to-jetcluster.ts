import type { JetCluster } from "../../../../api/jetcluster/jet-cluster.ts";
import { label, managedBy } from "../../../../api/jetcluster/labels-annotations-and-names.ts";

interface Child {
  readonly metadata?: {
    readonly ownerReferences?: readonly { readonly uid: string; readonly controller?: boolean }[];
    readonly labels?: Readonly<Record<string, string>>;
  };
}

/**
 * Returns whether an object belongs to the JetCluster. The controller's UID decides, because an earlier JetCluster may
 * have had the same name. If the object has no controller, for example after a backup tool restored it, the operator's
 * labels decide. Labels do not count while the JetCluster is being deleted, because the garbage collector may be
 * removing owner references in order to orphan the children.
 */
export function belongsTo({ uid, name, deletionTimestamp }: JetCluster["metadata"], { metadata }: Child): boolean {
  const owner = metadata?.ownerReferences?.find(({ controller }) => controller === true);
  if (owner) return owner.uid === uid;
  const { labels = {} } = metadata ?? {};
  return deletionTimestamp === undefined && labels[label.managedBy] === managedBy && labels[label.cluster] === name;
}

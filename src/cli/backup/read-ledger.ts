/** Reads what the operator has recorded about copies and restores. */

import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import { annotation, childNames } from "../../api/jetcluster/labels-annotations-and-names.ts";
import type { Ledger } from "../../jetcluster/core/ledger/ledger.ts";
import { readLedger } from "../../jetcluster/core/ledger/ledger-annotation.ts";
import { affectsCopy, type MapRestore } from "../../jetcluster/core/ledger/map-restore-record.ts";
import { type KubeObject, resources } from "../../kube/resource-types.ts";
import type { Session } from "../api-server-session.ts";
import { Refused } from "../errors.ts";
import type { CatalogEntry } from "./backup-catalog-and-ids.ts";
import { ignoreNotFound } from "./helper-kubernetes-job.ts";

export async function readClusterLedger(session: Session, { metadata }: JetCluster): Promise<Ledger | undefined> {
  const { namespace, name } = metadata;
  const ref = { resource: resources.statefulSets, namespace, name: childNames(name).statefulSet };
  const statefulSet = await ignoreNotFound(session.client.get<KubeObject>(ref));
  const reading = readLedger(statefulSet?.metadata.annotations?.[annotation.ledger]);
  if (reading.kind === "tooNew") throw new Refused("the operator is newer than this plugin; upgrade the plugin");
  return reading.kind === "ledger" ? reading.ledger : undefined;
}

/** @returns undefined if the ledger cannot be read. Listing copies and restoring one map need no permission for it. */
export function readMapRestores(session: Session, cluster: JetCluster): Promise<readonly MapRestore[] | undefined> {
  return readClusterLedger(session, cluster).then(
    (ledger) => ledger?.mapRestores ?? [],
    () => undefined,
  );
}

/** Names the copies that were made while a map was half restored. */
export async function describeIncompleteCopies(
  session: Session,
  cluster: JetCluster,
  copies: readonly CatalogEntry[],
): Promise<string[]> {
  return ((await readMapRestores(session, cluster)) ?? []).flatMap((record) => {
    const ids = copies
      .filter(({ content }) => content && affectsCopy(record, content.time))
      .map(({ shortId }) => shortId);
    if (ids.length === 0) return [];
    return `The map "${record.target}" may be incomplete in ${ids.join(", ")}, because its restore from ${record.source.id} had not finished.`;
  });
}

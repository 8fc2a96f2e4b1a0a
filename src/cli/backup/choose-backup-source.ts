/** Decides where a backup command looks: on the volume, in the cluster's own bucket, or in that of another cluster. */

import * as z from "zod";
import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import { backup } from "../../api/jetcluster/spec/backup.ts";
import { backupTarget, storageOf } from "../../api/jetcluster/spec/object-storage.ts";
import type { RestoreSourceKind } from "../../jetcluster/core/model/archive/restore-request-annotation.ts";
import type { Option } from "../command-definition.ts";
import { UsageError } from "../errors.ts";
import { readManifest } from "../plan/read-manifest-file.ts";
import type { Terminal } from "../terminal-output-formatting.ts";
import { parsePlace } from "./backup-catalog-and-ids.ts";

export const bucketOfOption = {
  type: "string",
  value: "FILE",
  description: "read the bucket of the JetCluster in this manifest; - is standard input",
} as const satisfies Option;

export interface BackupSource {
  readonly place: RestoreSourceKind | undefined;
  readonly otherBucket?: z.output<typeof backupTarget>;
}

const withBucket = z.object({ spec: z.object({ backup: z.object({ to: backupTarget }) }) });

/** @throws UsageError */
export async function parseSource(
  options: { readonly from?: string; readonly "bucket-of"?: string },
  terminal: Terminal,
): Promise<BackupSource> {
  const place = parsePlace(options.from);
  const file = options["bucket-of"];
  if (file === undefined) return { place };
  if (place === "volume") throw new UsageError("--bucket-of cannot be combined with --from=volume");
  const { cluster } = await readManifest(file, terminal);
  const { data, error } = withBucket.safeParse(cluster ?? {});
  const storage = storageOf(data?.spec.backup.to);
  if (!cluster || !storage) {
    const detail = error?.issues.map(({ path, message }) => ` (${path.join(".")}: ${message})`)[0] ?? "";
    throw new UsageError(
      `--bucket-of=${file}: expected a JetCluster with spec.backup.to.s3 or spec.backup.to.azure${detail}`,
    );
  }
  const { namespace, name } = cluster.metadata;
  if (storage.prefix === undefined && namespace === undefined)
    throw new UsageError(
      `--bucket-of=${file}: set metadata.namespace or the bucket's prefix, which defaults to NAMESPACE/${name}`,
    );
  const located = { ...storage, prefix: storage.prefix ?? `${namespace}/${name}` };
  return { place: "bucket", otherBucket: "bucket" in located ? { s3: located } : { azure: located } };
}

/** Returns the cluster as the helper pods must see it. They only read the bucket, and the result is never stored. */
export function withSourceBucket(cluster: JetCluster, { otherBucket }: BackupSource): JetCluster {
  const { spec } = cluster;
  return otherBucket
    ? { ...cluster, spec: { ...spec, backup: { ...(spec.backup ?? backup.parse({})), to: otherBucket } } }
    : cluster;
}

/** `spec.restoreFrom` cannot be added to an existing JetCluster. */
export const startFromNamedCopy =
  "delete this JetCluster, which has no data yet; then create it with the bucket and that ID as the name in spec.restoreFrom";

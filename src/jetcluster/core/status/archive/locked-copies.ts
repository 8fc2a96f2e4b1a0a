import { formatCount } from "../../../../lib/format-numbers.ts";
import type { ClusterContext } from "../../model/cluster-context.ts";

/** Describes the retained copies for which the last successful backup found no key. The CronJob keeps that backup's Job. */
export function describeLockedCopies({ archive, cluster }: ClusterContext): string | undefined {
  const [last] = (archive?.backups ?? [])
    .filter(({ phase, result }) => phase === "Succeeded" && result)
    .sort((a, b) => (b.endedAt ?? 0) - (a.endedAt ?? 0));
  const locked = last?.result?.locked;
  const secret = cluster.spec.losslessRestart.archive.encryption?.keySecretRef.name;
  if (!locked || secret === undefined) return undefined;
  const { name, namespace } = cluster.metadata;
  return (
    `At the last backup, the Secret ${secret} lacked the original ${locked.keys.join(", ")}, ` +
    `without which ${formatCount(locked.copies, "earlier backup")} cannot be restored. ` +
    `Put it back, or delete what it has encrypted (kubectl jet backup list ${name} -n ${namespace}). The next backup checks again.`
  );
}

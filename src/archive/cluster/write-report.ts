import { type CopyReport, type ImportReport, stagingMap } from "../../engine/deploy/staging-reports.ts";
import type { ClusterMaps } from "../../engine/maps/client.ts";
import { serializeString } from "../../engine/protocol/hazelcast-serialization.ts";

const reportExpiry = { ttlMillis: 86_400_000, maxIdleMillis: 0 };

/** Leaves the report of a JetJob's helper in the staging map. */
export function writeReport(
  maps: ClusterMaps,
  { reportKey }: { readonly reportKey: string },
  report: CopyReport | ImportReport,
): Promise<void> {
  const entry = { key: serializeString(reportKey), value: serializeString(JSON.stringify(report)) };
  return maps.expiry(stagingMap).put([{ ...entry, expiry: reportExpiry }]);
}

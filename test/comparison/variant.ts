import type { TestedCluster } from "../e2e/support/members/jet-clusters.ts";
import type { LossStatus, VariantName } from "./results.ts";

/** One way to run members with the sample job. Each variant has its own namespace, with one cluster at a time. */
export interface Variant {
  readonly name: VariantName;
  readonly replicas: number;
  /** Creates the members and submits the job. */
  create(cluster: TestedCluster): Promise<void>;
  /** Deletes whatever would replace the members' pods. */
  remove(cluster: TestedCluster): Promise<void>;
  /** Waits until the status is healthy and reports no loss, so that an earlier report excuses nothing. */
  clearStatus?(cluster: TestedCluster): Promise<void>;
  readStatus?(cluster: TestedCluster): Promise<LossStatus>;
}

/** Engine properties that all variants get alike. */
export type SharedProperties = Readonly<Record<string, string>>;

export const namespaceOf = (variant: VariantName) => `jet-compare-${variant}`;
export const clientLabels = { "jet-e2e/client": "yes" };
export const memberResources = { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: "700Mi" } };
/** The snapshot interval is the engine's default. */
export const sampleJob = { name: "count", map: "out", rate: 10, keys: 10, snapshotMillis: 10_000, protected: true };

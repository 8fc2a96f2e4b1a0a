import { expect } from "vitest";
import type { JetClusterSpecInput } from "../../../../src/api/jetcluster/jet-cluster.ts";
import { failures, type Passage } from "../../../matrix/cells.ts";
import { withMatrixRows } from "../../../matrix/cluster-spec.ts";
import type { SmallRows } from "../../../matrix/small-rows.ts";
import type { EngineClient } from "../../support/clients/clients.ts";
import { waitForNewProgress } from "../../support/jobs/counting-job.ts";
import { connectionTarget } from "../../support/jobs/job-cluster.ts";
import type { JobProgress } from "../../support/jobs/sample-job.ts";
import type { EngineVersion } from "../../support/members/engines.ts";
import { testedCluster } from "../../support/members/jet-clusters.ts";
import type { Release } from "../../support/operator/operator-release.ts";

export const keys = 10;
export const stock = { entries: 1_000, length: 1_000 };

/** What the parts of create-to-delete.test.ts share. Its setup and its first tests assign the mutable fields. */
export class Story {
  readonly cluster = testedCluster("jet-e2e", "orders");
  readonly version: EngineVersion;
  readonly target: ReturnType<typeof connectionTarget>;
  operator!: Release;
  reader!: EngineClient;
  progress!: JobProgress;
  rows!: SmallRows;

  constructor(version: EngineVersion) {
    this.version = version;
    this.target = connectionTarget(this.cluster, version);
  }

  readonly spec = (replicas: number, more: JetClusterSpecInput = {}): JetClusterSpecInput =>
    withMatrixRows({
      replicas,
      version: this.version,
      backupCount: 1,
      resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: "700Mi" } },
      network: { clients: [{ podSelector: { matchLabels: this.target.labels } }] },
      splitBrain: { settleSeconds: 10 },
      ...more,
      // Several parts need a job whose quorum stays above a majority after the scale-down.
      jobs: { quorumRefresh: "Refuse", ...more.jobs },
    });

  /** Fails if the operation loses anything of the matrix's rows that the status did not name beforehand. */
  async expectRowsKept(passage: Passage, operation: () => Promise<unknown>): Promise<void> {
    expect(failures(await this.rows.across(passage, operation))).toEqual([]);
  }

  /** Waits until the job `counter` has counted further, and fails if it has ever lost or repeated an update. */
  async expectJobProgress(): Promise<void> {
    this.progress = await waitForNewProgress(this.reader, this.progress);
  }
}

import type { Ledger } from "../../../src/jetcluster/core/ledger/ledger.ts";
import type {
  ArchiveFacts,
  ArchiveJobFacts,
  ArchiveResult,
} from "../../../src/jetcluster/core/model/archive/archive.ts";
import { plan } from "../../../src/jetcluster/core/plan/plan.ts";
import { archiveMode, claim, saved } from "./archive-cases.ts";
import { type Case, formed, observe } from "./observation-fixture.ts";

/** Clusters that are backed up while they run, around losses of members. */
export const at = "2026-01-01T11:00:00.000Z";

export const result: ArchiveResult = {
  ...{ generation: 9, nonce: "fedcba9876543210", digest: "d9", clusterId: "cluster-id", version: "5.7.0" },
  ...{ entries: 20, bytes: 200, jobs: 1, since: at, quorum: 2 },
};

/** Backups that ended well. */
export function backups(...results: readonly Partial<ArchiveResult>[]): ArchiveFacts {
  const made = results.map(
    (more, index): ArchiveJobFacts => ({
      ...{ name: `orders-backup-${index}`, uid: `b${index}`, run: undefined, phase: "Succeeded", deleting: false },
      ...{ address: undefined, endedAt: undefined, trouble: undefined, result: { ...result, ...more } },
    }),
  );
  return { claim, work: undefined, backups: made };
}

/** What the cluster can go back to before the backups are noted. */
const older = { ...saved, at: "2026-01-01T09:00:00.000Z" };
export const running = formed(3, { archive: older });

export const backedUpCase = (more: Case = {}): Case => ({
  ...{ size: 3, ledger: running, archive: backups({}), metadata: { finalizers: ["jet-operator.io/graceful-stop"] } },
  ...{ spec: { ...archiveMode, backup: { schedule: "0 * * * *" }, replicas: 3 } },
  ...more,
});

/** The ledger that the next step writes. */
export function ledgerAfter(about: Case): Ledger | undefined {
  const step = plan(observe(about));
  return step.kind === "effect" && "ledger" in step.effect ? step.effect.ledger : undefined;
}

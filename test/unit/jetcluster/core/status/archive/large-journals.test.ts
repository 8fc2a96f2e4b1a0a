import { expect, test } from "vitest";
import { estimateFullJournals } from "../../../../../../src/jetcluster/core/model/archive/estimate-journal-sizes.ts";
import { archiveClaimFacts } from "../../../../../../src/jetcluster/core/model/archive/read-archive-pvc-and-jobs.ts";
import { plan } from "../../../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../../../src/jetcluster/core/status/condition-inputs.ts";
import { allStateKept } from "../../../../../../src/jetcluster/core/status/conditions/all-state-kept.ts";
import { naming } from "../../../../../naming.ts";
import { backedUpCase, ledgerAfter, succeededBackups } from "../../backup-fixture.ts";
import { clusterUid, observe } from "../../observation-fixture.ts";

/** Entries have 1 kB, so the full journal has 400 MB. */
const usual = {
  storage: "1Gi",
  capacity: 200_000,
  entries: 1_000,
  enabled: true,
  mayLose: [] as string[],
  backup: { schedule: "Never" } as { schedule?: string },
};

test.each<[string, string, Partial<typeof usual>]>([
  ["Unknown", "may not fit the volume", {}],
  ["True", "fits the volume", { storage: "20Gi" }],
  ["Unknown", "may take too long", { storage: "1Ti", capacity: 2_000_000 }],
  ["True", "has too few keys to fill", { entries: 10 }],
  ["True", "is disabled", { enabled: false }],
  ["True", "may be lost", { mayLose: ["event journal/in"] }],
  ["True", "was kept by a scheduled backup", { backup: {} }],
])("AllStateKept is %s for a journal that %s", (status, _, changes) => {
  const { storage, capacity, entries, enabled, mayLose, backup } = { ...usual, ...changes };
  const claim = archiveClaimFacts({ status: { phase: "Bound", capacity: { storage } } }, clusterUid);
  const spec = { replicas: 3, backup, losslessRestart: { mode: "Archive", mayLose } } as const;
  const ledger = ledgerAfter(backedUpCase({ archive: succeededBackups({}) }))!;
  const seen = observe(backedUpCase({ spec, ledger, archive: { claim, work: undefined } }));
  const settings = { "event-journal@enabled": String(enabled), "event-journal/capacity": String(capacity) };
  const configs = [{ section: "map", name: "i*", settings, indexes: [] }];
  const fullJournals = estimateFullJournals(
    { maps: [{ name: "in", entries, ownedBytes: entries * 1_100 }], configs },
    seen.cluster.spec,
  );
  const stateSize = { known: true, bytes: 1e6, users: true, lacking: [], notKept: [], fullJournals } as const;
  expect(allStateKept(assess({ ...seen, stateSize }, plan(seen)))).toMatchObject({
    status,
    message: naming(status === "True" ? "keeps all" : "event journal/in"),
  });
});

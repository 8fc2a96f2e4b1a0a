import { expect, test } from "vitest";
import type { JetJob } from "../../../../../src/api/jetjob/jet-job.ts";
import { jobLabel } from "../../../../../src/api/jetjob/labels-annotations-and-names.ts";
import { formatJobStamp, readJobStamp } from "../../../../../src/jetjob/core/ledger/job-stamp.ts";
import { readLedgerConfigMap } from "../../../../../src/jetjob/core/ledger/read-config-map.ts";
import { findNameHolder } from "../../../../../src/jetjob/core/model/name-holder.ts";
import { naming } from "../../../../naming.ts";
import { blockerOf, created, discarded, edit, ledgerOf } from "../job-fixture.ts";
import { settle } from "../run-planner.ts";

const named = edit(created, { spec: { jobName: "Fraud Scores" } });
const running = settle(named);

test("a JetJob without the job name of its retained predecessor does not start empty", () => {
  const configMap = {
    metadata: { labels: { [jobLabel.job]: "fraud" } },
    data: { ledger: JSON.stringify(ledgerOf(running)) },
  };
  expect(readLedgerConfigMap(named.jetJob, configMap).kind).toBe("ledger");
  const ledger = readLedgerConfigMap(created.jetJob, configMap);
  expect(blockerOf(edit(created, { observation: { ledger } })).remedy).toEqual(naming('jobName "Fraud Scores"'));
});

test("nor does it in a restored cluster, where only the stamp is left", () => {
  const stamp = readJobStamp(formatJobStamp(ledgerOf(running)));
  expect(blockerOf(settle(created, { engine: { stamp } })).remedy).toEqual(naming('jobName "Fraud Scores"'));
});

test("a second JetJob for the same job waits", () => {
  expect(blockerOf(settle(named, { cluster: { nameHolder: "first" } }))).toMatchObject({
    check: "NameInUse",
    observed: naming("first", "Fraud Scores"),
  });
});

test("a JetJob that returns to its retained ledger yields to the one that has adopted its job", () => {
  const jetJob = (name: string, day: number, jobId?: string) =>
    ({
      ...named.jetJob,
      metadata: { name, uid: name, creationTimestamp: `2030-01-0${day}` },
      status: { jobId },
    }) as JetJob;
  const [waiting, adopter, returned] = [jetJob("waiting", 1), jetJob("adopter", 2, "1"), jetJob("returned", 3, "1")];
  const all = [waiting, adopter, returned];
  expect(all.map((each) => findNameHolder(each, all))).toEqual([adopter, undefined, adopter]);
});

test("its deletion leaves that job alone", () => {
  const { engine, jetJob } = settle(running, { ...discarded, cluster: { nameHolder: "adopter" } });
  expect(engine).toEqual(running.engine);
  expect(jetJob.metadata.finalizers ?? []).toEqual([]);
});

test("continues from the snapshot that an engine upgrade or a migration has named after the job", () => {
  const carriedOver = settle(named, {
    spec: { adopt: true },
    cluster: { awaitingResubmission: [{ name: "Fraud Scores", hasState: true }] },
    engine: { snapshots: ["Fraud Scores"] },
  });
  expect(ledgerOf(carriedOver).job?.startedFrom).toBe("Fraud Scores");
});

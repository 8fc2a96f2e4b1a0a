import { expect, test } from "vitest";
import { planJob } from "../../../../../src/jetjob/core/plan/plan.ts";
import { type Change, edit, jar, ledgerOf, nextStep } from "../job-fixture.ts";
import { commands, run, settle } from "../run-planner.ts";
import { engineUpgrade, stable } from "../situations.ts";

const restoring: Change = {
  cluster: { clusterId: "c2", isCarryingOver: true, unavailable: { kind: "Busy", detail: "the cluster is starting" } },
};
const started: Change = { cluster: { isCarryingOver: false, unavailable: undefined } };
const held = settle(stable, engineUpgrade, restoring);
const newJar: Change = { spec: { jar: jar(2) } };

test("starts one held pod with the job's own JAR during the restore", () => {
  const observation = edit(stable, engineUpgrade, restoring);
  expect(planJob(observation)).toMatchObject({
    effect: { task: { isStandby: true, program: { jar: { sha256: "a".repeat(64) } } } },
  });
  expect(run(observation).map(nextStep)).toEqual(["CreateHelper", "wait ClusterBusy"]);
});

test("starts no pod for a suspended JetJob", () => {
  expect(nextStep(edit(stable, engineUpgrade, restoring, { spec: { suspend: true } }))).toBe("wait ClusterBusy");
});

test.each([
  ["the same revision", held, 1],
  ["a JAR that was changed with the version", settle(stable, engineUpgrade, restoring, newJar), 2],
])("lets the held pod prepare %s once the cluster has started", (_, from, revision) => {
  expect(commands(from, started)).toEqual(["BeginPreparation", `Submit ${revision} from fraud`, "done"]);
  expect(run(edit(from, started)).map(nextStep)).not.toContain("CreateHelper");
  expect(ledgerOf(settle(from, started)).heldPreparation).toBeUndefined();
});

const withFailedPod = { observation: { helpers: held.helpers.map((helper) => ({ ...helper, failure: "evicted" })) } };

test.each<[string, Change, number]>([
  ["has failed", withFailedPod, 1],
  ["has waited too long", { seconds: 301 }, 1],
  ["was started for other members", { cluster: { clusterId: "c3" } }, 1],
  ["has another program", newJar, 2],
])("starts an ordinary pod if the held one %s", (_, change, revision) => {
  expect(commands(held, started, change)).toEqual([`Submit ${revision} from fraud`, "done"]);
});

test("does not replace a failed pod during the restore", () => {
  expect(run(edit(held, withFailedPod)).map(nextStep)).toEqual(["DeleteHelper", "wait ClusterBusy"]);
});

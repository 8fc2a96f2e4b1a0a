import { expect, test } from "vitest";
import { created, edit } from "../job-fixture.ts";
import { commands } from "../run-planner.ts";
import { edited, preparing, stable, submitting } from "../situations.ts";

const onHold = { cluster: { hold: { command: "kubectl annotate" } } };
const restored = edit(stable, { job: { status: "SUSPENDED" } });

test.each(Object.entries({ created, restored, edited, preparing, submitting }))(
  "a JetJob that is %s starts nothing while jobs are on hold",
  (_, from) => {
    expect(commands(from, onHold)).toEqual(["wait HeldByCluster"]);
  },
);

test("a job that the user has resumed by hand keeps running, and can be suspended", () => {
  expect(commands(stable, onHold)).toEqual(["done"]);
  expect(commands(stable, { ...onHold, spec: { suspend: true } })).toEqual(["Suspend", "done"]);
});

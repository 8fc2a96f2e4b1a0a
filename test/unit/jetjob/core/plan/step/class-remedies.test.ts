import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { classRemedy } from "../../../../../../src/jetjob/core/plan/step/class-remedies.ts";
import { blockerOf, failed } from "../../job-fixture.ts";
import { runUntil, settle } from "../../run-planner.ts";
import { prepared, preparing, stable, verifying } from "../../situations.ts";

/** Hazelcast 5.7.0 reported these for the jobs of `class-mistakes.test.ts`, which also follows the advice. */
const errors = JSON.parse(readFileSync(new URL("../../../../../fixtures/class-errors.json", import.meta.url), "utf8"));

test.each<[string, RegExp]>([
  ["lookup", /Mistakes\$Rate .*spec\.classPath/],
  ["compact-lookup", /Mistakes\$PlainRate .*spec\.classPath/],
  ["library", /relocate/],
  ["changed", /serialVersionUID = 8354846405823376716L;" in mistakes\.Mistakes\$Count/],
  ...["key", "state", "field", "item"].map((use): [string, RegExp] => [
    use,
    /Mistakes\$Visit implement java\.io\.Serializable/,
  ]),
])("the error %s has its remedy after a failure and after a rollback", (name, remedy) => {
  for (const situation of [stable, verifying])
    expect(blockerOf(settle(situation, { job: failed(errors[name]) })).remedy).toMatch(remedy);
});

test("on members without the patch, a stop and start comes before an edit of the class path", () => {
  const edits = { job: failed(errors["compact-lookup"]), cluster: { lacksJobClassesPatch: true } };
  for (const situation of [stable, verifying])
    expect(blockerOf(settle(situation, edits)).remedy).toMatch(/stop and start.*spec\.classPath/);
});

test.each(["compact-lookup", "state"])("an unsupported field replaces the advice for the error %s", (name) => {
  const risks = [{ stage: "count", kind: "UnsupportedField", subject: "shop.Total.at (java.time.Instant)" }];
  const submitted = runUntil("wait Verifying", prepared, {
    preparation: { risks },
    spec: { acceptFindings: ["UnsupportedField"] },
  });
  for (const situation of [submitted, settle(submitted)]) {
    const { remedy } = blockerOf(settle(situation, { job: failed(errors[name]) }));
    expect(remedy).toContain("shop.Total.at");
    expect(remedy).not.toMatch(/classPath|Serializable/);
  }
});

test("a conflicting library is also explained if it fails main", () => {
  expect(blockerOf(settle(preparing, { helperFailure: errors.library })).remedy).toContain("relocate");
});

test("an ordinary failed cast gets no advice about classes", () => {
  expect(
    classRemedy("java.lang.ClassCastException: class a.Order cannot be cast to class a.OrderLine (at A.java:1)"),
  ).toBeUndefined();
});

test("a truncated error never yields a wrong serialVersionUID", async () => {
  const property = fc.property(
    fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n),
    fc.integer({ min: 100, max: 160 }),
    (id, length) => {
      const remedy = classRemedy(errors.changed.replace("8354846405823376716", id).slice(0, length));
      return remedy === undefined || remedy.includes(`= ${id}L;`);
    },
  );
  await fc.assert(property, { seed: 1 });
});

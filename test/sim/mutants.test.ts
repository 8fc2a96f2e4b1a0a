import { describe, expect, test } from "vitest";
import { archiveMutants } from "./archive-mutants.ts";
import { backupMutants } from "./backup-mutants.ts";
import { exemptionMutants } from "./exemption-mutants.ts";
import { faultMutants } from "./fault-mutants.ts";
import { jobMutants } from "./job-mutants.ts";
import { detectMutant } from "./lanes.ts";
import { moveMutants } from "./move-mutants.ts";
import { mutants } from "./mutants.ts";

/** These tests have their own file so that they run in parallel with the others. */
describe("each mutant is detected by the invariant that it names", () => {
  test.each([
    ...mutants,
    ...jobMutants,
    ...faultMutants,
    ...archiveMutants,
    ...backupMutants,
    ...moveMutants,
    ...Object.values(exemptionMutants),
  ])("$name: $caughtBy", async (mutant) => {
    expect(await detectMutant(mutant, 120)).toContain(mutant.caughtBy);
  });
});

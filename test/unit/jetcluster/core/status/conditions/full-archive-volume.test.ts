import { expect, test } from "vitest";
import {
  enlargeVolumeRemedy,
  reservedForStop,
} from "../../../../../../src/api/jetcluster/required-archive-free-space.ts";
import { ioError } from "../../../../../../src/archive/format/errors.ts";
import { assess } from "../../../../../../src/jetcluster/core/status/condition-inputs.ts";
import { losslessReady } from "../../../../../../src/jetcluster/core/status/conditions/lossless-ready.ts";
import { savedArchive } from "../../archive-fixture.ts";
import { at, backedUpCase, succeededBackups } from "../../backup-fixture.ts";
import { type Case, formedLedger, now, observe } from "../../observation-fixture.ts";

const measured = `3 MiB are free, 16 MiB are needed; ${enlargeVolumeRemedy}`;

function afterFailedBackup(message: string, more: Case = {}) {
  const scenario = backedUpCase({
    archive: succeededBackups(),
    status: { lastBackupFailure: { since: at, message } },
    ...more,
  });
  return losslessReady(assess(observe(scenario), { kind: "done" }));
}

test.each([measured, ioError("/archive", "cannot be written", { code: "ENOSPC" }).message])(
  "LosslessReady quotes a backup that found the volume full (%#)",
  (error) => {
    expect(afterFailedBackup(error)).toMatchObject({
      status: "False",
      reason: "ArchiveVolumeTooSmall",
      message: expect.stringContaining(error),
    });
  },
);

test("LosslessReady ignores other failures, and a measurement that a later save has disproved", () => {
  expect(afterFailedBackup("the bucket does not respond").status).toBe("True");
  expect(afterFailedBackup(`16 MiB are needed ${reservedForStop}; ${enlargeVolumeRemedy}`).status).toBe("True");
  const ledger = formedLedger(3, { archive: { ...savedArchive, at: new Date(now).toISOString() } });
  expect(afterFailedBackup(measured, { ledger }).status).toBe("True");
});

import type { V1Job, V1Pod } from "@kubernetes/client-node";
import { expect, test } from "vitest";
import { backupFacts } from "../../../../src/jetcluster/core/model/archive/kubernetes-objects.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../src/jetcluster/core/status/assessment.ts";
import { buildStatus } from "../../../../src/jetcluster/core/status/status.ts";
import { eventsForStatusChange } from "../../../../src/jetcluster/core/status/status-events.ts";
import { naming } from "../../../naming.ts";
import { archiveMode } from "../archive-cases.ts";
import { at, backedUpCase, backups, ledgerAfter } from "../backup-cases.ts";
import { type Case, now, observe } from "../observation-fixture.ts";

function statusIn(about: Case) {
  const seen = observe(backedUpCase(about));
  return buildStatus(assess(seen, plan(seen)));
}
const backedUpIn = (about: Case) => statusIn(about).conditions?.find(({ type }) => type === "BackedUp");

/** A backup that was begun so long ago, with a pod of this status. */
function begun(minutes: number, status?: object): Case {
  const metadata = { name: "orders-backup-1", creationTimestamp: new Date(now - minutes * 60_000) };
  const pods = status ? [{ metadata, status } as V1Pod] : [];
  return { archive: { ...backups(), backups: [backupFacts({ metadata } as V1Job, pods)] } };
}
const copying = (state: object) => ({ initContainerStatuses: [{ name: "archive", state }] });

test.each([
  ["describe job", undefined],
  ["Insufficient memory", { conditions: [{ type: "PodScheduled", status: "False", message: "Insufficient memory" }] }],
  ["Secret", copying({ waiting: { reason: "PodInitializing" } })],
  ["pulling image", copying({ waiting: { reason: "ImagePullBackOff", message: "Back-off pulling image" } })],
])("a backup that does not start is told after some minutes: %s", (named, status) => {
  expect(backedUpIn(begun(1, status))).toMatchObject({ status: "True" });
  expect(backedUpIn(begun(6, status))).toMatchObject({ status: "False", message: naming(named) });
});

test("one that takes long is no failure", () => {
  expect(backedUpIn(begun(50, copying({ running: {} })))).toMatchObject({ status: "True" });
});

test("a failure is one warning", () => {
  const [good, failed] = [statusIn(begun(1)), statusIn(begun(6))];
  expect(eventsForStatusChange(good, failed)).toMatchObject([{ type: "Warning", reason: "LastBackupFailed" }]);
  expect(eventsForStatusChange(failed, failed)).toEqual([]);
});

test("what the bucket has is still told when a newer backup is on the volume alone", () => {
  const spec = { ...archiveMode, replicas: 3, backup: { to: { s3: { bucket: "backups" } } } };
  const [location, since] = ["s3://backups/shop/orders/generation-9", "2026-01-01T11:30:00.000Z"];
  const first = ledgerAfter(backedUpCase({ spec, archive: backups({ location }) }))!;
  const ledger = ledgerAfter(backedUpCase({ spec, ledger: first, archive: backups({ since }) }))!;
  expect(statusIn({ spec, ledger })).toMatchObject({
    archive: { copiedSince: since },
    backupInBucket: { copiedSince: at, location },
  });
  expect(backedUpIn({ spec, ledger })?.message).toEqual(naming(since, at));
});

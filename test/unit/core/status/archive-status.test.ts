import { describe, expect, test } from "vitest";
import { type JetClusterStatus, jetClusterStatus } from "../../../../src/api/jetcluster/jet-cluster.ts";
import { plan } from "../../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../../src/jetcluster/core/status/assessment.ts";
import { waitDeadlineMillis } from "../../../../src/jetcluster/core/status/conditions/stalled.ts";
import { buildStatus } from "../../../../src/jetcluster/core/status/status.ts";
import { naming } from "../../../naming.ts";
import { archiveMode, claim, loading, progress, saved, saving } from "../archive-cases.ts";
import { type Case, formed, now, observe } from "../observation-fixture.ts";

function statusAt(about: Case): JetClusterStatus {
  const observation = observe(about);
  return buildStatus(assess(observation, plan(observation)));
}

const figures = ["copying", "1000", "4000", "2 MB", "500 kB/s", "13 s"];
const told = { known: true, progress } as const;

describe("while an archive is", () => {
  test.each<[string, Case, ...(readonly (string | RegExp)[])]>([
    ["saved", { ...saving, archiveProgress: told }, /^Archiving: /, ...figures],
    ["saved, by a Job that does not answer", silent(saving), /^Archiving: /, "NoAnswer: x"],
    [
      "saved, by a Job that has not begun",
      { ...saving, archiveProgress: { known: true, progress: undefined } },
      /^Archiving: [^\d:]+$/,
    ],
    ["restored", { ...loading(), archiveProgress: told }, /^Restoring: /, ...figures],
    [
      "read before it is restored",
      { ...loading({ phase: "Starting" }), archiveProgress: told },
      /^Restoring: /,
      ...figures,
    ],
    [
      "not even read: what the pod waits for counts more",
      { ...loading({ phase: "Starting", trouble: "no room" }), archiveProgress: told },
      /^ArchiveNotReady: no room$/,
    ],
    [
      "to be restored from a volume that cannot be mounted",
      {
        ...loading({ phase: "Starting", address: undefined, pod: { name: "orders-archive-x", uid: "p9" } }),
        troubles: [{ object: "Pod/orders-archive-x", uid: "p9", says: "FailedMount: no such device" }],
      },
      /^ArchiveNotReady: FailedMount: no such device$/,
    ],
    [
      "to be restored by a pod that may not be made",
      {
        ...loading({ phase: "Starting", address: undefined }),
        troubles: [{ object: "Job/orders-archive", uid: "j1", says: "FailedCreate: exceeded quota" }],
      },
      /^ArchiveNotReady: FailedCreate: exceeded quota$/,
    ],
  ])("%s, status says how far it is", (_, about, ...facts) => {
    expect(statusAt(about).operation?.waitingFor).toEqual(naming(...facts));
  });

  test("saved, the operation has the numbers", () => {
    const { millisLeft: _, ...numbers } = progress;
    expect(statusAt({ ...saving, archiveProgress: told }).operation?.progress).toEqual({ ...numbers, secondsLeft: 13 });
    expect(statusAt({ ...saving, archiveProgress: { known: true, progress: numbers } }).operation?.progress).toEqual(
      numbers,
    );
    expect(statusAt(silent(saving)).operation?.progress).toBeUndefined();
    expect(statusAt(saving).operation?.progress).toBeUndefined();
  });

  test("saved, its status is one that the API server takes", () => {
    const status = statusAt({ ...saving, archiveProgress: told });
    expect(jetClusterStatus.safeParse(JSON.parse(JSON.stringify(status))).error).toBeUndefined();
  });

  test.each<[string, Case, string]>([
    ["does not count as stalled while it tells how far it is", { ...saving, archiveProgress: told }, "False"],
    [
      "does not count as stalled while it is read before a restore",
      { ...loading({ phase: "Starting" }), archiveProgress: told },
      "False",
    ],
    ["counts as stalled when it does not", silent(saving), "True"],
    [
      "counts as stalled when it does not even begin",
      { ...loading({ phase: "Starting" }), archiveProgress: { known: true, progress: undefined } },
      "True",
    ],
  ])("saved for a long time, it %s", (_, about, status) => {
    const since = new Date(now - waitDeadlineMillis - 1_000).toISOString();
    const blockedBy = ["Archiving", "ArchiveNotReady", "Restoring"].map((check) => ({
      ...{ check, observed: "", needed: "", remedy: "", since },
    }));
    const found = statusAt({ ...about, status: { blockedBy } }).conditions?.find(({ type }) => type === "Stalled");
    expect(found?.status).toBe(status);
  });
});

test("a stop that was given up, and is still wanted, is stalled until one goes through", () => {
  const lastOperation = { kind: "Stop", result: "Abandoned", finishedAt: new Date(now).toISOString() } as const;
  const stalledAt = (suspend: boolean) => {
    const ledger = formed(3, { lastOperation: { ...lastOperation, message: "no room" } });
    const about: Case = { size: 3, ledger, spec: { ...archiveMode, suspend }, archive: { claim, work: undefined } };
    const metadata = { finalizers: ["jet-operator.io/graceful-stop"] };
    return statusAt({ ...about, metadata }).conditions?.find(({ type }) => type === "Stalled");
  };
  expect(stalledAt(true)).toMatchObject({ status: "True", reason: "SaveFailed" });
  expect(stalledAt(false)).toMatchObject({ status: "False" });
});

function silent(about: Case): Case {
  return { ...about, archiveProgress: { known: false, reason: "NoAnswer: x" } };
}

describe("LosslessReady, of a cluster that is saved to an archive,", () => {
  const measured: typeof saved = { ...saved, bytes: 2e9, storedBytes: 1e9, millis: 20_000 };
  const holds = (bytes: number, ...lacking: string[]): NonNullable<Case["stateSize"]> => ({
    ...{ known: true, bytes, users: true },
    lacking: lacking.map((name) => ({ name, reason: "it has a MapStore" })),
  });
  const rest = (more: Case = {}): Case => ({
    ...{ size: 3, spec: archiveMode, archive: { claim: { ...claim, capacity: "10G" }, work: undefined } },
    ...more,
  });
  const refusedVolume = {
    object: "PersistentVolumeClaim/orders-archive",
    says: 'ProvisioningFailed: class "fast" not found',
  };
  const verdict = (about: Case) => {
    const found = statusAt(about).conditions?.find(({ type }) => type === "LosslessReady");
    return `${found?.status} ${found?.reason}: ${found?.message}`;
  };

  test.each<[string, Case, string, ...(readonly string[])]>([
    ["before anything is known of what it holds", rest(), "True ArchiveVolume", "orders-archive"],
    [
      "where the members do not say what they hold",
      rest({ stateSize: { known: false, reason: "NoAnswer: x" } }),
      "True ArchiveVolume",
      "NoAnswer: x",
    ],
    ["with room enough", rest({ stateSize: holds(2e9) }), "True ArchiveVolume", "2 GB", "10 s", "80 s"],
    ["that holds next to nothing", rest({ stateSize: holds(1e6) }), "True ArchiveVolume", "1 MB", " 1 s "],
    [
      "that a deletion may not save in its time",
      rest({ stateSize: holds(20e9), archive: { claim: { ...claim, capacity: "100G" }, work: undefined } }),
      "True ArchiveVolume",
      "2 min",
      "13 min",
      " 10 min",
      "spec.deletion.timeoutSeconds",
    ],
    [
      "with too little room",
      rest({ stateSize: holds(4e9) }),
      "False ArchiveVolumeTooSmall",
      " 10 GB",
      "15.4 GB",
      "spec.losslessRestart.archive.storage.size",
    ],
    [
      "whose last archive could be compressed to half",
      rest({ stateSize: holds(4e9), ledger: formed(3, { archive: { ...measured } }) }),
      "True ArchiveVolume",
      ...["2 GB", "20 s", "100 MB/s", "40 s"],
    ],
    [
      "which takes longer to save than a deletion waits",
      rest({ stateSize: holds(2e9), ledger: formed(3, { archive: { ...measured, millis: 1_000_000 } }) }),
      "True ArchiveVolume",
      "17 min",
      " 10 min",
    ],
    [
      "that was saved once, before it was asked again",
      rest({ ledger: formed(3, { archive: { ...measured } }) }),
      "True ArchiveVolume",
      ...["2 GB", "20 s", "100 MB/s"],
    ],
    [
      "that was saved by an operator that did not measure it",
      rest({ stateSize: holds(1e9), ledger: formed(3, { archive: saved }) }),
      "True ArchiveVolume",
      ...["1 GB", "5 s", "40 s"],
    ],
    [
      "that holds little now, beside archives that leave no room for the next one",
      rest({
        stateSize: holds(1e6),
        ledger: formed(3, { archive: { ...measured, storedBytes: 2e9, olderStoredBytes: [5e9] } }),
      }),
      "False ArchiveVolumeTooSmall",
      "11 GB",
    ],
    [
      "whose claim is not bound yet, by what it asks for",
      rest({ stateSize: holds(1e9), archive: { claim: { ...claim, requested: "2Gi" }, work: undefined } }),
      "False ArchiveVolumeTooSmall",
      "2.1 GB",
      "3.9 GB",
    ],
    [
      "whose claim waits for its first pod",
      rest({ archive: { claim: { ...claim, bound: false }, work: undefined } }),
      "True ArchiveVolume",
      "orders-archive",
    ],
    [
      "whose claim nothing can be made for",
      rest({ archive: { claim: { ...claim, bound: false, withoutClass: true }, work: undefined } }),
      "False ArchiveVolumeUnavailable",
      "StorageClass",
      "spec.losslessRestart.mode",
    ],
    [
      "whose volume was refused",
      rest({ archive: { claim: { ...claim, bound: false }, work: undefined }, troubles: [refusedVolume] }),
      "False ArchiveVolumeUnavailable",
      refusedVolume.says,
    ],
    [
      "with a map that cannot be archived",
      rest({ stateSize: holds(1e9, "stock") }),
      "False MapsNotArchived",
      "stock (it has a MapStore)",
      "spec.losslessRestart.archive.maps.exclude",
    ],
  ])("%s", (_, about, reason, ...facts) => {
    expect(verdict(about)).toEqual(naming(`${reason}: `, ...facts));
  });

  test("goes on saying why a volume was refused, which is not asked again and again, until there is one", () => {
    const unbound = { claim: { ...claim, bound: false }, work: undefined };
    const said = statusAt(rest({ archive: unbound, troubles: [refusedVolume] }));
    expect(verdict(rest({ archive: unbound, status: said }))).toMatch(/^False ArchiveVolumeUnavailable: .*not found$/);
    expect(verdict(rest({ status: said }))).toContain("True ArchiveVolume");
  });

  test("takes it back once the claim only waits for its first pod", () => {
    const unbound = { claim: { ...claim, bound: false }, work: undefined };
    const withoutClass = { claim: { ...unbound.claim, withoutClass: true }, work: undefined };
    const status = statusAt(rest({ archive: withoutClass }));
    expect(verdict(rest({ archive: unbound, status }))).toContain("False ArchiveVolumeUnavailable");
    expect(verdict(rest({ archive: unbound, status, bindLater: [claim.name] }))).toContain("True ArchiveVolume");
  });

  test("is False where the operator does not know the image that saves, and names the flag", () => {
    const without = { claim: { ...claim, capacity: "10G" }, work: undefined, withoutImage: true };
    expect(verdict(rest({ archive: without }))).toMatch(/^False ArchiveImageMissing: .*--archive-image/);
  });

  test("is what an earlier operator said, until this one has asked the members or the spec has changed", () => {
    const said = statusAt(rest({ stateSize: holds(4e9) }));
    expect(verdict(rest({ status: said }))).toBe(verdict(rest({ stateSize: holds(4e9) })));
    expect(verdict(rest({ status: said, stateSize: holds(1e9) }))).toEqual(naming("True ArchiveVolume", "1 GB"));
    expect(verdict(rest({ status: said, metadata: { generation: 2 } }))).toContain("True ArchiveVolume");
    const disabled = statusAt({ size: 3 });
    expect(verdict(rest({ status: disabled }))).toContain("True ArchiveVolume");
  });

  test("names ten maps at most", () => {
    const names = Array.from({ length: 12 }, (_, index) => `m${index}`);
    const said = verdict(rest({ stateSize: holds(1e9, ...names) }));
    expect(names.filter((name) => said.includes(`${name} (`))).toEqual(names.slice(0, 10));
    expect(said).toMatch(/m9 \(it has a MapStore\)\D+2 /);
  });

  test("is told beside what the last archive was, and how fast", () => {
    const status = statusAt(rest({ ledger: formed(3, { archive: measured }) }));
    expect(status.archive).toMatchObject({ bytes: 2e9, storedBytes: 1e9, seconds: 20, bytesPerSecond: 1e8 });
    expect(jetClusterStatus.safeParse(JSON.parse(JSON.stringify(status))).error).toBeUndefined();
    expect(statusAt(rest({ ledger: formed(3, { archive: saved }) })).archive).not.toHaveProperty("seconds");
  });
});

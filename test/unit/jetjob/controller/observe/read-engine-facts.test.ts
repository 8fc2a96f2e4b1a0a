import { describe, expect, test } from "vitest";
import { type Answer, known, unknown } from "../../../../../src/engine/known-or-unknown.ts";
import { knownJobs } from "../../../../../src/hazelcast/job-status.ts";
import type { JobEngineClients } from "../../../../../src/jetjob/controller/dependencies.ts";
import {
  type Depth,
  type EngineRequest,
  readEngineFacts,
} from "../../../../../src/jetjob/controller/observe/read-engine-facts.ts";
import type { JobObservation } from "../../../../../src/jetjob/core/model/observation.ts";
import { blockerOf, edit, ledgerOf, unavailable } from "../../core/job-fixture.ts";
import { settle } from "../../core/run-planner.ts";
import { canceling, copied, preparing, stable, submitting, verifying } from "../../core/situations.ts";

const incomplete = { ...unknown("NoAnswer", "incomplete"), exception: "IncompleteSnapshot" };

/** Reads the facts from members that respond as in the observation, and lists the requests that they receive. */
async function read(
  observation: JobObservation,
  depth: Depth,
  holdsName: Answer<boolean> = known(false),
  { connected = 3, recorded = 3, running = 3 } = {},
) {
  const { engine, cluster, jetJob } = observation;
  if (!engine.known) throw new Error("the situation has no engine facts");
  const requests: string[] = [];
  const respond = (name: string, answer: Answer<unknown>) => async () => {
    requests.push(name);
    return answer;
  };
  const health = {
    clusterSize: connected,
    clusterState: "ACTIVE",
    nodeState: "ACTIVE",
    clusterSafe: true,
    migrationQueueSize: 0,
  };
  const clients = {
    rest: { health: respond("health", known(health)) },
    jobs: { exportedSnapshots: respond("snapshots", known(engine.snapshots)) },
    deployer: {
      preparation: respond("preparation", known(engine.preparation)),
      copy: respond("copy", known(engine.copy)),
      statefulVertices: respond("vertices", engine.isSnapshotIncomplete ? incomplete : known([])),
      holdsName: respond("name", holdsName),
    },
  };
  const members = ["a", "b", "c"];
  const record = { snapshot: engine.jobs.at(-1)?.details?.snapshot, suspension: { by: "User" } };
  const details = { config: known({}), record: known(record) };
  const listed = {
    jobs: engine.jobs,
    members: members.slice(0, connected),
    clusterId: "c1",
    isConfirmed: true,
    details,
  };
  const request = {
    jetJob,
    ledger: ledgerOf(observation),
    cluster: { ...cluster, members: members.slice(0, recorded) },
    targets: members.slice(0, running),
    listed,
    depth,
  };
  const facts = await readEngineFacts(clients as unknown as JobEngineClients, request as unknown as EngineRequest);
  return { facts, requests };
}

describe("a routine observation", () => {
  test.each<[string, JobObservation, string[]]>([
    ["the preparation", preparing, ["snapshots", "preparation"]],
    ["the copy", copied, ["copy"]],
    ["the verification", verifying, []],
    ["an operation of the cluster", edit(submitting, { cluster: unavailable("Busy") }), []],
  ])("reads only what it needs during %s", async (_, observation, expected) => {
    expect((await read(observation, "Routine")).requests).toEqual(expected);
  });
});

describe("an observation before an effect", () => {
  test("reads everything, and asks all members last", async () => {
    const { requests } = await read(copied, "BeforeEffect");
    expect(requests).toEqual(["snapshots", "preparation", "copy", "vertices", "health", "health", "health"]);
  });

  test("finds out whether the ended job still holds the name", async () => {
    const answers = [known(true), known(false), unknown("NoAnswer", "timed out")];
    const results = await Promise.all(answers.map((answer) => read(submitting, "BeforeEffect", answer)));
    expect(results.map(({ facts }) => facts.known && facts.isNameTaken)).toEqual([true, false, false]);
  });

  test("does not ask about the name of a completed batch job, because the master logs that as an error", async () => {
    const { engine } = submitting;
    const jobs = knownJobs(engine).map((job) => ({ ...job, status: "COMPLETED" as const }));
    const rerun = { ...submitting, engine: { ...engine, jobs } };
    expect((await read(rerun, "BeforeEffect")).requests).not.toContain("name");
  });

  test("does not ask about the name while a job has not ended, because that would suspend it", async () => {
    expect((await read(canceling, "BeforeEffect")).requests).not.toContain("name");
  });
});

test.each([
  ["the cluster has recorded a majority without it", { connected: 2, recorded: 2, running: 2 }, undefined],
  ["the cluster still counts it", { connected: 2, recorded: 3, running: 2 }, "2 of 3 members are connected"],
  ["its pod runs", { connected: 2, recorded: 2, running: 3 }, "3 member pods are running, and 2 are connected"],
  ["only a minority is left", { connected: 1, recorded: 1, running: 1 }, "1 of 3 members are connected"],
])("the problem with a missing member if %s", async (_, members, problem) => {
  expect((await read(copied, "BeforeEffect", known(false), members)).facts).toMatchObject({ known: true, problem });
});

describe("the damaged snapshot of a suspended job", () => {
  const suspended = edit(settle(stable, { spec: { suspend: true } }), { cluster: { backupFoundDamage: true } });
  const damaged = edit(suspended, { engine: { isSnapshotIncomplete: true } });

  test("is looked for only after a backup has failed, and other jobs are not blamed", async () => {
    expect((await read(damaged, "Routine")).facts).toHaveProperty("isSnapshotIncomplete", true);
    expect((await read(suspended, "Routine")).facts).not.toHaveProperty("isSnapshotIncomplete");
    expect((await read(edit(damaged, { cluster: { backupFoundDamage: false } }), "Routine")).requests).toEqual([]);
  });

  test("is reported with a command that also ends the suspension", () => {
    expect(blockerOf(damaged)).toMatchObject({
      check: "SnapshotDamaged",
      command: expect.stringContaining('"suspend":false'),
    });
  });
});

import { cpSync, rmSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { type FakeCluster, startFakeCluster } from "../../conformance/fake-cluster.ts";
import { httpCall, memberAt } from "../../conformance/target.ts";
import type { Job } from "../../fake-enterprise/facts.ts";
import { eventually } from "../engine/eventually.ts";

/**
 * Checks that the processes and files of the fake members behave as the engine's documentation describes persistence
 * (docs/design/testing.md#fake-enterprise-member).
 */
const clusterName = "orders";
const allOrdinals = [0, 1, 2];

/** Three fake members that belong to one test. */
class FakeMembers implements AsyncDisposable {
  readonly cluster: FakeCluster;

  constructor(cluster: FakeCluster) {
    this.cluster = cluster;
  }

  /** @param validationSeconds How long a full cluster start waits for all members. */
  static async start(validationSeconds = 120): Promise<FakeMembers> {
    return new FakeMembers(await startFakeCluster({ size: 3, clusterName, validationSeconds }));
  }

  [Symbol.asyncDispose](): PromiseLike<void> {
    return this.cluster[Symbol.asyncDispose]();
  }

  async get<T>(index: number, path: string): Promise<T> {
    const response = await httpCall(memberAt(this.cluster.members, index), { method: "GET", path });
    if (!response.startsWith("200 ")) throw new Error(response);
    return JSON.parse(response.replace(/^200 \S+ /, "")) as T;
  }

  post(index: number, path: string, body: string): Promise<string> {
    return httpCall(memberAt(this.cluster.members, index), { method: "POST", path, body });
  }

  changeState(to: string, index = 0): Promise<string> {
    return this.post(index, "/hazelcast/rest/management/cluster/changeState", `${clusterName}&&${to}`);
  }

  async job(index = 0): Promise<Job> {
    return (await this.get<Job[]>(index, "/fake/jobs"))[0]!;
  }

  async uuid(index: number): Promise<string> {
    return (await this.get<{ uuid: string }>(index, "/fake/member")).uuid;
  }

  uuids(): Promise<string[]> {
    return Promise.all(allOrdinals.map((index) => this.uuid(index)));
  }

  async logged(index: number, text: string | RegExp): Promise<void> {
    await eventually(
      async () => this.cluster.log(index),
      (log) => log.search(text) >= 0,
      60_000,
    );
  }

  /** Submits a job if there is none, and waits until it has taken a snapshot. */
  async jobRuns(): Promise<Job> {
    if (!(await this.job())) await this.cluster.submit("counter");
    return eventually(
      () => this.job(),
      (job) => job?.status === "RUNNING" && job.snapshot !== undefined,
    );
  }

  /** Stops the cluster as the operator does: it becomes PASSIVE, and then all members stop at once. */
  async stopAll(): Promise<void> {
    expect(await this.changeState("passive")).toContain('"success"');
    expect(await this.cluster.stop(allOrdinals)).toEqual([143, 143, 143]);
  }
}

describe("fake members", () => {
  test("keep their UUIDs after a stop in PASSIVE and a joint start, and resume jobs once ACTIVE", async () => {
    await using fakes = await FakeMembers.start();
    await fakes.jobRuns();
    const before = await fakes.uuids();
    await fakes.changeState("passive");
    const saved = (await fakes.job()).snapshot!.value;
    await fakes.cluster.stop(allOrdinals);
    fakes.cluster.start(allOrdinals);
    await fakes.cluster.formed(3);
    expect(await fakes.uuids()).toEqual(before);
    expect(await fakes.job()).toMatchObject({ status: "NOT_RUNNING", snapshot: { value: saved } });
    await fakes.changeState("active");
    const { executions } = await fakes.jobRuns();
    expect(executions.map(({ from, to }) => [from, to])).toEqual([
      [0, saved],
      [saved, undefined],
    ]);
  });

  test("wait for a missing member, log its UUID, and form the cluster when it starts", async () => {
    await using fakes = await FakeMembers.start();
    const missing = await fakes.uuid(2);
    await fakes.stopAll();
    fakes.cluster.start([0, 1]);
    await fakes.logged(0, `missing members: ${missing}`);
    fakes.cluster.start([2]);
    await fakes.cluster.formed(3);
  });

  test("do not let a member with an empty volume replace the missing one, and exit after the timeout", async () => {
    await using fakes = await FakeMembers.start(30);
    const missing = await fakes.uuid(2);
    await fakes.stopAll();
    rmSync(fakes.cluster.volume(2), { recursive: true });
    fakes.cluster.start([0, 1]);
    // An empty member that finds no others starts a new cluster, so the others must be up first.
    for (const index of [0, 1]) await fakes.logged(index, `missing members: ${missing}`);
    fakes.cluster.start([2]);
    await fakes.logged(2, "a member with an empty volume is none of them");
    expect(await fakes.cluster.ended([0, 1])).toEqual([1, 1]);
    // The member that exits last also lists the other one as missing.
    await fakes.logged(0, new RegExp(`have joined within 30 seconds; missing members: .*${missing}`));
  });

  test("refuse an outdated volume during a full cluster start", async () => {
    await using fakes = await FakeMembers.start(30);
    const volume = fakes.cluster.volume(2);
    await fakes.cluster.stop([2]);
    cpSync(volume, `${volume}.old`, { recursive: true });
    fakes.cluster.start([2]);
    await fakes.cluster.formed(3);
    await fakes.stopAll();
    rmSync(volume, { recursive: true });
    cpSync(`${volume}.old`, volume, { recursive: true });
    fakes.cluster.start(allOrdinals);
    await fakes.logged(2, "older than what others have");
    expect(await fakes.cluster.ended(allOrdinals)).toEqual([1, 1, 1]);
  });

  test("join a running cluster as new members and discard their outdated data", async () => {
    await using fakes = await FakeMembers.start();
    const before = await fakes.uuid(2);
    await fakes.cluster.stop([2]);
    fakes.cluster.start([2]);
    await fakes.cluster.formed(3);
    expect(await fakes.uuid(2)).not.toBe(before);
    expect(fakes.cluster.log(2)).toContain("its data are of the past and are removed");
  });

  test("let the missing member rejoin a PASSIVE cluster, but no new member", async () => {
    await using fakes = await FakeMembers.start();
    const before = await fakes.uuids();
    await fakes.changeState("passive");
    await fakes.cluster.stop([1]);
    fakes.cluster.start([1]);
    await fakes.cluster.formed(3);
    expect(await fakes.uuids()).toEqual(before);
    await fakes.cluster.stop([1]);
    rmSync(fakes.cluster.volume(1), { recursive: true });
    fakes.cluster.start([1]);
    await fakes.logged(1, "doesn't allow new members to join: PASSIVE");
  });

  test("recover their last periodic snapshot after they are killed", async () => {
    await using fakes = await FakeMembers.start();
    const { snapshot } = await fakes.jobRuns();
    await fakes.cluster.kill(allOrdinals);
    fakes.cluster.start(allOrdinals);
    await fakes.cluster.formed(3);
    const { executions } = await fakes.jobRuns();
    expect(executions.at(-1)!.from).toBeGreaterThanOrEqual(snapshot!.value);
    expect(executions).toHaveLength(2);
  });

  test("resume the job from its last snapshot after the master dies, and still enforce its quorum", async () => {
    await using fakes = await FakeMembers.start();
    await fakes.jobRuns();
    await fakes.cluster.kill([0]);
    const job = await eventually(
      () => fakes.job(1),
      ({ status, executions }) => status === "RUNNING" && executions.length === 2,
    );
    expect(job.quorum).toBe(2);
    await fakes.cluster.kill([1]);
    await eventually(
      () => fakes.job(2),
      ({ status }) => status === "NOT_RUNNING",
    );
  });

  test("change to PASSIVE atomically, and stay ACTIVE while they wait indefinitely for snapshots", async () => {
    await using fakes = await FakeMembers.start();
    await fakes.jobRuns();
    await fakes.post(2, "/fake/controls", '{"refusePassive":true}');
    expect(await fakes.changeState("passive")).toMatch(/^500 .*refuses to become PASSIVE/);
    await fakes.jobRuns();
    await fakes.post(2, "/fake/controls", '{"refusePassive":false,"holdSnapshots":true}');
    for (const index of [0, 1]) await fakes.post(index, "/fake/controls", '{"holdSnapshots":true}');
    const pendingChange = fakes.changeState("passive", 1);
    await eventually(
      () => fakes.job(),
      ({ status }) => status === "COMPLETING",
    );
    expect(await fakes.get(0, "/hazelcast/health/cluster-state")).toBe("ACTIVE");
    for (const index of allOrdinals) await fakes.post(index, "/fake/controls", '{"holdSnapshots":false}');
    expect(await pendingChange).toContain('"success"');
  });
});

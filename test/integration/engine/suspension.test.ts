import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { createEngineJobs } from "../../../src/engine/jobs/client.ts";
import type { JobFacts } from "../../../src/jetcluster/core/model/jobs/engine-job-facts.ts";
import { wasSuspendedByMemberLoss } from "../../../src/jetcluster/core/model/jobs/infer-suspension-cause.ts";
import { hasDamagedSnapshot } from "../../../src/jetcluster/core/model/jobs/job-status-queries.ts";
import { eventually } from "./eventually.ts";
import { clusterName, enginesToTest, startCluster, type TestCluster, type TestMember } from "./members.ts";
import { createTestJobObserver } from "./seen-jobs.ts";

const engine = createEngineJobs({ addresses: podOrLoopbackAddresses() });
const signal = new AbortController().signal;

describe.each(enginesToTest())("jobs without auto-scaling on three %s members", (version) => {
  let cluster: TestCluster;
  let liveMembers: TestMember[];
  let observeJobFacts = createTestJobObserver();
  const jobs = { fixed: "", mine: "" };

  const readJobFacts = async (id: string): Promise<JobFacts | undefined> => {
    const facts = await observeJobFacts(liveMembers);
    return facts.known ? facts.jobs.find((job) => job.id === id) : undefined;
  };
  const waitForJob = async (id: string, accept: (job: JobFacts) => boolean) =>
    (await eventually(
      () => readJobFacts(id),
      (job) => job !== undefined && accept(job),
    )) as JobFacts;
  const waitForStatus = (id: string, status: JobFacts["status"]) => waitForJob(id, (job) => job.status === status);
  const target = () => ({ address: liveMembers.at(-1)!.address, clusterName });
  const submit = (name: string) => liveMembers[1]!.command(`submit ${name} EXACTLY_ONCE false false 13000 10 100`);
  const removeMember = async (member: TestMember, how: "kill" | "leave") => {
    liveMembers = liveMembers.filter((each) => each !== member);
    if (how === "kill") await member.kill();
    else await member.command("leave");
  };
  const resumeAndWait = async (id: string) => {
    await engine.resume(target(), id, signal);
    await waitForStatus(id, "RUNNING");
  };
  /** Waits until the last snapshot is well in the past and the next one is not due yet. */
  const waitUntilBetweenSnapshots = (id: string) =>
    waitForJob(id, ({ snapshot }) => {
      const age = Date.now() - (snapshot?.endedAt ?? 0);
      return age > 8_200 && age < 11_000;
    });

  beforeAll(async () => {
    cluster = await startCluster({ version, size: 3 });
    liveMembers = [...cluster.members];
    jobs.fixed = await submit("fixed");
    jobs.mine = await submit("mine");
    await waitForStatus(jobs.fixed, "RUNNING");
    await waitForStatus(jobs.mine, "RUNNING");
  }, 600_000);

  afterAll(() => cluster?.[Symbol.asyncDispose]());

  test("a job that the user suspends takes a final snapshot, and the suspension is attributed to the user", async () => {
    const before = await waitUntilBetweenSnapshots(jobs.mine);
    await engine.suspend(target(), jobs.mine, signal);
    const after = await waitForStatus(jobs.mine, "SUSPENDED");
    expect(after).toMatchObject({ suspension: "", autoScaling: false, keepsState: true });
    expect(after.snapshot!.id).toBe(before.snapshot!.id + 1);
    expect(wasSuspendedByMemberLoss(after)).toBe(false);
  });

  test("losing a member suspends a job, and the engine reports it like a suspension by the user", async () => {
    const before = await waitUntilBetweenSnapshots(jobs.fixed);
    await removeMember(liveMembers[2]!, "kill");
    const after = await waitForStatus(jobs.fixed, "SUSPENDED");
    expect(after).toMatchObject({ suspension: "", snapshot: before.snapshot });
    expect(wasSuspendedByMemberLoss(after)).toBe(true);
    expect(wasSuspendedByMemberLoss((await readJobFacts(jobs.mine))!)).toBe(false);
  });

  test("a newly started operator also distinguishes the two suspensions", async () => {
    observeJobFacts = createTestJobObserver();
    const fixed = await waitForStatus(jobs.fixed, "SUSPENDED");
    expect(fixed.lastActive).toBeUndefined();
    expect(wasSuspendedByMemberLoss(fixed)).toBe(true);
    expect(wasSuspendedByMemberLoss((await readJobFacts(jobs.mine))!)).toBe(false);
  });

  test("a resumed job continues and reports a newer snapshot", async () => {
    const before = (await readJobFacts(jobs.fixed))!;
    await resumeAndWait(jobs.fixed);
    await waitForJob(jobs.fixed, ({ snapshot }) => snapshot!.id > before.snapshot!.id);
  });

  test("a graceful shutdown of the master also suspends the job", async () => {
    liveMembers.push(await cluster.add());
    const before = await waitForStatus(jobs.fixed, "RUNNING");
    await removeMember(liveMembers[0]!, "leave");
    const after = await waitForStatus(jobs.fixed, "SUSPENDED");
    expect(after.suspension).toBe("");
    expect(after.snapshot!.id).toBeGreaterThan(before.snapshot!.id);
    await resumeAndWait(jobs.fixed);
  });

  test("a damaged snapshot suspends the job with a specific cause", async () => {
    await engine.suspend(target(), jobs.fixed, signal);
    await waitForStatus(jobs.fixed, "SUSPENDED");
    expect(await liveMembers[0]!.command(`damage ${jobs.fixed}`)).toBe("1");
    await engine.resume(target(), jobs.fixed, signal);
    const after = await waitForJob(jobs.fixed, (job) => job.status === "SUSPENDED" && job.suspension !== "");
    // The message depends on which of the engine's checks detects the damage first.
    expect(after.suspension).toMatch(/is corrupted: it should have \d+ entries|is damaged/);
    expect(wasSuspendedByMemberLoss(after)).toBe(false);
    expect(hasDamagedSnapshot(after)).toBe(true);
  });

  test("a damaged snapshot fails a job without suspend-on-failure, with the same cause if the engine reports one", async () => {
    const frail = await liveMembers[0]!.command("submit frail EXACTLY_ONCE false false 5000 10 100 false");
    await waitForStatus(frail, "RUNNING");
    await engine.suspend(target(), frail, signal);
    await waitForStatus(frail, "SUSPENDED");
    expect(await liveMembers[0]!.command(`damage ${frail}`)).toBe("1");
    await engine.resume(target(), frail, signal);
    const after = await waitForStatus(frail, "FAILED");
    expect(hasDamagedSnapshot(after)).toBe(!version.startsWith("4."));
  });

  test("a crash of the master suspends the job a few seconds later with its existing snapshot", async () => {
    const third = await submit("third");
    const before = await waitForJob(third, (job) => job.status === "RUNNING" && job.snapshot !== undefined);
    await removeMember(liveMembers[0]!, "kill");
    const after = await waitForStatus(third, "SUSPENDED");
    expect(after.suspension).toBe("");
    expect(after.snapshot!.id - before.snapshot!.id).toBeLessThanOrEqual(1);
    expect(wasSuspendedByMemberLoss(after)).toBe(true);
  });
});

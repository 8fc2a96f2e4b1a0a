import { afterEach, describe, expect, test } from "vitest";
import { createLeaderElection, LeaseLostError } from "../../../../src/kube/leader/leader-election.ts";
import { type ManualClock, manualClock } from "../manual-clock.ts";
import { type LeaseServer, leaseServer } from "./lease-server.ts";

let stop = new AbortController();
afterEach(() => stop.abort(new Error("the test ended")));

function candidate(server: LeaseServer, clock: ManualClock, identity: string) {
  stop = new AbortController();
  const { signal } = stop;
  const election = createLeaderElection(server.client, { namespace: "ns", name: "lease", identity, clock });
  let leads = false;
  const lead = () => {
    election.lead(signal).then(
      () => {
        leads = true;
      },
      () => undefined,
    );
  };
  return { election, lead, leads: () => leads };
}

async function startLeader(server = leaseServer(), clock = manualClock()) {
  const first = candidate(server, clock, "first");
  first.lead();
  await clock.pass(0);
  expect(first.leads()).toBe(true);
  return { server, clock, ...first };
}

describe("leader election", () => {
  test("the first candidate creates the lease and becomes the leader", async () => {
    const { server, election } = await startLeader();
    expect(election.mayWrite()).toBe(true);
    expect(server.lease?.spec).toMatchObject({
      holderIdentity: "first",
      leaseDurationSeconds: 15,
      leaseTransitions: 0,
    });
    expect(server.lease?.spec?.renewTime).toMatch(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}Z$/);
  });

  test.each([
    ["was already released when it was first read", ["release", "look"], false],
    ["was released after it was first read", ["look", "release"], true],
    ["was acquired and released by a third replica in between", ["release", "look", "third"], true],
    ["was not read before", ["release"], true],
  ] as const)(
    "a new leader knows whether it follows another leader when the lease %s",
    async (_, steps, followsAnother) => {
      const { server, clock, election } = await startLeader();
      const second = candidate(server, clock, "second");
      const actions = {
        release: () => election.release(),
        look: () => second.election.readBaseline(stop.signal),
        async third() {
          const third = createLeaderElection(server.client, {
            namespace: "ns",
            name: "lease",
            identity: "third",
            clock,
          });
          await third.lead(stop.signal);
          await third.release();
        },
      };
      for (const step of steps) await actions[step]();
      second.lead();
      await clock.pass(0);
      expect([second.leads(), second.election.followsAnother]).toEqual([true, followsAnother]);
    },
  );

  test("reports why it cannot acquire the lease", async () => {
    const server = leaseServer();
    server.fault = "unreachable";
    const clock = manualClock();
    const errors: unknown[] = [];
    stop = new AbortController();
    const options = { namespace: "ns", name: "lease", identity: "first", clock };
    const election = createLeaderElection(server.client, { ...options, onFailed: (error) => errors.push(error) });
    election.lead(stop.signal).catch(() => undefined);
    await clock.pass(3_000);
    expect(errors[0]).toBeInstanceOf(Error);
  });

  test("a candidate may not write before it is the leader", () => {
    expect(candidate(leaseServer(), manualClock(), "first").election.mayWrite()).toBe(false);
  });

  test("the leader keeps the lease by renewing it every two seconds", async () => {
    const { server, clock, election } = await startLeader();
    const second = candidate(server, clock, "second");
    second.lead();
    const before = server.writes;
    await clock.pass(600_000);
    expect(server.writes - before).toBe(300);
    expect([election.mayWrite(), second.leads()]).toEqual([true, false]);
  });

  test("an abandoned lease is taken over one lease duration after its last observed change, and not before", async () => {
    const server = leaseServer();
    const dead = manualClock();
    await startLeader(server, dead);
    const clock = manualClock();
    const second = candidate(server, clock, "second");
    second.lead();
    await clock.pass(14_900);
    expect(second.leads()).toBe(false);
    await clock.pass(3_000);
    expect(second.leads()).toBe(true);
    expect(server.lease?.spec).toMatchObject({ holderIdentity: "second", leaseTransitions: 1 });
  });

  test("ignores the timestamps in the lease, because the clocks of two machines may differ by days", async () => {
    const server = leaseServer();
    await startLeader(server);
    if (server.lease?.spec) server.lease.spec.renewTime = "2001-01-01T00:00:00.000000Z";
    const clock = manualClock();
    const second = candidate(server, clock, "second");
    second.lead();
    await clock.pass(14_900);
    expect(second.leads()).toBe(false);
  });

  test.each(["unreachable", "answers lost"] as const)(
    "with the API server fault '%s', the leader may write only until the renew deadline, then reports the loss",
    async (fault) => {
      const { server, clock, election } = await startLeader();
      server.fault = fault;
      await clock.pass(9_900);
      expect([election.mayWrite(), election.lost.aborted]).toEqual([true, false]);
      await clock.pass(200);
      expect([election.mayWrite(), election.lost.aborted]).toEqual([false, true]);
      expect(election.lost.reason).toBeInstanceOf(LeaseLostError);
      server.fault = "none";
      await clock.pass(60_000);
      expect(election.mayWrite()).toBe(false);
    },
  );

  test("the leader keeps the lease through a short outage", async () => {
    const { server, clock, election } = await startLeader();
    server.fault = "unreachable";
    await clock.pass(7_000);
    server.fault = "none";
    await clock.pass(30_000);
    expect([election.mayWrite(), election.lost.aborted]).toEqual([true, false]);
  });

  test("the leader recognizes its own renewal after the response was lost", async () => {
    const { server, clock, election } = await startLeader();
    server.fault = "answers lost";
    await clock.pass(3_000);
    server.fault = "none";
    await clock.pass(10_000);
    expect([election.mayWrite(), election.lost.aborted]).toEqual([true, false]);
    expect(server.lease?.spec?.leaseTransitions).toBe(0);
  });

  test("leadership ends immediately when the lease names another holder", async () => {
    const { server, clock, election } = await startLeader();
    if (server.lease) server.lease = { ...server.lease, spec: { holderIdentity: "thief", leaseDurationSeconds: 15 } };
    if (server.lease) server.lease.metadata.resourceVersion = "999";
    await clock.pass(2_000);
    expect(election.mayWrite()).toBe(false);
    expect(String(election.lost.reason)).toMatch(/\bthief\b/);
  });

  test("a paused process that resumes too late may not write, even before any timer has fired", async () => {
    const { clock, election } = await startLeader();
    clock.freeze(60_000);
    expect(election.mayWrite()).toBe(false);
    await clock.pass(1);
    expect(election.lost.aborted).toBe(true);
  });

  test("another candidate acquires a released lease on its next attempt", async () => {
    const { server, clock, election } = await startLeader();
    const second = candidate(server, clock, "second");
    second.lead();
    await clock.pass(1_000);
    await election.release();
    expect(election.mayWrite()).toBe(false);
    expect(server.lease?.spec).toMatchObject({ holderIdentity: "", leaseDurationSeconds: 1 });
    await clock.pass(2_500);
    expect(second.leads()).toBe(true);
    expect(election.lost.aborted).toBe(false);
  });

  test("releasing a lease that was never held, or was lost, writes nothing", async () => {
    const { server, clock, election } = await startLeader();
    const second = candidate(server, clock, "second");
    await second.election.release();
    server.fault = "unreachable";
    await clock.pass(11_000);
    server.fault = "none";
    const before = server.writes;
    await election.release();
    expect(server.writes).toBe(before);
  });

  test("only one of two candidates that find no lease becomes the leader", async () => {
    const server = leaseServer();
    const clock = manualClock();
    const both = ["first", "second"].map((identity) => candidate(server, clock, identity));
    for (const one of both) one.lead();
    await clock.pass(10_000);
    expect(both.filter((one) => one.election.mayWrite())).toHaveLength(1);
  });

  test("rejects durations without a safety margin, and reports their names and values", () => {
    const options = { namespace: "ns", name: "lease", identity: "a", leaseMillis: 10_000, renewDeadlineMillis: 10_000 };
    expect(() => createLeaderElection(leaseServer().client, options)).toThrow(/\b10000 ms\b.*\b10000 ms\b/);
  });
});

import { expect, test } from "vitest";
import type { TerminationClient } from "../../../../../src/engine/instruct-terminating-member.ts";
import type { EngineJobs } from "../../../../../src/engine/jobs/client.ts";
import { type Answer, known, unknown } from "../../../../../src/engine/known-or-unknown.ts";
import type { EngineRest, MemberAddress, MemberHealth } from "../../../../../src/engine/rest/client.ts";
import {
  CommandRejectedError,
  createEngineCommands,
} from "../../../../../src/jetcluster/controller/apply/send-engine-commands.ts";
import { createRejectedWrites } from "../../../../../src/runtime/rejected-write-backoff.ts";
import { naming } from "../../../../naming.ts";
import { addressAt, now, observe } from "../../core/observation-fixture.ts";

const { signal } = new AbortController();
const agents = { instruct: async () => unknown("NoAnswer", "timeout") } as unknown as TerminationClient;
const health = { nodeState: "ACTIVE", clusterSafe: true, migrationQueueSize: 0, clusterSize: 3 } as const;

/** Requests the state PASSIVE from members that give this response. */
function requestPassive(response: Awaited<ReturnType<EngineRest["changeState"]>>): Promise<void> {
  const rest = { changeState: async () => response } as unknown as EngineRest;
  return createEngineCommands(rest, {} as EngineJobs, agents).changeState(observe({ size: 3 }), "PASSIVE", signal);
}

const refused: Answer<never> = unknown("Refused", "status 500, member x refuses");

test("reports a rejected state change with the engine's message, and records it for the next reconcile", async () => {
  await expect(requestPassive(refused)).rejects.toThrow(/PASSIVE: Refused: status 500, member x refuses$/);
  await expect(requestPassive(refused)).rejects.toThrow(CommandRejectedError);
  const rejectedWrites = createRejectedWrites(() => undefined);
  const writes = rejectedWrites.begin("effect", { now: 0, generation: 1 });
  const request = { object: "Engine/orders", effect: "ChangeClusterState" };
  expect(await writes.attempt(request, () => requestPassive(refused))).toBeUndefined();
  writes.end();
  expect(rejectedWrites.current()).toEqual([
    { ...request, message: naming(/PASSIVE: Refused: status 500, member x refuses$/) },
  ]);
});

test("reports a rejected job command, and retries one that got no response", async () => {
  const resume = (response: Answer<never>) => {
    const jobs = { resume: async () => response } as unknown as EngineJobs;
    return createEngineCommands({} as EngineRest, jobs, agents).resumeJob(observe({ size: 3 }), "r", signal);
  };
  await expect(resume(unknown("Refused", "Job r not yet discovered"))).rejects.toThrow(CommandRejectedError);
  await expect(resume(unknown("NoAnswer", "connection refused"))).rejects.not.toThrow(CommandRejectedError);
});

test("fails before the pods of a group are deleted if a member does not confirm its release", async () => {
  const observation = observe({ size: 5 });
  const commands = createEngineCommands({} as EngineRest, {} as EngineJobs, agents);
  await expect(commands.announceGroup(observation, observation.pods.slice(3), signal)).rejects.toThrow("orders-3");
});

test("records which job the engine refused to suspend", async () => {
  const commands = createEngineCommands(
    {} as EngineRest,
    { suspend: async () => refused } as unknown as EngineJobs,
    agents,
  );
  const writes = createRejectedWrites(() => undefined).begin("effect", { now: 0, generation: 1 });
  await writes.attempt({ object: "Engine/orders" }, () =>
    commands.suspendJob(observe({ size: 3 }), { job: "r" }, signal),
  );
  expect(writes.rejected()).toMatchObject([{ subject: "r" }]);
});

test("ignores a missing or successful response to a state change, because the state is verified by observation", async () => {
  await requestPassive(unknown("NoAnswer", "no complete answer within 10000 ms"));
  await requestPassive(known({ changed: true, state: "PASSIVE" }));
  await requestPassive(known({ changed: false, state: "PASSIVE" }));
});

test("checks that every member still reports PASSIVE, skips a pod that is not a member, and counts no response as a mismatch", async () => {
  const responses: Record<string, Answer<MemberHealth>> = {
    [addressAt(0)]: known({ ...health, clusterState: "PASSIVE" }),
    [addressAt(1)]: known({ ...health, clusterState: "ACTIVE" }),
    [addressAt(2)]: unknown("NoAnswer", "no complete answer within 5000 ms"),
  };
  const rest = { health: async ({ host }: MemberAddress) => responses[host] } as unknown as EngineRest;
  const longAgo = now - 3_600_000;
  const pod = { 3: { address: undefined }, 4: { address: undefined, ready: false, createdAt: longAgo } };
  const mismatches = await createEngineCommands(rest, {} as EngineJobs, agents).contradicting(
    observe({ size: 5, pod, subclusters: [[0, 1, 2, 3]] }),
    "PASSIVE",
    signal,
  );
  expect(mismatches).toEqual([naming("orders-1", "ACTIVE"), naming("orders-2"), naming("orders-3")]);
});

test("addresses members by their current cluster name, not by a new name in the spec", async () => {
  const names: string[] = [];
  const rest = {
    changeState: async (_: unknown, { clusterName }: { clusterName: string }) => {
      names.push(clusterName);
      return known({ changed: true, state: "PASSIVE" });
    },
  } as unknown as EngineRest;
  const jobs = {
    suspend: async ({ clusterName }: { clusterName: string }) => {
      names.push(clusterName);
      return known(undefined);
    },
  } as unknown as EngineJobs;
  const renamed = observe({ size: 3, spec: { clusterName: "new" }, statefulSet: { clusterName: "old" } });
  const commands = createEngineCommands(rest, jobs, agents);
  await commands.changeState(renamed, "PASSIVE", signal);
  await commands.suspendJob(renamed, { job: "0000-0000-0000-0001" }, signal);
  expect(names).toEqual(["old", "old"]);
});

import { expect, test } from "vitest";
import { type Answer, known, unknown } from "../../../src/engine/answer.ts";
import type { EngineJobs } from "../../../src/engine/jobs/client.ts";
import type { EngineRest, MemberAddress, MemberHealth } from "../../../src/engine/rest/client.ts";
import { CommandRefused, createEngineCommands } from "../../../src/jetcluster/controller/apply/engine-commands.ts";
import { createRejectedWrites } from "../../../src/jetcluster/controller/rejected-writes.ts";
import { naming } from "../../naming.ts";
import { addressOf, now, observe } from "../core/observation-fixture.ts";

const { signal } = new AbortController();
const health = { nodeState: "ACTIVE", clusterSafe: true, migrationQueueSize: 0, clusterSize: 3 } as const;

/** Asks for PASSIVE of members that answer so. */
function passive(answer: Awaited<ReturnType<EngineRest["changeState"]>>): Promise<void> {
  const rest = { changeState: async () => answer } as unknown as EngineRest;
  return createEngineCommands(rest, {} as EngineJobs).changeState(observe({ size: 3 }), "PASSIVE", signal);
}

const refused: Answer<never> = unknown("Refused", "status 500, member x refuses");

test("a change of state that the engine refuses is told with its words, and known to the next pass", async () => {
  await expect(passive(refused)).rejects.toThrow(/PASSIVE: Refused: status 500, member x refuses$/);
  await expect(passive(refused)).rejects.toThrow(CommandRefused);
  const refusals = createRejectedWrites(() => undefined);
  const writes = refusals.begin("shop/orders", "effect", { now: 0, generation: 1 });
  const what = { object: "Engine/orders", effect: "ChangeClusterState" };
  expect(await writes.attempt(what, () => passive(refused))).toBeUndefined();
  writes.end();
  expect(refusals.of("shop/orders")).toEqual([
    { ...what, says: naming(/PASSIVE: Refused: status 500, member x refuses$/) },
  ]);
});

test("a job's command that is refused is told, too; one that nobody answered is tried again", async () => {
  const resume = (answer: Answer<never>) => {
    const jobs = { resume: async () => answer } as unknown as EngineJobs;
    return createEngineCommands({} as EngineRest, jobs).resumeJob(observe({ size: 3 }), "r", signal);
  };
  await expect(resume(unknown("Refused", "Job r not yet discovered"))).rejects.toThrow(CommandRefused);
  await expect(resume(unknown("NoAnswer", "connection refused"))).rejects.not.toThrow(CommandRefused);
});

test("no answer proves nothing, and neither does a yes or a no to the same state: the state is watched", async () => {
  await passive(unknown("NoAnswer", "no complete answer within 10000 ms"));
  await passive(known({ changed: true, state: "PASSIVE" }));
  await passive(known({ changed: false, state: "PASSIVE" }));
});

test("every pod but one that is no member is asked whether it still says PASSIVE; no answer counts as another", async () => {
  const answers: Record<string, Answer<MemberHealth>> = {
    [addressOf(0)]: known({ ...health, clusterState: "PASSIVE" }),
    [addressOf(1)]: known({ ...health, clusterState: "ACTIVE" }),
    [addressOf(2)]: unknown("NoAnswer", "no complete answer within 5000 ms"),
  };
  const rest = { health: async ({ host }: MemberAddress) => answers[host] } as unknown as EngineRest;
  const longAgo = now - 3_600_000;
  const pod = { 3: { address: undefined }, 4: { address: undefined, ready: false, createdAt: longAgo } };
  const said = await createEngineCommands(rest, {} as EngineJobs).contradicting(
    observe({ size: 5, pod, islands: [[0, 1, 2, 3]] }),
    "PASSIVE",
    signal,
  );
  expect(said).toEqual([naming("orders-1", "ACTIVE"), naming("orders-2"), naming("orders-3")]);
});

test("members are called by the name that they have, not by one that the spec asks for by now", async () => {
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
  const commands = createEngineCommands(rest, jobs);
  await commands.changeState(renamed, "PASSIVE", signal);
  await commands.suspendJob(renamed, { job: "0000-0000-0000-0001" }, signal);
  expect(names).toEqual(["old", "old"]);
});

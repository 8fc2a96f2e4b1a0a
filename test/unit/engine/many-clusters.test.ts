import process from "node:process";
import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { podOrLoopbackAddresses } from "../../../src/engine/addresses.ts";
import { createEngineJobs } from "../../../src/engine/jobs/client.ts";
import { type FakeMember, fakeMember, membersReply, memberUuid, type Reply } from "./fake-member.ts";

const addresses = podOrLoopbackAddresses();
const jobs = createEngineJobs({ addresses });
/** For members that never answer. */
const impatient = createEngineJobs({ addresses, limits: { totalMillis: 100 } });
const type = { authenticate: 0x000100, members: 0x000300, summaries: 0xfe0f00 };
const silent: Reply = { raw: () => undefined };
const clusters = 100;
const rounds = 20;

/** One member of each cluster. Every tenth never answers, and every tenth has gone. */
async function startMembers(): Promise<FakeMember[]> {
  const well = { [type.members]: membersReply([memberUuid]), [type.summaries]: { fields: [[]] } };
  const starting = Array.from({ length: clusters }, (_, index) =>
    fakeMember(index % 10 === 0 ? { [type.authenticate]: silent } : well),
  );
  const members = await Promise.all(starting);
  for (const gone of members.filter((_, index) => index % 10 === 1)) await gone[Symbol.asyncDispose]();
  return members;
}

/** What would keep this process alive: as many of each kind. */
function held(kind: RegExp): number {
  return process.getActiveResourcesInfo().filter((each) => kind.test(each)).length;
}

test("thousands of questions to many clusters leave no connection and no timer behind", async () => {
  const { signal } = new AbortController();
  const members = await startMembers();
  const answers = { known: 0, unknown: 0 };
  for (let round = 0; round < rounds; round += 1) {
    const asking = members.map(({ address }, index) =>
      (index % 10 === 0 ? impatient : jobs).list({ address, clusterName: "orders" }, signal),
    );
    for (const { known } of await Promise.all(asking)) answers[known ? "known" : "unknown"] += 1;
  }
  expect(answers).toEqual({ known: 0.8 * clusters * rounds, unknown: 0.2 * clusters * rounds });
  await Promise.all(members.map((member) => member.allClosed()));
  await setImmediate();
  expect(held(/^TCP(Socket|Connect)Wrap$/)).toBe(0);
  // The test runner has one or two of its own; each question had two.
  expect(held(/^Timeout$/)).toBeLessThan(10);
  await Promise.all(members.map((member) => member[Symbol.asyncDispose]()));
}, 120_000);

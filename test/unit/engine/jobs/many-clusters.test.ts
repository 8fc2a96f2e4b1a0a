import process from "node:process";
import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { podOrLoopbackAddresses } from "../../../../src/engine/allowed-address-policy.ts";
import { createEngineJobs } from "../../../../src/engine/jobs/client.ts";
import { type FakeMember, fakeMember, membersReply, memberUuid, type Reply } from "../fake-member.ts";

const addresses = podOrLoopbackAddresses();
const jobs = createEngineJobs({ addresses });
/** Used for members that never respond. */
const shortTimeoutClient = createEngineJobs({ addresses, limits: { totalMillis: 100 } });
const type = { authenticate: 0x000100, members: 0x000300, summaries: 0xfe0f00 };
const silent: Reply = { raw: () => undefined };
const clusters = 100;
const rounds = 20;

/** Starts one member for each cluster. One in ten never responds, and another one in ten has shut down. */
async function startMembers(): Promise<FakeMember[]> {
  const healthyReplies = { [type.members]: membersReply([memberUuid]), [type.summaries]: { fields: [[]] } };
  const starting = Array.from({ length: clusters }, (_, index) =>
    fakeMember(index % 10 === 0 ? { [type.authenticate]: silent } : healthyReplies),
  );
  const members = await Promise.all(starting);
  for (const gone of members.filter((_, index) => index % 10 === 1)) await gone[Symbol.asyncDispose]();
  return members;
}

/** Counts the resources of this kind that keep the process alive. */
function countActiveResources(kind: RegExp): number {
  return process.getActiveResourcesInfo().filter((each) => kind.test(each)).length;
}

test("thousands of requests to many clusters leak no connection or timer", async () => {
  const { signal } = new AbortController();
  const members = await startMembers();
  const answers = { known: 0, unknown: 0 };
  for (let round = 0; round < rounds; round += 1) {
    const requests = members.map(({ address }, index) =>
      (index % 10 === 0 ? shortTimeoutClient : jobs).list({ address, clusterName: "orders" }, signal),
    );
    for (const { known } of await Promise.all(requests)) answers[known ? "known" : "unknown"] += 1;
  }
  expect(answers).toEqual({ known: 0.8 * clusters * rounds, unknown: 0.2 * clusters * rounds });
  await Promise.all(members.map((member) => member.allClosed()));
  await setImmediate();
  expect(countActiveResources(/^TCP(Socket|Connect)Wrap$/)).toBe(0);
  // The test runner has one or two timers of its own. Each request created two.
  expect(countActiveResources(/^Timeout$/)).toBeLessThan(10);
  await Promise.all(members.map((member) => member[Symbol.asyncDispose]()));
}, 120_000);

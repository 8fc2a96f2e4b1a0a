import { expect, test } from "vitest";
import { podOrLoopbackAddresses } from "../../../src/engine/addresses.ts";
import { createPooledJobsClient } from "../../../src/engine/jobs/client.ts";
import { clusterId, fakeMember, membersReply, memberUuid, type Reply } from "./fake-member.ts";

const { signal } = new AbortController();
const [authenticate, listen, list] = [0x000100, 0x000300, 0xfe0f00];
const addresses = podOrLoopbackAddresses();
const noJobs = { fields: [[]] };
const eventsOf = (reply: Reply) => ("events" in reply ? (reply.events ?? []) : []);

test("one connection serves all lists until it is hung up, and an event of an earlier list is not taken for news", async () => {
  let members = [memberUuid];
  await using member = await fakeMember({
    [listen]: (question) => ({ events: [1, 2].flatMap(() => eventsOf(membersReply(members)(question))) }),
    [list]: noJobs,
  });
  const [jobs, asked] = [createPooledJobsClient({ addresses }), { address: member.address, clusterName: "orders" }];
  expect(await jobs.list(asked, signal)).toMatchObject({ value: { members } });
  members = [memberUuid, clusterId];
  expect(await jobs.list(asked, signal)).toMatchObject({ value: { members } });
  expect(member.asked).toEqual([authenticate, listen, list, listen, list]);
  jobs.hangUp(member.address);
  await member.allClosed();
});

test("silence is no answer; after it, and for another cluster's name, there is a new connection", async () => {
  let reply: Reply = { raw: () => {} };
  await using member = await fakeMember({ [listen]: membersReply([memberUuid]), [list]: () => reply });
  const jobs = createPooledJobsClient({ addresses });
  const ask = (clusterName: string) => jobs.list({ address: member.address, clusterName }, signal);
  expect(await ask("orders")).toMatchObject({ why: "NoAnswer" });
  reply = noJobs;
  expect([await ask("orders"), await ask("others")]).toMatchObject([{ known: true }, { known: true }]);
  expect(member.asked.filter((type) => type === authenticate)).toHaveLength(3);
});

test("an address that is refused is not dialled", async () => {
  await using member = await fakeMember({});
  const answer = await createPooledJobsClient().list({ address: member.address, clusterName: "orders" }, signal);
  expect([answer, member.asked]).toMatchObject([{ why: "Refused" }, []]);
});

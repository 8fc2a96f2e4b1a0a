import { expect, test } from "vitest";
import { podOrLoopbackAddresses } from "../../../../src/engine/allowed-address-policy.ts";
import { createPooledJobsClient } from "../../../../src/engine/jobs/client.ts";
import { clusterId, fakeMember, membersReply, memberUuid, type Reply } from "../fake-member.ts";

const { signal } = new AbortController();
const [authenticate, listen, list] = [0x000100, 0x000300, 0xfe0f00];
const addresses = podOrLoopbackAddresses();
const noJobs = { fields: [[]] };
const replyEvents = (reply: Reply) => ("events" in reply ? (reply.events ?? []) : []);

test("reuses one connection until it is closed, and ignores stale events from an earlier request", async () => {
  let members = [memberUuid];
  await using member = await fakeMember({
    [listen]: (request) => ({ events: [1, 2].flatMap(() => replyEvents(membersReply(members)(request))) }),
    [list]: noJobs,
  });
  const [jobs, target] = [createPooledJobsClient({ addresses }), { address: member.address, clusterName: "orders" }];
  expect(await jobs.list(target, signal)).toMatchObject({ value: { members } });
  members = [memberUuid, clusterId];
  expect(await jobs.list(target, signal)).toMatchObject({ value: { members } });
  expect(member.requests).toEqual([authenticate, listen, list, listen, list]);
  jobs.closeConnection(member.address);
  await member.allClosed();
});

test("opens a new connection after a timeout and for a different cluster name", async () => {
  let reply: Reply = { raw: () => {} };
  await using member = await fakeMember({ [listen]: membersReply([memberUuid]), [list]: () => reply });
  const jobs = createPooledJobsClient({ addresses });
  const listJobs = (clusterName: string) => jobs.list({ address: member.address, clusterName }, signal);
  expect(await listJobs("orders")).toMatchObject({ why: "NoAnswer" });
  reply = noJobs;
  expect([await listJobs("orders"), await listJobs("others")]).toMatchObject([{ known: true }, { known: true }]);
  expect(member.requests.filter((type) => type === authenticate)).toHaveLength(3);
});

test("does not connect to an address that the policy refuses", async () => {
  await using member = await fakeMember({});
  const answer = await createPooledJobsClient().list({ address: member.address, clusterName: "orders" }, signal);
  expect([answer, member.requests]).toMatchObject([{ why: "Refused" }, []]);
});

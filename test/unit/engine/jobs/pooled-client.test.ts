import { expect, onTestFinished, test, vi } from "vitest";
import { podOrLoopbackAddresses } from "../../../../src/engine/allowed-address-policy.ts";
import { createEngineJobs, createPooledJobsClient } from "../../../../src/engine/jobs/client.ts";
import { mapKeys } from "../../../../src/engine/protocol/messages/maps.ts";
import { sessionPool } from "../../../../src/engine/protocol/session-pool.ts";
import {
  clusterId,
  fakeMember,
  membersReply,
  membersReplyWithAddresses,
  memberUuid,
  type Reply,
} from "../fake-member.ts";

const { signal } = new AbortController();
const authenticate = 0x000100;
const listen = 0x000300;
const list = 0xfe0f00;
const addresses = podOrLoopbackAddresses();
const noJobs = { fields: [[]] };
const replyEvents = (reply: Reply) => ("events" in reply ? (reply.events ?? []) : []);

test("reuses one connection until it is closed, and ignores stale events from an earlier request", async () => {
  let members = [memberUuid];
  await using member = await fakeMember({
    [listen]: (request) => ({ events: [1, 2].flatMap(() => replyEvents(membersReply(members)(request))) }),
    [list]: noJobs,
  });
  const jobs = createPooledJobsClient({ addresses });
  const target = { address: member.address, clusterName: "orders" };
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

test.each([
  ["leaves out a lite member", clusterId, { value: { members: [memberUuid] } }],
  ["does not trust the empty list of a lite master", memberUuid, { known: false, why: "Refused" }],
])("%s", async (_, demoted, expected) => {
  const members = [memberUuid, clusterId].map((uuid) => ({
    uuid,
    host: "10.0.0.1",
    port: 5701,
    lite: uuid === demoted,
  }));
  await using member = await fakeMember({ [listen]: membersReplyWithAddresses(members), [list]: noJobs });
  const target = { address: member.address, clusterName: "orders" };
  expect(await createPooledJobsClient({ addresses }).list(target, signal)).toMatchObject(expected);
});

test("logs in once for a burst of reads, and closes the connection afterward", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  let reply: Reply = noJobs;
  await using member = await fakeMember({ [mapKeys("").type]: () => reply });
  const jobs = createEngineJobs({ addresses });
  const target = { address: member.address, clusterName: "orders", sharesConnections: true };
  const read = async (change = {}) => (await jobs.exportedSnapshots({ ...target, ...change }, signal)).known;
  const logins = () => member.requests.filter((type) => type === authenticate).length;
  expect([await read(), await read(), await read(), logins()]).toEqual([true, true, true, 1]);
  expect([await read({ sharesConnections: false }), await read({ clusterName: "other" }), logins()]).toEqual([
    true,
    true,
    3,
  ]);
  reply = { raw: (socket) => socket.destroy() };
  expect(await read()).toBe(false);
  reply = noJobs;
  expect([...(await Promise.all([read(), read()])), logins()]).toEqual([true, true, 5]);
  vi.advanceTimersByTime(50_000);
  vi.useRealTimers();
  await member.allClosed();
});

test("shares a connection between clients, and applies the size limit to each session", async () => {
  await using member = await fakeMember({ [listen]: membersReply([memberUuid]), [list]: noJobs });
  const target = { address: member.address, clusterName: "orders" };
  const listWithin = (receivedBytes: number) =>
    createPooledJobsClient({ addresses, limits: { receivedBytes } }).list(target, signal);
  for (let round = 0; round < 50; round++) expect(await listWithin(1_000)).toMatchObject({ known: true });
  expect(await listWithin(10)).toMatchObject({ why: "Malformed" });
  expect(member.requests.filter((type) => type === authenticate)).toHaveLength(1);
});

test("keeps no idle, busy or later connection to a drained member, until the drain expires", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  await using member = await fakeMember({ [listen]: membersReply([memberUuid]), [list]: noJobs });
  const { address } = member;
  const listJobs = () => createPooledJobsClient({ addresses }).list({ address, clusterName: "orders" }, signal);
  await Promise.all([listJobs(), listJobs()]);
  const busy = listJobs();
  sessionPool.drain(address);
  expect([await busy, await listJobs()]).toMatchObject([{ known: true }, { known: true }]);
  expect(sessionPool.hasIdle(address)).toBe(false);
  vi.advanceTimersByTime(30_000);
  await listJobs();
  expect(sessionPool.hasIdle(address)).toBe(true);
});

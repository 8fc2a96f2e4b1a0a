import { expect, test, vi } from "vitest";
import { known } from "../../../../../src/engine/known-or-unknown.ts";
import { createTerminationSource } from "../../../../../src/jetcluster/controller/loss/instruct-deleted-members.ts";
import { type Case, formedLedger, now, observe } from "../../core/observation-fixture.ts";

const since = new Date(now).toISOString();
const ledger = formedLedger(3, { changing: { since, at: since, replicas: 3, to: 3, rollout: true } });
const outdated = { templateHash: "earlier" };
const leaving = { ...outdated, terminating: true };

const fakeClient = () => ({
  instruct: vi.fn(async () => known(true)),
  postponeRescale: vi.fn(async () => undefined),
  lowerQuorums: async () => known(true),
});

test.each<[string, number, Case]>([
  ["with more of a rolling update to follow", 2, { ledger, pod: { 0: outdated, 2: leaving } }],
  ["as the last of a rolling update", 0, { ledger, pod: { 2: leaving } }],
  ["outside of a rolling update", 0, { pod: { 0: outdated, 2: leaving } }],
])("when a member leaves %s, %i members postpone the restart of jobs", async (_, notified, situation) => {
  const client = fakeClient();
  const source = createTerminationSource({ client, isLeader: () => true, namespaceTerminating: async () => false });
  const state = {};
  const observation = observe({ size: 3, ...situation });
  for (const later of [0, 10_000])
    await source.observe(state, { ...observation, now: now + later }, new AbortController().signal);
  expect(client.postponeRescale).toHaveBeenCalledTimes(notified);
});

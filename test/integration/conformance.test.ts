/** Checks that the fake Enterprise member responds to the operator's requests in the same way as a real member. */

import { beforeAll, expect, test } from "vitest";
import { differences, recordBehavior } from "../conformance/compare.ts";
import { startFakeCluster } from "../conformance/fake-cluster.ts";
import type { Behavior } from "../conformance/target.ts";
import { clusterName, startCluster } from "./engine/members.ts";

const jobName = "counter";
const size = 3;

const version = "5.7.0";

let fake: Behavior;
let real: Behavior;

beforeAll(async () => {
  await using fakeCluster = await startFakeCluster({ size, clusterName });
  await fakeCluster.submit(jobName);
  fake = await recordBehavior({ clusterName, members: fakeCluster.members, jobName }, { leave: true });
  await using realCluster = await startCluster({ version, size });
  await realCluster.members[0]!.command(`submit ${jobName} EXACTLY_ONCE true true 2000 10 100`);
  const members = realCluster.members.map(({ address }) => address);
  real = await recordBehavior({ clusterName, members, jobName }, { leave: true });
}, 900_000);

test(`the fake Enterprise member and the real ${version} answer every question in the same way`, () => {
  expect(Object.keys(fake)).toEqual(Object.keys(real));
  expect(Object.keys(real).length).toBeGreaterThan(70);
  expect(differences(real, fake)).toEqual([]);
});

/** Promotes a running Kafka job with two maps to another cluster by applying one JetJob. Each test continues from the previous one. */

import { afterAll, beforeAll, expect, test } from "vitest";
import { naming } from "../../naming.ts";
import { nextReader } from "../support/archive/archived-clusters.ts";
import { connectionTarget } from "../support/jobs/job-cluster.ts";
import { accounts, findWrongTotals, type Total } from "../support/jobs/kafka.ts";
import { mapsJob, preparePromotion } from "../support/jobs/promotion.ts";

const namespace = "jet-e2e-promotion";
const polling = { timeout: 120_000, interval: 1_000 };
const resources = new AsyncDisposableStack();
let setup: Awaited<ReturnType<typeof preparePromotion>>;

beforeAll(async () => {
  setup = await preparePromotion(namespace, resources);
}, 1_200_000);
afterAll(() => resources.disposeAsync());

const inOrder = (totals: readonly Total[]) => totals.toSorted((a, b) => a.count - b.count);

test("the copy continues with exact results and complete maps, while the original runs unharmed", async () => {
  const { production, staging, original, promoted, traffic, output, s3, copy } = setup;
  await promoted.apply({ ...mapsJob("promoted"), startFrom: { token: "1", copy: { ...copy, s3 } } });
  expect((await promoted.ready()).status?.startFrom).toMatchObject({
    ...{ result: "Applied", copy: expect.stringMatching(/^backup-1-/) },
    maps: [{ name: "history" }, { name: "first", entries: accounts.length }],
    message: expect.not.stringContaining("only the names of the stages"),
  });
  const last = (await traffic.sendUntil(Number.MAX_SAFE_INTEGER)) + 20;
  await traffic.sendUntil(last);
  for (const each of [traffic, output]) {
    const finished = async () => (await each.totals()).filter(({ count }) => count === last).length;
    await expect.poll(finished, polling).toBe(accounts.length);
  }

  const staged = inOrder(await traffic.totals());
  expect([findWrongTotals(staged), staged.length]).toEqual([[], last * accounts.length]);
  expect((await original.ready()).status).toMatchObject({ restarts: 0, revision: 1 });
  expect((await staging.kubectl("logs", "staging-0")).match(/Start executing job 'totals'/g)).toHaveLength(1);
  const continued = inOrder(await output.totals());
  for (const account of accounts) {
    const [own, all] = [continued, staged].map((totals) => totals.filter((each) => each.account === account));
    expect(own?.[0]?.count).toBeGreaterThan(5);
    expect(own).toEqual(all?.slice(-(own?.length ?? 0)));
  }

  const reader = await nextReader(undefined, connectionTarget(production, "5.7.0"));
  resources.defer(() => reader.stop());
  const read = async (map: string): Promise<Total[]> =>
    (await reader.entries(map)).map(([key, value]) => ({
      account: String(key).split("/")[0],
      ...JSON.parse(String(value)),
    }));
  const history = inOrder(await read("history"));
  expect([findWrongTotals(history), history.length]).toEqual([[], last * accounts.length]);
  expect((await read("first")).map(({ total }) => total)).toEqual(accounts.map(() => 1));
});

test("a new token never overwrites the maps, and a start from the other cluster's volume works without them", async () => {
  const { staging, promoted, copy } = setup;
  const fromVolume = { ...copy, cluster: staging.name };
  await promoted.apply({ ...mapsJob("promoted"), startFrom: { token: "2", copy: fromVolume } });
  const isRefused = ({ status }: Awaited<ReturnType<typeof promoted.read>>) =>
    status?.blockedBy?.[0]?.check === "CopyUnavailable";
  expect((await promoted.waitFor("the refusal", isRefused)).status).toMatchObject({
    ...{ revision: 1, jobStatus: "RUNNING" },
    blockedBy: [{ observed: naming('"history"', "clear it") }],
  });
  await promoted.apply({
    ...mapsJob("promoted"),
    startFrom: { token: "2", copy: { ...fromVolume, maps: [{ name: "first" }] } },
  });
  expect((await promoted.ready()).status?.startFrom).toMatchObject({ token: "2", result: "Applied" });
});

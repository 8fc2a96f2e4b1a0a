import { expect, test } from "vitest";
import { createRejectedWrites } from "../../../../src/jetcluster/controller/rejected-writes.ts";
import type { RejectedRequest } from "../../../../src/jetcluster/core/model/observation.ts";
import { apiError } from "../../../../src/kube/errors.ts";

const key = "shop/orders";
const service = { object: "Service/orders" };
const forbidden = () => Promise.reject(apiError("PATCH service", 403, { reason: "Forbidden", message: "over quota" }));

/** Returns a tracker of rejected writes. Its `pass` method simulates one reconcile that tries to write the Service. */
function harness() {
  const told: RejectedRequest[] = [];
  const refusals = createRejectedWrites((_, rejection) => told.push(rejection));
  let tries = 0;
  return {
    refusals,
    told,
    tries: () => tries,
    async pass(now: number, write: () => Promise<unknown>, generation = 1) {
      const writes = refusals.begin(key, "children", { now, generation });
      await writes.attempt(service, () => {
        tries += 1;
        return write();
      });
      return writes.end();
    },
  };
}

test("keeps a rejection for the next reconcile, logs it once, and reports a change only when it appears or clears", async () => {
  const { refusals, told, pass } = harness();
  expect(await pass(0, forbidden)).toBe(true);
  expect(refusals.of(key)).toEqual([{ object: "Service/orders", says: "over quota" }]);
  expect(await pass(100_000, forbidden)).toBe(false);
  expect(told).toHaveLength(1);
  expect(await pass(200_000, async () => "written")).toBe(true);
  expect(refusals.of(key)).toEqual([]);
});

test("retries a rejected write with exponential backoff of at most a minute", async () => {
  const { pass, tries } = harness();
  const triedAt: number[] = [];
  for (let now = 0; now <= 300_000; now += 1_000) {
    const before = tries();
    await pass(now, forbidden);
    if (tries() > before) triedAt.push(now / 1_000);
  }
  expect(triedAt).toEqual([0, 2, 6, 14, 30, 62, 122, 182, 242]);
});

test("retries a rejected write after the clock was set back", async () => {
  const { pass, tries } = harness();
  await pass(7_200_000, forbidden);
  await pass(0, forbidden);
  expect(tries()).toBe(2);
});

test("retries immediately after the spec is edited", async () => {
  const { refusals, pass } = harness();
  await pass(0, forbidden);
  await pass(1, async () => "written", 2);
  expect(refusals.of(key)).toEqual([]);
});

test("forgets the rejection of a child that is no longer desired", async () => {
  const { refusals, pass } = harness();
  await pass(0, forbidden);
  expect(refusals.begin(key, "children", { now: 1, generation: 2 }).end()).toBe(true);
  expect(refusals.of(key)).toEqual([]);
});

test("keeps the rejection of an effect when a reconcile only writes children", async () => {
  const { refusals, pass } = harness();
  const effect = { object: "StatefulSet/orders", effect: "Scale" };
  const writes = refusals.begin(key, "effect", { now: 0, generation: 1 });
  await writes.attempt(effect, forbidden);
  writes.end();
  await pass(1, async () => "written");
  expect(refusals.of(key)).toEqual([{ ...effect, says: "over quota" }]);
});

test("treats a conflict as a failed reconcile, not as a rejection", async () => {
  const { refusals, pass } = harness();
  await expect(pass(0, () => Promise.reject(apiError("PATCH", 409, { reason: "Conflict" })))).rejects.toThrow("409");
  expect(refusals.of(key)).toEqual([]);
});

test("records AlreadyExists for a PVC whose name is taken as a rejection, without failing the reconcile", async () => {
  const { refusals, pass } = harness();
  await pass(0, () => Promise.reject(apiError("POST", 409, { reason: "AlreadyExists", message: "exists" })));
  expect(refusals.of(key)).toEqual([{ object: "Service/orders", says: "exists" }]);
});

test("keeps both earlier and new rejections when a reconcile is interrupted", async () => {
  const { refusals, pass } = harness();
  await pass(0, forbidden);
  const writes = refusals.begin(key, "children", { now: 1, generation: 1 });
  await writes.attempt({ object: "ConfigMap/orders" }, forbidden);
  writes.end(true);
  expect(
    refusals
      .of(key)
      .map(({ object }) => object)
      .sort(),
  ).toEqual(["ConfigMap/orders", "Service/orders"]);
});

test("starts the backoff when the response arrives, because a webhook may delay it", async () => {
  let elapsed = 0;
  const refusals = createRejectedWrites(
    () => undefined,
    () => elapsed,
  );
  let tries = 0;
  const slow = async () => {
    tries += 1;
    elapsed += 10_000;
    return forbidden();
  };
  for (const now of [0, 11_000]) {
    const writes = refusals.begin(key, "children", { now, generation: 1 });
    await writes.attempt(service, slow);
    writes.end();
  }
  expect(tries).toBe(1);
});

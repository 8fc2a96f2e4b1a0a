import { expect, test } from "vitest";
import { apiError } from "../../../src/kube/errors.ts";
import { createRejectedWrites, type RejectedWrite } from "../../../src/runtime/rejected-write-backoff.ts";

const service = { object: "Service/orders" };
const forbidden = () => Promise.reject(apiError("PATCH service", 403, { reason: "Forbidden", message: "over quota" }));

/** Returns a tracker of rejected writes. Each call of `reconcile` tries to write the Service. */
function harness() {
  const logged: RejectedWrite[] = [];
  const rejectedWrites = createRejectedWrites((rejection) => logged.push(rejection));
  let tries = 0;
  return {
    rejectedWrites,
    logged,
    tries: () => tries,
    async reconcile(now: number, write: () => Promise<unknown>, generation = 1) {
      const writes = rejectedWrites.begin("children", { now, generation });
      await writes.attempt(service, () => {
        tries += 1;
        return write();
      });
      return writes.end();
    },
  };
}

test("keeps a rejection for the next reconcile, logs it once, and reports a change only when it appears or clears", async () => {
  const { rejectedWrites, logged, reconcile } = harness();
  expect(await reconcile(0, forbidden)).toBe(true);
  expect(rejectedWrites.current()).toEqual([{ object: "Service/orders", message: "over quota" }]);
  expect(await reconcile(100_000, forbidden)).toBe(false);
  expect(logged).toHaveLength(1);
  expect(await reconcile(200_000, async () => "written")).toBe(true);
  expect(rejectedWrites.current()).toEqual([]);
});

test("retries a rejected write with exponential backoff of at most a minute", async () => {
  const { reconcile, tries } = harness();
  const triedAt: number[] = [];
  for (let now = 0; now <= 300_000; now += 1_000) {
    const before = tries();
    await reconcile(now, forbidden);
    if (tries() > before) triedAt.push(now / 1_000);
  }
  expect(triedAt).toEqual([0, 2, 6, 14, 30, 62, 122, 182, 242]);
});

test("retries a rejected write after the clock was set back", async () => {
  const { reconcile, tries } = harness();
  await reconcile(7_200_000, forbidden);
  await reconcile(0, forbidden);
  expect(tries()).toBe(2);
});

test("retries immediately after the spec is edited", async () => {
  const { rejectedWrites, reconcile } = harness();
  await reconcile(0, forbidden);
  await reconcile(1, async () => "written", 2);
  expect(rejectedWrites.current()).toEqual([]);
});

test("forgets the rejection of a child that is no longer desired", async () => {
  const { rejectedWrites, reconcile } = harness();
  await reconcile(0, forbidden);
  expect(rejectedWrites.begin("children", { now: 1, generation: 2 }).end()).toBe(true);
  expect(rejectedWrites.current()).toEqual([]);
});

test("keeps the rejection of an effect when a reconcile only writes children", async () => {
  const { rejectedWrites, reconcile } = harness();
  const effect = { object: "StatefulSet/orders", effect: "Scale" };
  const writes = rejectedWrites.begin("effect", { now: 0, generation: 1 });
  await writes.attempt(effect, forbidden);
  writes.end();
  await reconcile(1, async () => "written");
  expect(rejectedWrites.current()).toEqual([{ ...effect, message: "over quota" }]);
});

test("treats a conflict as a failed reconcile, not as a rejection", async () => {
  const { rejectedWrites, reconcile } = harness();
  await expect(reconcile(0, () => Promise.reject(apiError("PATCH", 409, { reason: "Conflict" })))).rejects.toThrow(
    "409",
  );
  expect(rejectedWrites.current()).toEqual([]);
});

test("records AlreadyExists for a PVC whose name is taken as a rejection, without failing the reconcile", async () => {
  const { rejectedWrites, reconcile } = harness();
  await reconcile(0, () => Promise.reject(apiError("POST", 409, { reason: "AlreadyExists", message: "exists" })));
  expect(rejectedWrites.current()).toEqual([{ object: "Service/orders", message: "exists" }]);
});

test("keeps both earlier and new rejections when a reconcile is interrupted", async () => {
  const { rejectedWrites, reconcile } = harness();
  await reconcile(0, forbidden);
  const writes = rejectedWrites.begin("children", { now: 1, generation: 1 });
  await writes.attempt({ object: "ConfigMap/orders" }, forbidden);
  writes.interrupt();
  expect(
    rejectedWrites
      .current()
      .map(({ object }) => object)
      .sort(),
  ).toEqual(["ConfigMap/orders", "Service/orders"]);
});

test("starts the backoff when the response arrives, because a webhook may delay it", async () => {
  let elapsed = 0;
  const rejectedWrites = createRejectedWrites(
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
    const writes = rejectedWrites.begin("children", { now, generation: 1 });
    await writes.attempt(service, slow);
    writes.end();
  }
  expect(tries).toBe(1);
});

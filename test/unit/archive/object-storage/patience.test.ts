import type { S3ClientConfig } from "@aws-sdk/client-s3";
import { expect, test } from "vitest";
import { createRetryStrategy, defaultRetryPolicy } from "../../../../src/archive/object-storage/retry-policy.ts";

type ErrorType = "TRANSIENT" | "THROTTLING" | "SERVER_ERROR" | "CLIENT_ERROR";

/** @returns how long a request goes on that always fails so. */
async function patienceWith(errorType: ErrorType, { answered = true, retryAfterHint = new Date(0) } = {}) {
  const retries = createRetryStrategy(defaultRetryPolicy) as Extract<
    NonNullable<S3ClientConfig["retryStrategy"]>,
    { acquireInitialRetryToken: unknown }
  >;
  let token = await retries.acquireInitialRetryToken("");
  if (answered) retries.recordSuccess(token);
  let [attempts, millis] = [1, 0];
  try {
    for (; ; attempts++) {
      token = await retries.refreshRetryTokenForRetry(token, { errorType, retryAfterHint });
      millis += token.getRetryDelay();
    }
  } catch {
    return { attempts, millis };
  }
}

test("an outage of a minute is outlasted, however many requests it hits", async () => {
  for (let request = 0; request < 50; request++) {
    const { millis } = await patienceWith("TRANSIENT");
    expect(millis).toBeGreaterThan(60_000);
    expect(millis).toBeLessThan(180_000);
  }
});

test("a wrong endpoint is told soon, a store that asks for patience gets it", async () => {
  const { millis: atFirst } = await patienceWith("TRANSIENT", { answered: false });
  expect(atFirst).toBeGreaterThan(7_000);
  expect(atFirst).toBeLessThan(16_000);
  expect((await patienceWith("THROTTLING", { answered: false })).millis).toBeGreaterThan(60_000);
  const retryAfterHint = new Date(Date.now() + 3_600_000);
  const { attempts, millis } = await patienceWith("THROTTLING", { retryAfterHint });
  expect(millis).toBe((attempts - 1) * 20_000);
});

test.each<ErrorType>(["CLIENT_ERROR", "SERVER_ERROR"])("%s is told at once", async (errorType) => {
  expect(await patienceWith(errorType)).toEqual({ attempts: 1, millis: 0 });
});

import type { S3ClientConfig } from "@aws-sdk/client-s3";
import { expect, test } from "vitest";
import { createRetryStrategy, defaultRetryPolicy } from "../../../../src/archive/object-storage/retry-policy.ts";

type ErrorType = "TRANSIENT" | "THROTTLING" | "SERVER_ERROR" | "CLIENT_ERROR";

/** Returns the number of attempts and the total delay for a request that always fails with this error type. */
async function exhaustRetries(errorType: ErrorType, { answered = true, retryAfterHint = new Date(0) } = {}) {
  const retries = createRetryStrategy(defaultRetryPolicy) as Extract<
    NonNullable<S3ClientConfig["retryStrategy"]>,
    { acquireInitialRetryToken: unknown }
  >;
  let token = await retries.acquireInitialRetryToken("");
  if (answered) retries.recordSuccess(token);
  let attempts = 1;
  let millis = 0;
  try {
    for (; ; attempts++) {
      token = await retries.refreshRetryTokenForRetry(token, { errorType, retryAfterHint });
      millis += token.getRetryDelay();
    }
  } catch {
    return { attempts, millis };
  }
}

test("retries through a one-minute outage, however many requests it affects", async () => {
  for (let request = 0; request < 50; request++) {
    const { millis } = await exhaustRetries("TRANSIENT");
    expect(millis).toBeGreaterThan(60_000);
    expect(millis).toBeLessThan(180_000);
  }
});

test("fails early for a wrong endpoint, but keeps retrying when the store throttles", async () => {
  const { millis: atFirst } = await exhaustRetries("TRANSIENT", { answered: false });
  expect(atFirst).toBeGreaterThan(7_000);
  expect(atFirst).toBeLessThan(16_000);
  expect((await exhaustRetries("THROTTLING", { answered: false })).millis).toBeGreaterThan(60_000);
  const retryAfterHint = new Date(Date.now() + 3_600_000);
  const { attempts, millis } = await exhaustRetries("THROTTLING", { retryAfterHint });
  expect(millis).toBe((attempts - 1) * 20_000);
});

test.each<ErrorType>(["CLIENT_ERROR", "SERVER_ERROR"])("does not retry %s", async (errorType) => {
  expect(await exhaustRetries(errorType)).toEqual({ attempts: 1, millis: 0 });
});

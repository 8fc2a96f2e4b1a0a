import type { S3ClientConfig } from "@aws-sdk/client-s3";
import { exponentialDelay } from "../../lib/backoff.ts";

export interface RetryPolicy {
  /** The maximum number of attempts for one request. */
  readonly attempts: number;
  /** The delay before the first retry. It doubles with each retry, up to 20 seconds. */
  readonly firstPauseMillis: number;
  /** A connection is closed after it has been idle for this long. */
  readonly idleTimeoutMillis?: number;
}

/**
 * The default time without traffic in either direction. Amazon S3 sends whitespace while it assembles the parts of an
 * upload, but other stores send nothing.
 */
export const defaultIdleTimeoutMillis = 120_000;

/** Tolerates an outage of one to two minutes. */
export const defaultRetryPolicy: RetryPolicy = { attempts: 12, firstPauseMillis: 500 };

/**
 * The attempt limit until a first request has succeeded. At that point a wrong endpoint is more likely than an outage,
 * and a user may be waiting. The attempts still span about 8 seconds or more, because a new pod may not have network access
 * immediately.
 */
const maxInitialAttempts = 6;
const maxRetryDelayMillis = 20_000;

type RetryStrategy = NonNullable<S3ClientConfig["retryStrategy"]>;

/**
 * Retries the errors that the SDK classifies as transient: no response, HTTP 500 to 504, and throttling. The SDK's own
 * strategy shares a budget of 35 failures among all requests, which parallel transfers exhaust in seconds. A proxy
 * restart would then fail an upload that has run for hours.
 */
export function createRetryStrategy({ attempts, firstPauseMillis }: RetryPolicy): RetryStrategy {
  let hasSucceeded = false;
  const token = (count: number, delay: number) => ({ getRetryCount: () => count, getRetryDelay: () => delay });
  return {
    acquireInitialRetryToken: async () => token(0, 0),
    async refreshRetryTokenForRetry(last, { errorType, retryAfterHint }) {
      const count = last.getRetryCount() + 1;
      const maxAttempts =
        hasSucceeded || errorType === "THROTTLING" ? attempts : Math.min(attempts, maxInitialAttempts);
      const isRetryable = errorType === "THROTTLING" || errorType === "TRANSIENT";
      // The SDK discards this error and throws the request's original error.
      if (!isRetryable || count >= maxAttempts) throw new Error("not tried again");
      const backoffMillis = exponentialDelay(firstPauseMillis, count - 1, maxRetryDelayMillis);
      const retryAfterMillis = Math.min((retryAfterHint?.getTime() ?? 0) - Date.now(), maxRetryDelayMillis);
      // Shorten the delay randomly, so that clients that were rejected together do not retry together.
      return token(count, Math.max(retryAfterMillis, backoffMillis * (1 + Math.random()) * 0.5));
    },
    recordSuccess() {
      hasSucceeded = true;
    },
  };
}

import { expect, test } from "vitest";
import { ForbiddenError, NotFoundError, TransportError } from "../../../src/kube/errors.ts";
import { logReflectors } from "../../../src/observability/log-watch-failures.ts";
import type { Logger } from "../../../src/observability/logger.ts";

const missing = () => new NotFoundError("GET /apis/jet-operator.io/v1beta1/jetclusters", 404, {});

function capture() {
  const lines: unknown[] = [];
  const write = (message: string, fields?: object) => void lines.push({ message, ...fields });
  const logger = { debug: write, info: write, warn: write, error: write, child: () => logger } as unknown as Logger;
  return { lines, log: logReflectors(logger) };
}

test("logs a repeated failure once with a remedy, and logs the recovery once", () => {
  const { lines, log } = capture();
  for (const _ of [1, 2, 3]) log.failed("jetclusters", missing(), 800);
  log.watchStarted("jetclusters");
  log.watchStarted("jetclusters");
  expect(lines).toEqual([
    expect.objectContaining({ resource: "jetclusters", remedy: expect.stringContaining("CustomResourceDefinition") }),
    { message: expect.any(String), resource: "jetclusters", namespace: "" },
  ]);
});

test("logs a failure with a different cause again, and tracks each namespace separately", () => {
  const { lines, log } = capture();
  log.failed("pods", new ForbiddenError("GET /api/v1/namespaces/a/pods", 403, {}), 800, "a");
  log.watchStarted("pods", "b");
  log.failed("pods", new TransportError("GET /api/v1/namespaces/a/pods", new Error("refused")), 800, "a");
  expect(lines).toEqual([
    expect.objectContaining({ namespace: "a", remedy: expect.stringContaining("Roles") }),
    expect.objectContaining({ namespace: "a", error: expect.anything() }),
  ]);
});

test("logs an idle watch at the debug level only, and no recovery when it is reopened", () => {
  const lines: string[] = [];
  const log = logReflectors({ debug: (message: string) => void lines.push(message) } as Logger);
  log.watchIdle("pods");
  log.watchStarted("pods");
  expect(lines).toHaveLength(1);
});

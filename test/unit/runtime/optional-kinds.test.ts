import { expect, test } from "vitest";
import { ForbiddenError, NotFoundError, TransportError } from "../../../src/kube/errors.ts";
import type { Logger } from "../../../src/observability/logger.ts";
import { withOptionalKinds } from "../../../src/runtime/optional-kinds.ts";

const missing = new NotFoundError("GET /widgets", 404, {});
const forbidden = new ForbiddenError("GET /widgets", 403, {});
const widgets = {
  resource: { plural: "widgets" },
  whenNotInstalled: { message: "no CRD", remedy: "apply" },
  whenForbidden: { message: "no permissions", remedy: "grant" },
};

function setUp() {
  const state = { now: 0, lines: [] as string[], failures: [] as string[] };
  const write = (message: string, { remedy = "" }: { remedy?: string }) => state.lines.push(`${message}: ${remedy}`);
  const logger = { info: write, warn: write } as unknown as Logger;
  const counted = { failed: (resource: string) => void state.failures.push(resource) };
  const observer = withOptionalKinds(counted, [widgets], { logger, now: () => state.now });
  const fail = (error: Error, namespace?: string, resource = "widgets") =>
    observer.failed?.(resource, error, 800, namespace);
  return { state, observer, fail };
}

test("logs a missing CRD once an hour for all namespaces, and counts no failure", () => {
  const { state, fail } = setUp();
  for (; state.now <= 7_200_000; state.now += 10_000) for (const namespace of ["a", "b"]) fail(missing, namespace);
  expect(state.lines).toEqual(Array(3).fill("no CRD: apply"));
  expect(state.failures).toEqual([]);
});

test("logs the next missing part at once, and logs the recovery once", () => {
  const { state, observer, fail } = setUp();
  for (const error of [forbidden, forbidden, missing, missing]) fail(error);
  observer.watchStarted?.("widgets");
  observer.watchStarted?.("widgets");
  expect(state.lines).toEqual(["no permissions: grant", "no CRD: apply", "the resource is now available: "]);
  expect(state.failures).toEqual([]);
});

test("treats revoked permissions, other errors and other kinds as failures", () => {
  const { state, observer, fail } = setUp();
  observer.watchStarted?.("widgets", "a");
  fail(forbidden, "a");
  fail(new TransportError("GET /widgets", new Error("refused")), "b");
  fail(forbidden, "a", "pods");
  expect(state.failures).toEqual(["widgets", "widgets", "pods"]);
  expect(state.lines).toEqual([]);
});

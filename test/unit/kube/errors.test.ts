import { expect, test } from "vitest";
import { apiError, isWriteRejection, type Status, TransportError } from "../../../src/kube/errors.ts";

// These are shortened responses from a real API server (1.34).
test.each<[string, boolean, number, Status]>([
  ["a quota", true, 403, { reason: "Forbidden", message: 'services "x" is forbidden: exceeded quota: few' }],
  ["a missing permission", true, 403, { reason: "Forbidden", message: 'User "u" cannot patch resource "services"' }],
  ["a webhook denial", true, 400, { message: 'admission webhook "w" denied the request: no' }],
  [
    "an unreachable webhook",
    true,
    500,
    { reason: "InternalError", message: 'Internal error occurred: failed calling webhook "w": connection refused' },
  ],
  [
    "a field that the installed CustomResourceDefinition does not have",
    true,
    500,
    {
      message:
        "failed to create typed patch object (shop/orders; jet-operator.io/v1beta1, Kind=JetCluster): .status.extra: field not declared in schema",
    },
  ],
  ["an admission policy denial", true, 422, { reason: "Invalid", details: { name: "x", kind: "services" } }],
  ["an object that is too large", true, 413, { reason: "RequestEntityTooLarge" }],
  ["a failed JSON patch test", false, 422, { reason: "Invalid", details: {} }],
  [
    "an apply that names another uid",
    false,
    422,
    { reason: "Invalid", details: { kind: "Service", causes: [{ field: "metadata.uid" }] } },
  ],
  ["a conflict", false, 409, { reason: "Conflict" }],
  ["a missing object", false, 404, { reason: "NotFound" }],
  ["an expired token", false, 401, { reason: "Unauthorized" }],
  ["a busy server", false, 429, { reason: "TooManyRequests" }],
  ["a server error", false, 500, { reason: "InternalError", message: "etcdserver: request timed out" }],
])("%s: is a write rejection = %s", (_, expected, status, body) => {
  expect(isWriteRejection(apiError("PATCH x", status, body))).toBe(expected);
});

test("a transport error is not a write rejection", () => {
  expect(isWriteRejection(new TransportError("PATCH x", new Error("reset")))).toBe(false);
});

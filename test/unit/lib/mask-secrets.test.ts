import { describe, expect, test } from "vitest";
import { excerpt } from "../../../src/engine/known-or-unknown.ts";
import { extractTerminationCause } from "../../../src/jetcluster/core/messages/extract-termination-cause.ts";
import { isSecretName, withoutSecrets } from "../../../src/lib/mask-secrets.ts";
import { redactText } from "../../../src/observability/redact-log-values.ts";
import { createMask } from "../../../src/views/mask-secrets.ts";

const masked: readonly (readonly [text: string, expected: string])[] = [
  ["login failed: password=hunter2 for shop", "login failed: password=[redacted] for shop"],
  ["jdbc:mssql://db;user=shop;PWD=hunter2;ssl=true", "jdbc:mssql://db;user=shop;PWD=[redacted];ssl=true"],
  ['{"api-key": "two words"}', '{"api-key": [redacted]}'],
  ['{\\"password\\":\\"hunter2\\"}', '{\\"password\\":[redacted]}'],
  ["-Djavax.net.ssl.keyStorePassword=hunter2", "-Djavax.net.ssl.keyStorePassword=[redacted]"],
  ["AWS_SECRET_ACCESS_KEY=hunter2", "AWS_SECRET_ACCESS_KEY=[redacted]"],
  ["ran client --password hunter2 --verbose", "ran client --password [redacted] --verbose"],
  ["wrong password 'hunter2'", "wrong password [redacted]"],
  ["GET https://shop:hunter2@db/orders", "GET https://[redacted]@db/orders"],
  ["GET https://shop:hun@ter2@db/orders", "GET https://[redacted]@db/orders"],
  ["used appId=1081-528a-2c80-0001-77", "used [redacted]"],
  ["used jobId=q8Zt3KfPw1XbN7uR5mYc2Hd9", "used [redacted]"],
  ["sent Basic c2hvcDpodW50ZXIy", "sent Basic [redacted]"],
  ["sent Bearer hunter2", "sent Bearer [redacted]"],
  ["got eyJhbGciOiJSUzI1NiJ9.eyJpc3MiOiJrdWJlIn0.c2ln back", "got [redacted] back"],
  ["key TRIAL#10Nodes#a1b2c3 expired", "key [redacted] expired"],
  ["-----BEGIN EC PRIVATE KEY----- MHcCAQ -----END EC PRIVATE KEY----- is bad", "[redacted] is bad"],
  ["signed with q8Zt/3KfP+w1XbN7/uR5mYc2Hd9LsV0eGj4A", "signed with [redacted]"],
  [`signed with ${"0f3a".repeat(8)}`, "signed with [redacted]"],
];

const kept = [
  'secret "orders-license" not found',
  "secretName: orders-license",
  "InvalidTokenException: expired",
  "3 checks passed: all",
  "basic authentication failed",
  "StatefulSet/orders-production-europe-1 was updated",
  "pod jet-operator-controller-5d8f7c9b6d-x2x9k is ready",
  "member 5f0c1d2e-3a4b-4c5d-8e6f-7a8b9c0d1e2f left",
  "Volume/pvc-5f0c1d2e-3a4b-4c5d-8e6f-7a8b9c0d1e2f is full",
  "Execution plan for jobId=1081-528a-2c80-0001, jobName='payments', executionId=1081-5228-4e03-0001 initialized",
  "restored generation-12-9f3a0c1d2e4b5a67",
  `image engine@sha256:${"0f3a".repeat(16)}`,
  `--patch='{"spec":{"jar":{"sha256":"${"0f3a".repeat(16)}"}}}'`,
  "option -XX:G1MixedGCLiveThresholdPercent=85",
  "no class com.hazelcast.logging.Log4j2LoggerFactoryConfiguration",
];

describe.each<[string, (text: string) => string | undefined]>([
  ["the operator's log", redactText],
  ["an error from the engine", excerpt],
  ["a member's termination message", extractTerminationCause],
  ["a support report", createMask([]).text],
  ["a text that is masked twice", (text) => withoutSecrets(withoutSecrets(text))],
])("%s", (_, mask) => {
  test.each(masked)("masks %s", (text, expected) => {
    expect(mask(text)).toBe(expected);
  });

  test.each(kept)("keeps %s", (text) => {
    expect(mask(text)).toBe(text);
  });
});

test("distinguishes names that hold a secret from names that refer to one", () => {
  const secret = ["DB_PASS", "passwd", "apiKey", "access-key", "clientSecret", "HZ_LICENSEKEY"];
  const harmless = ["secretKeyRef", "licenseKeySecretRef", "secretName", "tokenFile", "passive"];
  expect([...secret, ...harmless].filter(isSecretName)).toEqual(secret);
});

test.each(["a-", "token", "://", "--", "eyJ-", 'password="'])("a megabyte of %j is masked in linear time", (piece) => {
  const started = process.cpuUsage();
  withoutSecrets(piece.repeat(1_000_000 / piece.length));
  expect(process.cpuUsage(started).user).toBeLessThan(5_000_000);
});

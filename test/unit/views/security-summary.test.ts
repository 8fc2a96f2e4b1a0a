import { expect, test } from "vitest";
import { summarizeEncryption, summarizeTls } from "../../../src/views/security-summary.ts";
import { cluster, condition } from "../cli/cluster-fixture.ts";

const required = { tls: { mode: "Required" } };
const reporting = (status: "True" | "False" | "Unknown") => ({ conditions: [condition("TlsInEffect", status, "Any")] });

test.each<[string, string, object, object]>([
  ["Off", "without TLS", {}, {}],
  ["On", "with the members' confirmation", reporting("True"), required],
  ["On", "with TLS by default", reporting("True"), {}],
  ["NotInEffect", "during a change", reporting("False"), required],
  ["Unknown", "without a report", reporting("Unknown"), required],
  ["Unknown", "with only the spec", {}, required],
  ["Unknown", "with the status of an earlier spec", { ...reporting("True"), observedGeneration: 0 }, required],
])("TLS is %s %s", (state, _, status, spec) => {
  expect(summarizeTls(cluster("orders", status, spec)).state).toBe(state);
});

const keySecretRef = { name: "keys", key: "key-1" };
const withKey = (more = {}) => ({ losslessRestart: { archive: { encryption: { keySecretRef, ...more } } } });
const archive = { encryptedWith: "key-1", location: "s3://copies/7" };
const failure = { reason: "EncryptionKey", message: "no key" };

test.each<[string, RegExp, object, object]>([
  ["Off", /are not encrypted/, { archive: {} }, {}],
  ["Off", /opens only while/, { archive }, {}],
  ["Off", /makes no archives/, {}, { losslessRestart: { mode: "Disabled" } }],
  ["Unknown", /No copy/, {}, withKey()],
  ["NotInEffect", /newest copy is not encrypted/, { archive: {} }, withKey()],
  ["NotInEffect", /no key/, { archive, lastBackupFailure: failure }, withKey()],
  ["Unknown", /bucket/, { archive, backupInBucket: { location: "s3://copies/6" } }, withKey()],
  ["On", /key-1\.$/, { archive, backupInBucket: { location: archive.location } }, withKey()],
  ["On", /allowUnencrypted/, { archive }, withKey({ allowUnencrypted: true })],
])("the encryption of copies is %s: %s", (state, message, status, spec) => {
  expect(summarizeEncryption(cluster("orders", status, spec))).toEqual({
    state,
    message: expect.stringMatching(message),
  });
});

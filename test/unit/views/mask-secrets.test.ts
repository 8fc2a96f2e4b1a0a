import { expect, test } from "vitest";
import { createMask } from "../../../src/views/mask-secrets.ts";
import { cluster } from "../cli/cluster-fixture.ts";

const maskOf = (fields: object) => {
  const base = cluster("orders");
  return createMask([{ ...base, spec: { ...base.spec, ...fields } }]).text;
};

test("the query of a URL is masked, because it may be signed", () => {
  const text = "cannot fetch https://store/job.jar?sv=2024&sig=a%2Fb from http://store/ready";
  expect(createMask([]).text(text)).toBe("cannot fetch https://store/job.jar?[redacted] from http://store/ready");
  const env = [{ name: "STORE", value: "https://store" }];
  expect(maskOf({ env })("https://store/job.jar?sig=a%2Fb")).toBe("[redacted]/job.jar?[redacted]");
});

test.each([
  ["an engine property", { config: { properties: { "store.password": "hunter2" } } }],
  ["the engine's configuration", { config: { hazelcast: { map: { m: { properties: { password: "hunter2" } } } } } }],
  ["a JVM option", { jvm: { options: ["-Dstore.password=hunter2"] } }],
  ["the pod template", { podTemplate: { spec: { containers: [{ env: [{ name: "PWD", value: "hunter2" }] }] } } }],
])("a secret in %s is masked where it appears without its name", (_, fields) => {
  expect(maskOf(fields)("rejected hunter2")).toBe("rejected [redacted]");
});

test("a secret argument of a job is masked in both of its forms", () => {
  const { text } = createMask([], [{ jar: { arguments: ["--password=hunter2", "--token", "hunter3", "--to=shop"] } }]);
  expect(text("saw hunter2 and hunter3 in shop")).toBe("saw [redacted] and [redacted] in shop");
});

test("switches and malformed variables are not taken for secrets", () => {
  const podTemplate = { spec: { containers: [{ env: [null, { name: "PWD", value: 1234 }] }] } };
  expect(maskOf({ podTemplate, config: { properties: { "token.enabled": "true" } } })("it is true")).toBe("it is true");
});

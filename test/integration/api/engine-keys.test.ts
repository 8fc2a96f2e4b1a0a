import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { until } from "../../cluster/run.ts";
import { crdFile, type JetClusterServer, type Json, startJetClusterServer } from "./jet-cluster-server.ts";

/**
 * JetClusters from before the schema knew the engine's keys: what they have stays as it is, and can still be changed around it.
 */
let api: JetClusterServer;

const earlier: Readonly<Record<string, Json>> = {
  misspelt: { config: { hazelcast: { partitionGroup: { enabled: true }, queue: { a: {} } } } },
  mistyped: { config: { hazelcast: { "pertition-group": {}, serialization: { "enable-compresion": true } } } },
  empty: {
    config: { hazelcast: { metrics: null, sql: null, partitionGroup: null, network: { "outbound-ports": null } } },
  },
  zones: { config: { hazelcast: { "partition-group": { enabled: true, "group-type": "ZONE_AWARE" } } } },
  consensus: { config: { hazelcast: { "cp-subsystem": { "cp-member-count": 3 } } } },
};

beforeAll(async () => {
  api = await startJetClusterServer();
  const definition = parse(readFileSync(crdFile, "utf8"));
  const { properties } = definition.spec.versions[0].schema.openAPIV3Schema.properties.spec;
  const { hazelcast } = properties.config.properties;
  const rules = definition.spec.versions[0].schema.openAPIV3Schema.properties.spec["x-kubernetes-validations"];
  definition.spec.versions[0].schema.openAPIV3Schema.properties.spec["x-kubernetes-validations"] = rules.filter(
    ({ rule }: { rule: string }) => !rule.includes("config.hazelcast"),
  );
  delete definition.spec.versions[0].schema.openAPIV3Schema["x-kubernetes-validations"];
  const { network, map } = hazelcast.properties;
  hazelcast.properties = { network: { ...network, properties: {} }, map };
  const apply = (input: string) =>
    api.server.kubectl(["apply", "--server-side", "--force-conflicts", "-f", "-"], input);
  await apply(JSON.stringify(definition));
  const taken = async () => ((await api.judge(earlier["mistyped"]!)).status === 201 ? true : undefined);
  await until("the earlier schema to be in force", taken, { timeoutMillis: 60_000 });
  for (const [name, spec] of Object.entries(earlier)) await api.make(name, spec);
  await apply(readFileSync(crdFile, "utf8"));
  const refused = async () => ((await api.judge(earlier["mistyped"]!)).status === 422 ? true : undefined);
  await until("the schema to be in force", refused, { timeoutMillis: 60_000 });
});
afterAll(() => api?.stop());

describe.each(Object.entries(earlier))("a JetCluster that has such a key already (%s)", (name, spec) => {
  test("keeps it as it was written", async () => {
    const { body } = await api.send({ method: "GET", path: name });
    expect(body.spec).toMatchObject(spec);
  });

  test("can be changed around it", async () => {
    const more = { replicas: 5, config: { hazelcast: { list: { a: {} }, metrics: { enabled: false } } } };
    expect(await api.judgePatch(name, { spec: more })).toMatchObject({ status: 200, causes: [] });
  });

  test("gets its status", async () => {
    const body = { status: { observedGeneration: 1 } };
    expect(await api.send({ method: "PATCH", path: `${name}/status`, body })).toMatchObject({
      status: 200,
      causes: [],
    });
  });

  test("can be made right", async () => {
    const right = { config: { hazelcast: null } };
    expect(await api.judgePatch(name, { spec: right })).toMatchObject({ status: 200, causes: [] });
  });

  test("gets no second one", async () => {
    const more = { config: { hazelcast: { "another-one": 1, "and-a-third": 1 } } };
    expect(await api.judgePatch(name, { spec: more })).toMatchObject({ status: 422 });
  });
});

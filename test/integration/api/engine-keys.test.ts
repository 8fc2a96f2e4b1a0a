import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { until } from "../../cluster/run.ts";
import { crdFile, type JetClusterServer, type Json, startJetClusterServer } from "./jet-cluster-server.ts";

/**
 * Tests JetClusters that were created before the CRD schema validated the engine's configuration keys. Their existing
 * keys are preserved, and their other fields can still be changed.
 */
let api: JetClusterServer;

const legacySpecs: Readonly<Record<string, Json>> = {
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
  const isAccepted = async () => ((await api.dryRun(legacySpecs["mistyped"]!)).status === 201 ? true : undefined);
  await until("the earlier schema to be in force", isAccepted, { timeoutMillis: 60_000 });
  for (const [name, spec] of Object.entries(legacySpecs)) await api.make(name, spec);
  await apply(readFileSync(crdFile, "utf8"));
  const isRejected = async () => ((await api.dryRun(legacySpecs["mistyped"]!)).status === 422 ? true : undefined);
  await until("the schema to be in force", isRejected, { timeoutMillis: 60_000 });
});
afterAll(() => api?.stop());

describe.each(Object.entries(legacySpecs))(
  "an existing JetCluster with a key that the schema now rejects (%s)",
  (name, spec) => {
    test("keeps the key unchanged", async () => {
      const { body } = await api.send({ method: "GET", path: name });
      expect(body.spec).toMatchObject(spec);
    });

    test("accepts changes to other fields", async () => {
      const more = { replicas: 5, config: { hazelcast: { list: { a: {} }, metrics: { enabled: false } } } };
      expect(await api.dryRunPatch(name, { spec: more })).toMatchObject({ status: 200, causes: [] });
    });

    test("accepts status updates", async () => {
      const body = { status: { observedGeneration: 1 } };
      expect(await api.send({ method: "PATCH", path: `${name}/status`, body })).toMatchObject({
        status: 200,
        causes: [],
      });
    });

    test("accepts the removal of the key", async () => {
      const corrected = { config: { hazelcast: null } };
      expect(await api.dryRunPatch(name, { spec: corrected })).toMatchObject({ status: 200, causes: [] });
    });

    test("rejects additional unknown keys", async () => {
      const more = { config: { hazelcast: { "another-one": 1, "and-a-third": 1 } } };
      expect(await api.dryRunPatch(name, { spec: more })).toMatchObject({ status: 422 });
    });
  },
);

import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import type { JetClusterSpecInput } from "../../../../../../src/api/jetcluster/jet-cluster.ts";
import {
  parseEngineFiles,
  sharedChanges,
} from "../../../../../../src/jetcluster/core/desired/engine-config/detect-full-restart-changes.ts";
import { configFacts } from "../../../../../../src/jetcluster/core/desired/engine-config/extract-safety-settings.ts";
import { engineFiles } from "../../../../../../src/jetcluster/core/desired/engine-config/render-config-files.ts";
import { desiredContext, hotRestart } from "../desired-fixture.ts";

function hazelcast(spec: JetClusterSpecInput = {}, version = "5.7.0") {
  return parse(engineFiles(desiredContext({ spec, version }))["hazelcast.yaml"] ?? "").hazelcast;
}

function hazelcastJet(spec: JetClusterSpecInput = {}) {
  return parse(engineFiles(desiredContext({ spec, version: "4.5.4" }))["hazelcast-jet.yaml"] ?? "")["hazelcast-jet"];
}

const versions = ["5.7.0", "5.2.5", "4.5.4"];

describe("the engine configuration", () => {
  test("is one file for Platform, two for stand-alone Jet", () => {
    expect(Object.keys(engineFiles(desiredContext()))).toEqual(["hazelcast.yaml"]);
    expect(Object.keys(engineFiles(desiredContext({ version: "4.5.4" })))).toEqual([
      "hazelcast.yaml",
      "hazelcast-jet.yaml",
    ]);
  });

  test.each(versions)("of %s takes the cluster name from the spec and defaults to the object's name", (version) => {
    expect(hazelcast({}, version)["cluster-name"]).toBe("orders");
    expect(hazelcast({ clusterName: "prod" }, version)["cluster-name"]).toBe("prod");
  });

  test.each(versions)("of %s enables only the REST endpoint groups that the operator uses", (version) => {
    const { enabled, "endpoint-groups": groups } = hazelcast({}, version).network["rest-api"];
    const open = Object.keys(groups).filter((name) => groups[name].enabled);
    expect(enabled).toBe(true);
    expect(open.sort()).toEqual(["CLUSTER_READ", "CLUSTER_WRITE", "HEALTH_CHECK"]);
    for (const closed of ["DATA", "WAN", "CP"]) expect(groups[closed]).toEqual({ enabled: false });
  });

  test.each(versions)("of %s fills each ReplicatedMap before its use, unless the user chooses otherwise", (version) => {
    const waits = { "async-fillup": false };
    expect(hazelcast({}, version).replicatedmap).toEqual({ default: waits });
    const replicatedmap = { prices: { "in-memory-format": "BINARY" }, rates: {}, default: { "async-fillup": true } };
    expect(hazelcast({ config: { hazelcast: { replicatedmap } } }, version).replicatedmap).toEqual({
      prices: { "in-memory-format": "BINARY", ...waits },
      rates: waits,
      default: { "async-fillup": true },
    });
  });

  test("needs no full restart, and declares nothing new, on members that started without that key", () => {
    const files = engineFiles(desiredContext());
    const { replicatedmap: _, ...earlier } = hazelcast();
    const running = parseEngineFiles({ "hazelcast.yaml": JSON.stringify({ hazelcast: earlier }) });
    expect(sharedChanges(running, parseEngineFiles(files))).toEqual([]);
    expect(configFacts(parseEngineFiles(files))).toEqual(configFacts(running));
  });

  test.each(versions)("of %s listens on port 5701 without auto-increment", (version) => {
    expect(hazelcast({}, version).network.port).toEqual({ port: 5701, "auto-increment": false });
  });

  test.each(versions)("of %s discovers members only through the headless Service", (version) => {
    expect(hazelcast({}, version).network.join).toEqual({
      "auto-detection": { enabled: false },
      multicast: { enabled: false },
      "tcp-ip": { enabled: false },
      kubernetes: { enabled: true, "service-dns": "orders-members", "service-dns-timeout": 30 },
    });
  });

  test.each(versions)(
    "of %s shuts down gracefully on SIGTERM within the grace period, and disables phone home",
    (version) => {
      expect(hazelcast({}, version).properties).toMatchObject({
        "hazelcast.shutdownhook.enabled": "true",
        "hazelcast.shutdownhook.policy": "GRACEFUL",
        "hazelcast.graceful.shutdown.max.wait": "600",
        "hazelcast.phone.home.enabled": "false",
      });
    },
  );

  test("enables the Jet engine of Platform with the backupCount of the spec", () => {
    expect(hazelcast({ backupCount: 2, resourceUpload: false }).jet).toEqual({
      enabled: true,
      "backup-count": 2,
      "resource-upload-enabled": false,
      "lossless-restart-enabled": false,
    });
    expect(hazelcast().properties["hazelcast.persistence.auto.cluster.state"]).toBe("false");
  });

  test("puts the keys of stand-alone Jet in a separate file", () => {
    expect(hazelcastJet({ backupCount: 2 })).toEqual({
      instance: { "backup-count": 2, "lossless-restart-enabled": false },
      properties: { "jet.shutdownhook.enabled": "true" },
    });
    expect(hazelcast({}, "4.5.4")).not.toHaveProperty("jet");
    expect(hazelcast({}, "4.5.4").properties).not.toHaveProperty("hazelcast.persistence.auto.cluster.state");
  });

  test("in HotRestart mode persists to the member's volume and allows only a full recovery", () => {
    const persistence = {
      enabled: true,
      "base-dir": "/var/hazelcast/recovery",
      "validation-timeout-seconds": 1200,
      "data-load-timeout-seconds": 900,
      "cluster-data-recovery-policy": "FULL_RECOVERY_ONLY",
      "auto-remove-stale-data": true,
    };
    expect(hazelcast(hotRestart).persistence).toEqual(persistence);
    expect(hazelcast(hotRestart).jet["lossless-restart-enabled"]).toBe(true);
    expect(hazelcast(hotRestart, "4.5.4")["hot-restart-persistence"]).toEqual(persistence);
    expect(hazelcastJet(hotRestart).instance["lossless-restart-enabled"]).toBe(true);
    for (const version of versions) {
      const properties = hazelcast(hotRestart, version).properties;
      expect(properties["hazelcast.stale.join.prevention.duration.seconds"]).toBe("5");
    }
  });

  test.each([
    ["5.7.0", "persistence"],
    ["4.5.4", "hot-restart-persistence"],
  ])("of %s disables persistence in Disabled mode", (version, node) => {
    expect(hazelcast({}, version)[node]).toEqual({ enabled: false });
    expect(hazelcast({}, version).properties).not.toHaveProperty("hazelcast.stale.join.prevention.duration.seconds");
  });

  test("merges the user's configuration with the operator's keys", () => {
    const config = {
      hazelcast: { map: { orders: { "backup-count": 2 } }, network: { "memcache-protocol": { enabled: false } } },
      properties: { "hazelcast.partition.count": "31" },
    };
    const found = hazelcast({ config });
    expect(found.map.orders).toEqual({ "backup-count": 2 });
    expect(found.network["memcache-protocol"]).toEqual({ enabled: false });
    expect(found.network.port.port).toBe(5701);
    expect(found.properties["hazelcast.partition.count"]).toBe("31");
    expect(found.properties["hazelcast.shutdownhook.policy"]).toBe("GRACEFUL");
  });

  test("shortens the delay of the first split-brain merge, unless the user sets it or the mode is HotRestart", () => {
    const name = "hazelcast.merge.first.run.delay.seconds";
    expect(hazelcast().properties[name]).toBe("30");
    expect(hazelcast({ config: { properties: { [name]: "300" } } }).properties[name]).toBe("300");
    expect(hazelcast(hotRestart).properties).not.toHaveProperty([name]);
  });

  test("fixes the operation thread count in HotRestart mode, so that it does not depend on the CPUs", () => {
    const name = "hazelcast.operation.thread.count";
    expect(hazelcast(hotRestart).properties[name]).toBe("8");
    expect(hazelcast({ ...hotRestart, config: { properties: { [name]: "16" } } }).properties[name]).toBe("16");
    expect(hazelcast().properties).not.toHaveProperty([name]);
  });

  test("puts the properties of stand-alone Jet in hazelcast-jet.yaml", () => {
    const spec = { config: { properties: { "jet.job.results.max.size": "10", "hazelcast.partition.count": "31" } } };
    expect(hazelcastJet(spec).properties["jet.job.results.max.size"]).toBe("10");
    expect(hazelcast(spec, "4.5.4").properties).not.toHaveProperty("jet.job.results.max.size");
    expect(hazelcast(spec, "4.5.4").properties["hazelcast.partition.count"]).toBe("31");
    expect(hazelcast(spec).properties["jet.job.results.max.size"]).toBe("10");
  });

  test.each([
    ["no", "no"],
    ["1.10", "1.10"],
    ["~", "~"],
    ["a: b # c", "a: b # c"],
    [" padded ", " padded "],
    ["two\nlines", "two\nlines"],
  ])("preserves the property value %j", (given, kept) => {
    expect(hazelcast({ config: { properties: { "user.text": given } } }).properties["user.text"]).toBe(kept);
  });

  test("drops user map patterns that would override the configuration of the engine's internal maps", () => {
    const own = { "orders*": { "backup-count": 3 }, "*cords": {}, _jetty: {} };
    const closer = { "__jet.snapshot*": { "backup-count": 0 }, "__sql.catalog": {}, "*.records": {}, "__*Records": {} };
    expect(hazelcast({ config: { hazelcast: { map: { ...own, ...closer } } } }).map).toEqual(own);
  });

  test("does not depend on the order of the user's keys", () => {
    const one = desiredContext({ spec: { config: { hazelcast: { map: { a: { x: 1, y: 2 } }, set: {} } } } });
    const other = desiredContext({ spec: { config: { hazelcast: { set: {}, map: { a: { y: 2, x: 1 } } } } } });
    expect(engineFiles(one)).toEqual(engineFiles(other));
  });

  test("does not contain the license key, which is passed in the environment", () => {
    expect(JSON.stringify(engineFiles(desiredContext({ spec: hotRestart })))).not.toMatch(/licen[cs]e/i);
  });
});

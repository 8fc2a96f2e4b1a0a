import { describe, expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../../src/api/jetcluster/jet-cluster.ts";
import {
  parseEngineFiles,
  serializationSettings,
  sharedChanges,
} from "../../../../src/jetcluster/core/desired/engine-config/config-changes.ts";
import { engineFiles } from "../../../../src/jetcluster/core/desired/engine-config/engine-config.ts";
import { desiredContext } from "./desired-fixture.ts";

type Configuration = Readonly<Record<string, unknown>>;

const configurationOf = (hazelcast: Configuration, more: JetClusterSpecInput = {}) =>
  parseEngineFiles(engineFiles(desiredContext({ spec: { ...more, config: { hazelcast } } })));
const changed = (before: Configuration, after: Configuration) =>
  sharedChanges(configurationOf(before), configurationOf(after));

const compressed = { serialization: { "enable-compression": true } };
const serializer = (name: string) => ({ serialization: { "global-serializer": { "class-name": name } } });
const compression = "hazelcast.serialization.enable-compression";

describe("what all members must share is told from what members may differ in:", () => {
  test.each<[string, Configuration, Configuration, [string, boolean][]]>([
    ["a map's backups", {}, { map: { a: { "backup-count": 2 } } }, []],
    ["names that are keys elsewhere", {}, { map: { "enable-compression": { "partition-group": {} } } }, []],
    ["compression", {}, compressed, [[compression, false]]],
    ["compression taken away", compressed, {}, [[compression, false]]],
    ["compression's default written out", {}, { serialization: { "enable-compression": false } }, []],
    ["the same as text", compressed, { serialization: { "enable-compression": "true" } }, []],
    ["a first serializer", {}, serializer("a.B"), [["hazelcast.serialization.global-serializer.class-name", true]]],
    [
      "another one",
      serializer("a.B"),
      serializer("a.C"),
      [["hazelcast.serialization.global-serializer.class-name", false]],
    ],
    [
      "a map's partitioning",
      {},
      { map: { a: { "partition-strategy": "x.Y" } } },
      [["hazelcast.map.a.partition-strategy", false]],
    ],
    ["a key of a newer engine", {}, { newer: { thing: 1 } }, [["hazelcast.newer.thing", true]]],
    ["one in a section", {}, { metrics: { newer: 1 } }, [["hazelcast.metrics.newer", true]]],
    ["an empty section", {}, { metrics: {}, serialization: null }, []],
  ])("%s", (_, before, after, expected) => {
    expect(changed(before, after).map(({ key, keepsState }) => [key, keepsState])).toEqual(expected);
  });

  test("what belongs to the operator, which another operator may write otherwise", () => {
    expect(
      sharedChanges(
        configurationOf({}),
        configurationOf({}, { backupCount: 2, clusterName: "b", resourceUpload: false }),
      ),
    ).toEqual([]);
  });

  test("of files that are gone nothing is known: each shared key that the spec has counts as changed", () => {
    for (const files of [
      {},
      { "hazelcast.yaml": "hazelcast: {" },
      { "hazelcast.yaml": "" },
      { "hazelcast.yaml": "a" },
    ]) {
      expect(sharedChanges(parseEngineFiles(files), configurationOf(compressed)).map(({ key }) => key)).toEqual([
        compression,
      ]);
    }
    expect(sharedChanges({}, configurationOf({ map: { a: {} } }))).toEqual([]);
  });
});

describe("with what members save is told by the keys that others need to read it:", () => {
  test.each<[string, Configuration, Record<string, string>]>([
    ["none by default", { serialization: { "enable-compression": false, serializers: [] }, map: { a: {} } }, {}],
    ["compression", compressed, { "serialization.enable-compression": "true" }],
    ["a serializer", serializer("a.B"), { "serialization.global-serializer.class-name": "a.B" }],
  ])("%s", (_, configuration, expected) => {
    expect(serializationSettings(configurationOf(configuration))).toEqual(expected);
  });

  test("a file that cannot be read tells nothing", () => {
    const unreadable = [{}, { "hazelcast.yaml": "hazelcast: {" }].map(parseEngineFiles);
    expect(unreadable.map(serializationSettings)).toEqual([undefined, undefined]);
  });
});

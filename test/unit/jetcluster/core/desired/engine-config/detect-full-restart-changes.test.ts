import { describe, expect, test } from "vitest";
import type { JetClusterSpecInput } from "../../../../../../src/api/jetcluster/jet-cluster.ts";
import {
  parseEngineFiles,
  serializationSettings,
  sharedChanges,
} from "../../../../../../src/jetcluster/core/desired/engine-config/detect-full-restart-changes.ts";
import { engineFiles } from "../../../../../../src/jetcluster/core/desired/engine-config/render-config-files.ts";
import { desiredContext } from "../desired-fixture.ts";

type Configuration = Readonly<Record<string, unknown>>;

const renderConfiguration = (hazelcast: Configuration, more: JetClusterSpecInput = {}) =>
  parseEngineFiles(engineFiles(desiredContext({ spec: { ...more, config: { hazelcast } } })));
const changed = (before: Configuration, after: Configuration) =>
  sharedChanges(renderConfiguration(before), renderConfiguration(after));

const compressed = { serialization: { "enable-compression": true } };
const serializer = (name: string) => ({ serialization: { "global-serializer": { "class-name": name } } });
const compression = "hazelcast.serialization.enable-compression";

describe("detects changes to settings that all members must share:", () => {
  test.each<[string, Configuration, Configuration, [string, boolean][]]>([
    ["a map's backups", {}, { map: { a: { "backup-count": 2 } } }, []],
    ["names that are keys elsewhere", {}, { map: { "enable-compression": { "partition-group": {} } } }, []],
    ["compression", {}, compressed, [[compression, false]]],
    ["compression removed", compressed, {}, [[compression, false]]],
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

  test("ignores operator-owned settings, which another operator version may render differently", () => {
    expect(
      sharedChanges(
        renderConfiguration({}),
        renderConfiguration({}, { backupCount: 2, clusterName: "b", resourceUpload: false }),
      ),
    ).toEqual([]);
  });

  test("treats each shared key of the spec as changed if the running files are missing or unreadable", () => {
    for (const files of [
      {},
      { "hazelcast.yaml": "hazelcast: {" },
      { "hazelcast.yaml": "" },
      { "hazelcast.yaml": "a" },
    ]) {
      expect(sharedChanges(parseEngineFiles(files), renderConfiguration(compressed)).map(({ key }) => key)).toEqual([
        compression,
      ]);
    }
    expect(sharedChanges({}, renderConfiguration({ map: { a: {} } }))).toEqual([]);
  });
});

describe("extracts the serialization settings that are needed to read saved state:", () => {
  test.each<[string, Configuration, Record<string, string>]>([
    ["none by default", { serialization: { "enable-compression": false, serializers: [] }, map: { a: {} } }, {}],
    ["compression", compressed, { "serialization.enable-compression": "true" }],
    ["a serializer", serializer("a.B"), { "serialization.global-serializer.class-name": "a.B" }],
  ])("%s", (_, configuration, expected) => {
    expect(serializationSettings(renderConfiguration(configuration))).toEqual(expected);
  });

  test("returns undefined for an unreadable file", () => {
    const unreadable = [{}, { "hazelcast.yaml": "hazelcast: {" }].map(parseEngineFiles);
    expect(unreadable.map(serializationSettings)).toEqual([undefined, undefined]);
  });
});

/** Compares the check of a state's shape with what happens when each edit of Edits.java is forced through. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { incompatibleChanges } from "../../../src/hazelcast/state-shape.ts";
import { run } from "../../cluster/run.ts";
import { engineClassPath } from "../engine/members.ts";
import { kafkaConnector } from "../kafka/local-kafka.ts";

let edits: { edit: string; outcome: string; changes: string[] }[];

beforeAll(async () => {
  const classes = mkdtempSync(join(tmpdir(), "jet-edits-"));
  const connector = await kafkaConnector();
  const classPath = [await engineClassPath("5.7.0"), connector, classes].join(":");
  const sources = ["java/Edits.java", "../../../src/launcher/jetlauncher/program/StateShape.java"];
  await run([
    "javac",
    "-proc:none",
    "-cp",
    classPath,
    "-d",
    classes,
    ...sources.map((file) => join(import.meta.dirname, file)),
  ]);
  const output = await run(["java", "-XX:TieredStopAtLevel=1", "-cp", classPath, "Edits"], { timeoutMillis: 400_000 });
  edits = output
    .split("\n")
    .filter((line) => line.startsWith("{"))
    .map((line) => JSON.parse(line))
    .map(({ before, after, ...rest }) => ({ ...rest, changes: incompatibleChanges(before, after) }));
  return () => rmSync(classes, { recursive: true });
}, 500_000);

test("no harmless edit is held back", () => {
  const harmless = edits.filter(({ outcome }) => outcome === "harmless");
  expect(harmless.flatMap(({ changes }) => changes)).toEqual([]);
  expect(harmless).toHaveLength(11);
});

test("the only harmful edits that pass are those in the manual", () => {
  const harmful = edits.filter(({ outcome }) => outcome === "wrong" || outcome === "fails");
  expect(harmful.filter(({ changes }) => changes.length === 0).map(({ edit }) => edit)).toEqual([
    "another meaning of the key",
    "another meaning of the accumulator",
    "another type within a key",
  ]);
  expect(harmful).toHaveLength(11);
});

test("a Kafka source is held back only if it loses a topic", () => {
  expect(edits.filter(({ outcome }) => outcome === "not run").map(({ changes }) => changes)).toEqual([
    [],
    [],
    ['the topics of "input" change from orders to refunds'],
  ]);
});

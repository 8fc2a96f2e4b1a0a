import { readFileSync } from "node:fs";
import { unzipSync } from "fflate";
import { describe, expect, test } from "vitest";
import { jarOutputs } from "../../scripts/generate/jars.ts";
import { launcherJar, tlsJar } from "../../src/jars.ts";
import { configMap } from "../../src/jetcluster/core/desired/config-map.ts";
import { desiredContext } from "./jetcluster/core/desired/desired-fixture.ts";

const KiB = 1024;

function classesOf(file: string): Buffer[] {
  const files = Object.entries(unzipSync(readFileSync(new URL(`../../${file}`, import.meta.url))));
  return files.filter(([path]) => path.endsWith(".class")).map(([, bytes]) => Buffer.from(bytes));
}

test.each(jarOutputs)("$file has only classes for Java 8", ({ file }) => {
  const java8 = 52;
  expect(new Set(classesOf(file).map((bytes) => bytes.readUInt16BE(6)))).toEqual(new Set([java8]));
});

test.each(["agent", "tls", "launcher"])("the classes of the %s name their source files and lines", (name) => {
  const classes = classesOf(`src/jars/${name}.jar`);
  expect(classes.every((bytes) => bytes.includes("SourceFile"))).toBe(true);
  expect(classes.some((bytes) => bytes.includes("LineNumberTable"))).toBe(true);
});

describe("the ConfigMap of a cluster that needs all of the operator's classes", () => {
  const { binaryData = {}, metadata } = configMap(desiredContext({ spec: { zoneAware: true } }));

  test("has the keys that the pods of 0.7.0 mount, which may restart after it has been replaced", () => {
    expect(Object.keys(binaryData)).toEqual(
      expect.arrayContaining([
        "agent.jar",
        "jetoperator_PodDiscovery.class",
        "jetoperator_PodDiscovery_Factory.class",
        "jetoperator_SecretReplacer.class",
        "META-INF_services_com.hazelcast.spi.discovery.DiscoveryStrategyFactory",
      ]),
    );
  });

  test("leaves 680 of its 1,024 KiB to the user's configuration", () => {
    // The API server counts the decoded bytes.
    const used = Object.values(binaryData).reduce((sum, bytes) => sum + Buffer.byteLength(bytes, "base64"), 0);
    expect(1024 * KiB - used).toBeGreaterThan(680 * KiB);
  });

  test("has no copy of them in its annotations, which are limited to 256 KiB", () => {
    expect(JSON.stringify(metadata).length).toBeLessThan(KiB);
  });
});

test("the JAR for TLS, which clusters with TLS and Java clients add, takes less than 80 KiB", () => {
  expect(Buffer.byteLength(tlsJar, "base64")).toBeLessThan(80 * KiB);
});

test("the launcher, which the operator receives once for each JetJob, takes less than 256 KiB in Base64", () => {
  expect(launcherJar.length).toBeLessThan(256 * KiB);
});

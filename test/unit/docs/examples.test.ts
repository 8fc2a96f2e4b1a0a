import { describe, expect, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { jetClusterSpec } from "../../../src/api/jetcluster/jet-cluster.ts";
import { jetClusterKind } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { minMapBackupCount } from "../../../src/api/jetcluster/maps/min-partition-backup-count.ts";
import { convert } from "../../../src/cli/import/convert-to-jetcluster.ts";
import { codeBlocks, exampleManifests, read, userPages } from "./pages.ts";

const clusters = exampleManifests().flatMap((file) =>
  parseAllDocuments(read(file))
    .map((document) => document.toJS())
    .filter((object) => object.kind === jetClusterKind.kind)
    .map((object) => ({ file, spec: jetClusterSpec.parse(object.spec) })),
);

describe("the examples", () => {
  test.each(clusters)("$file gives maps as many partition backups as job state", ({ spec }) => {
    expect(minMapBackupCount(spec)).toBeGreaterThanOrEqual(spec.backupCount);
  });
});

describe("the quorum of protected jobs follows a scale-down", () => {
  test.each(clusters.filter(({ spec }) => !spec.version?.startsWith("4.")))("in $file", ({ spec }) => {
    expect(spec.jobs.quorumRefresh).toBe("Automatic");
  });

  test("in the manifests of the manual and of the chart's notes", () => {
    const texts = [
      ...userPages.flatMap(codeBlocks).map(({ code }) => code),
      read("charts/jet-operator/templates/NOTES.txt"),
    ];
    const manifests = texts.filter((text) => /kind: JetCluster\s+metadata:/.test(text));
    expect(manifests.length).toBeGreaterThan(2);
    expect(manifests.filter((text) => !text.includes("quorumRefresh: Automatic"))).toEqual([]);
  });

  test.each([
    ["5.3.8", true],
    ["5.2.5", false],
    ["4.5.4", false],
  ])("in an import for %s: %s", (version, isSupported) => {
    const { manifest } = convert([{ source: "file", text: "hazelcast: {cluster-name: shop}" }], { version });
    expect(manifest?.includes("quorumRefresh: Automatic")).toBe(isSupported);
  });
});

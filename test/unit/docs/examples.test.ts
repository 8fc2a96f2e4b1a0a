import { describe, expect, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { jetClusterSpec } from "../../../src/api/jetcluster/jet-cluster.ts";
import { jetClusterKind } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { minMapBackupCount } from "../../../src/api/jetcluster/maps/min-partition-backup-count.ts";
import { exampleManifests, read } from "./pages.ts";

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

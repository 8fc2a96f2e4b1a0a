import { expect, test } from "vitest";
import { underReplicatedStructures } from "../../../../../../src/jetcluster/core/model/membership/under-replicated-structures.ts";

test.each([
  ["0", [{ name: "carts", backups: 2, isAsynchronous: true }]],
  ["1", []],
])("lists a map whose backups are all asynchronous, with backup-count %s", (count, expected) => {
  const settings = { "backup-count": count, "async-backup-count": "2" };
  const configs = [{ section: "map", name: "carts", settings, indexes: [] }];
  const maps = [{ name: "carts", entries: 1, ownedBytes: 1 }];
  expect(underReplicatedStructures({ maps, configs, objects: [], lightJobs: [], stores: {} }, 2)).toMatchObject(
    expected,
  );
});

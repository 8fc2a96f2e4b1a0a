import { expect, test } from "vitest";
import { ArchiveRefusedError } from "../../../../src/archive/cluster/refused-error.ts";
import { connectWithRetries } from "../../../../src/archive/job/copy-snapshot-task.ts";

test("the copy pod looks the members up again after no answer and after an incomplete one", async () => {
  const unrelated = new Error("not caused by DNS");
  const lookups = [
    () => Promise.reject(new ArchiveRefusedError("NoMembers", "no member found", "wait")),
    () => Promise.resolve({ clusterName: "orders", members: [] }),
    () => Promise.reject(unrelated),
  ];
  await expect(connectWithRetries(() => lookups.shift()!(), new AbortController().signal)).rejects.toBe(unrelated);
});

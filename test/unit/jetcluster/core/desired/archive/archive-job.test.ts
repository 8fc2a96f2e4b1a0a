import { expect, test } from "vitest";
import { desiredContext } from "../desired-fixture.ts";
import { helperPod } from "../helper-pod-fixture.ts";

test("a migration reads its source at the rate limit of backups", () => {
  const spec = {
    losslessRestart: { mode: "Archive" },
    backup: { bytesPerSecond: "1Mi" },
    restoreFrom: { cluster: { address: "old", clusterName: "dev" } },
  } as const;
  const [container] = helperPod(desiredContext({ spec }), "fetch").spec?.containers ?? [];
  expect(container?.args).toEqual(expect.arrayContaining(["migrate", "--bytes-per-second=1048576"]));
});

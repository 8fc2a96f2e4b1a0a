import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { ArchiveRefusedError } from "../../../../src/archive/cluster/refused-error.ts";
import { connectWithRetries } from "../../../../src/archive/job/copy-snapshot-task.ts";
import { podOrLoopbackAddresses } from "../../../../src/engine/allowed-address-policy.ts";

test("the copy pod looks the members up again after an empty answer and after a stale one", async () => {
  const formerMember = createServer((socket) => socket.resetAndDestroy()).listen(0, "127.0.0.1");
  onTestFinished(() => void formerMember.close());
  await once(formerMember, "listening");
  const members = [{ host: "127.0.0.1", port: (formerMember.address() as AddressInfo).port }];
  const unrelated = new Error("not caused by DNS");
  const lookups = [
    () => Promise.reject(new ArchiveRefusedError("NoMembers", "no member found", "wait")),
    () => Promise.resolve({ clusterName: "orders", members, addresses: podOrLoopbackAddresses() }),
    () => Promise.reject(unrelated),
  ];
  await expect(connectWithRetries(() => lookups.shift()!(), new AbortController().signal)).rejects.toBe(unrelated);
});

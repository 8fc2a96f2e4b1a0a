import { expect, test, vi } from "vitest";
import { ensureBridgeFiltering } from "../../cluster/bridge-filtering.ts";

test("loads br_netfilter only if the kernel lacks it", async () => {
  const run = vi.fn(async () => "");
  await ensureBridgeFiltering({ exists: () => true, run });
  expect(run).not.toHaveBeenCalled();
  await ensureBridgeFiltering({ exists: () => false, run });
  expect(run).toHaveBeenCalledWith(["modprobe", "br_netfilter"]);
});

test("names the module and the command if it cannot be loaded", async () => {
  const run = () => Promise.reject(new Error("ENOENT"));
  await expect(ensureBridgeFiltering({ exists: () => false, run })).rejects.toThrow("modprobe br_netfilter");
});

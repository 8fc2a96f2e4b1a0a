import { expect, test } from "vitest";
import {
  type FileRefresh,
  type FileRefreshState,
  millisUntilFileRefresh,
  refreshMountedFiles,
} from "../../../../../src/jetcluster/controller/apply/refresh-mounted-files.ts";
import { apiError } from "../../../../../src/kube/errors.ts";

const pod = { name: "orders-0", uid: "a", startedAt: 0, terminating: false };

function start(status?: number) {
  const state: FileRefreshState = {};
  const seconds: number[] = [];
  const refresh = (second: number, changes: Partial<FileRefresh> = {}) => {
    const jsonPatch = async <T>() => {
      seconds.push(second);
      if (status) throw apiError("PATCH pods", status, { message: "refused" });
      return {} as T;
    };
    const writer = { client: { jsonPatch }, log: { info() {} }, signal: new AbortController().signal };
    const request = { subject: "tls", version: "1", namespace: "shop", pods: [pod], now: second * 1_000 };
    return refreshMountedFiles(writer, state, { ...request, ...changes });
  };
  return { state, seconds, refresh };
}

test.each([
  ["accepted", undefined, [0, 2, 6, 14, 30, 62]],
  ["failing", 500, [0, 2, 6, 14, 30, 62]],
  ["forbidden", 403, [0]],
])("%s patches of a pod that stays behind come to an end", async (_, status, expected) => {
  const { state, seconds, refresh } = start(status);
  for (let second = 0; second < 300; second++) await refresh(second);
  expect(seconds).toEqual(expected);
  expect(millisUntilFileRefresh(state, 300_000)).toBe(Number.POSITIVE_INFINITY);
});

test.each<Partial<FileRefresh>>([{ version: "2" }, { subject: "other" }, { pods: [{ ...pod, uid: "b" }] }])(
  "%j does not wait for the backoff",
  async (changes) => {
    const { seconds, refresh } = start();
    await refresh(0);
    await refresh(1, changes);
    expect(seconds).toEqual([0, 1]);
  },
);

test("a pod that does not run, or is being deleted, is left alone", async () => {
  const { seconds, refresh } = start();
  await refresh(0, {
    pods: [
      { ...pod, startedAt: undefined },
      { ...pod, terminating: true },
    ],
  });
  expect(seconds).toEqual([]);
});

test("a reconcile is due for the next attempt, until the member has caught up or nobody asks", async () => {
  const { state, refresh } = start();
  await refresh(0);
  expect(millisUntilFileRefresh(state, 500)).toBe(1_500);
  expect(millisUntilFileRefresh(state, 3_000)).toBe(Number.POSITIVE_INFINITY);
  await refresh(1, { pods: [] });
  expect(millisUntilFileRefresh(state, 1_000)).toBe(Number.POSITIVE_INFINITY);
});

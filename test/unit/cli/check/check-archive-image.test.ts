import type { V1Pod } from "@kubernetes/client-node";
import { expect, onTestFinished, test } from "vitest";
import { naming } from "../../../naming.ts";
import { install } from "../commands/backup-fixture.ts";
import { apiServer, sendError } from "../fake-api-server.ts";

/** Checks a cluster on a node that has the image, and whose registry wants a Secret or the ServiceAccount `members`. */
async function check(
  spec: object,
  operatorArgs: readonly string[] = [],
  nodes: readonly object[] = [],
  forbidden?: RegExp,
  refusal = "forbidden",
) {
  const api = await apiServer();
  onTestFinished(() => api.stop());
  install(api, spec);
  const metadata = {
    name: "jet",
    namespace: "jet",
    resourceVersion: "1",
    labels: { "app.kubernetes.io/part-of": "jet-operator" },
  };
  api.objects["deployments"] = [{ metadata, spec: { template: { spec: { containers: [{ args: operatorArgs }] } } } }];
  api.objects["nodes"] = nodes.map((node) => ({ metadata, ...node }));
  if (forbidden)
    api.instead = ({ url = "" }, response) => {
      if (forbidden.test(url)) sendError(response, 403, "Forbidden", refusal);
      return forbidden.test(url);
    };
  api.whileWaiting = () => {
    const pod = api.objects["pods"]?.[0] as V1Pod;
    const { containers, imagePullSecrets, serviceAccountName, volumes } = pod.spec!;
    expect(volumes).toBeUndefined();
    const starts = containers[0]?.imagePullPolicy !== "Always" || imagePullSecrets || serviceAccountName === "members";
    const state = starts ? { terminated: { exitCode: 0 } } : { waiting: { reason: "ErrImagePull", message: "401" } };
    Object.assign(pod, { status: { containerStatuses: [{ name: "probe", state }] } });
  };
  const { printed } = await api.plugin("check", "orders", "--skip=network");
  expect(api.objects["pods"] ?? []).toEqual([]);
  return /^image\t(.*)/m.exec(printed)?.[1];
}

test("finds a missing pull Secret although the node has the image", async () => {
  expect(await check({})).toEqual(naming(/^Failed/, "spec.imagePullSecrets", "401"));
  expect(await check({ imagePullSecrets: [{ name: "registry" }] })).toMatch(/^Passed/);
});

test("also tries the ServiceAccount of backups", async () => {
  const podTemplate = { spec: { serviceAccountName: "members" } };
  expect(await check({ podTemplate })).toMatch(/^Passed/);
  expect(
    await check({ podTemplate, backup: { to: { s3: { bucket: "backups", serviceAccountName: "uploads" } } } }),
  ).toMatch(/^Failed/);
});

const withoutBackups = { losslessRestart: { mode: "Disabled" }, jobs: { allowJetJobs: true } };

test("takes the image from the operator's Deployment if there are no backups", async () => {
  expect(await check(withoutBackups, ["--archive-image=jet:1"])).toMatch(/^Failed.*jet:1/);
  expect(await check(withoutBackups, ["--archive-image=jet:1", "--archive-image-pull-policy=Never"])).toMatch(
    /^Passed/,
  );
  expect(await check(withoutBackups)).toMatch(/^Skipped/);
});

test.each([/deployments/, /nodes/])("is skipped for a user who cannot list %s", async (forbidden) => {
  expect(await check(withoutBackups, ["--archive-image=jet:1"], [], forbidden)).toMatch(/^Skipped/);
});

test.each([
  ["maximum cpu usage per Container is 1, but limit is 2", /^Failed.*losslessRestart.archive.resources/],
  ['User "dev" cannot create resource "pods"', /^Skipped/],
])("a pod that is refused with %s", async (refusal, expected) => {
  expect(await check({}, [], [], /pods\?fieldManager/, refusal)).toMatch(expected);
});

test("passes an image that is preloaded on every schedulable node, unless the pods always pull it", async () => {
  const args = ["--archive-image=jet:1"];
  const loaded = { status: { images: [{ names: ["docker.io/library/jet:1"] }] } };
  const unused = [{ spec: { unschedulable: true } }, { spec: { taints: [{ key: "gpu", effect: "NoSchedule" }] } }];
  expect(await check(withoutBackups, args, [loaded, ...unused])).toMatch(/^Passed/);
  expect(await check(withoutBackups, args, [loaded, {}])).toMatch(/^Failed/);
  expect(await check(withoutBackups, [...args, "--archive-image-pull-policy=Always"], [loaded])).toMatch(/^Failed/);
});

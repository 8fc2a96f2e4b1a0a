import { afterAll, beforeAll, expect, onTestFailed, test } from "vitest";
import { up } from "../../cluster/cluster.ts";
import { naming } from "../../naming.ts";
import { archiveModeSpec, cleanCluster, removeWithVolumes } from "../support/archive/archived-clusters.ts";
import { importEngineImage } from "../support/members/engines.ts";
import { condition, disposableSpec, type TestedCluster } from "../support/members/jet-clusters.ts";
import { printState } from "../support/operator/operator-for.ts";
import { installOperator, type Release } from "../support/operator/operator-release.ts";

const namespace = "jet-e2e-image-check";

let operator: Release;
let cluster: TestedCluster;

const spec = { replicas: 1, ...archiveModeSpec({ "jet-e2e/client": "yes" }), ...disposableSpec };
/** The members admit the listed clients already, so this mode changes nothing for them. */
const tls = { mode: "AllowPlainClients" };
const applyVersion = (version: string, more = {}) =>
  cluster.apply({ ...spec, ...more, version, image: { pullPolicy: "Never" } });
const memberUids = async () => (await cluster.pods()).map(({ metadata }) => metadata.uid);

beforeAll(async () => {
  await up({}, console.log);
  operator = await installOperator({ name: "image-check", watches: [namespace] });
  await importEngineImage("5.5.0");
  await importEngineImage("5.7.0");
  cluster = await cleanCluster(namespace, "orders");
});
afterAll(async () => {
  await removeWithVolumes(cluster);
  await operator?.end();
});

test("an untested version and one without an image stop nothing, and the corrected version is installed", async () => {
  onTestFailed(() => printState(cluster, operator));
  await applyVersion("5.5.0");
  await cluster.ready(1);
  const before = await memberUids();

  await applyVersion("5.99.0");
  await cluster.waitFor("the untested version", (now) => condition(now, "Stalled")?.reason === "UntestedVersion");
  await applyVersion("5.99.0", { allowUntestedVersion: "5.99", tls });
  const refused = await cluster.waitFor("the refusal", (now) => condition(now, "Stalled")?.reason === "RestartWaits");
  expect(condition(refused, "Stalled")?.message).toEqual(naming("5.99.0", "spec.version"));
  expect(await memberUids()).toEqual(before);

  await applyVersion("5.7.0", { tls });
  await cluster.waitFor("the new version", ({ status }) => status?.version === "5.7.0");
  await cluster.ready(1);
}, 900_000);

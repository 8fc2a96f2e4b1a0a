import { join } from "node:path";
import type { V1CronJob } from "@kubernetes/client-node";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parseAllDocuments, stringify } from "yaml";
import { group } from "../../../src/api/common/api-group-and-kind-names.ts";
import { jetClusterSpec } from "../../../src/api/jetcluster/jet-cluster.ts";
import { annotation } from "../../../src/api/jetcluster/labels-annotations-and-names.ts";
import type { JetJob } from "../../../src/api/jetjob/jet-job.ts";
import { jetJobKind } from "../../../src/api/jetjob/labels-annotations-and-names.ts";
import { spec as jetJobSpec } from "../../../src/api/jetjob/spec.ts";
import { codeBlocks, exampleManifests, read, repositoryRoot, userPages } from "../../unit/docs/pages.ts";
import { type JetClusterServer, jetCluster, startJetClusterServer } from "./jet-cluster-server.ts";
import { installJetJobCrd } from "./served.ts";

let api: JetClusterServer;

beforeAll(async () => {
  api = await startJetClusterServer();
  await installJetJobCrd(api.server.kubectl);
});
afterAll(() => api?.stop());

interface Manifest {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata?: { readonly name: string };
  readonly spec?: Readonly<Record<string, unknown>>;
}

const parseManifests = (yaml: string) => parseAllDocuments(yaml).map((document) => document.toJS() as Manifest);

/** Returns the resource requirements of a JetCluster's members, or of each container in a pod template. */
function resourcesIn({ spec }: Manifest): unknown[] {
  const template = spec?.["template"] as { spec: { containers: { resources?: unknown }[] } } | undefined;
  return template === undefined ? [spec?.["resources"]] : template.spec.containers.map(({ resources }) => resources);
}

describe("the example", () => {
  test.each(exampleManifests())(
    "%s is accepted by the API server unchanged and limits CPU and memory, unless it leaves that to the operator",
    async (file) => {
      const output = await api.server.kubectl(["apply", "--validate=strict", "-f", join(repositoryRoot, file)]);
      const objects = parseManifests(read(file));
      expect(output.trim().split("\n")).toEqual(objects.map(() => expect.stringMatching(/ created$/)));
      for (const object of objects.filter(({ spec }) => spec?.["resources"] || spec?.["template"])) {
        for (const resources of resourcesIn(object)) {
          expect(resources).toMatchObject({ limits: { cpu: expect.any(String), memory: expect.any(String) } });
        }
      }
    },
  );
});

test("the overlays give each team a namespace in staging and in production, with its own tags", async () => {
  const { kubectl } = api.server;
  for (const environment of ["staging", "production"])
    await kubectl(["apply", "--validate=strict", "-k", join(repositoryRoot, "examples/environments", environment)]);
  const { items }: { items: JetJob[] } = JSON.parse(await kubectl(["get", "jetjobs", "-A", "-o=json"]));
  const jobs = items.filter(({ spec }) => spec.cluster === "jet");
  expect(Object.fromEntries(jobs.map(({ metadata, spec }) => [metadata.namespace, spec.jar?.image]))).toEqual({
    "payments-production": "registry.example.com/payments/fraud:1.4",
    "payments-staging": "registry.example.com/payments/fraud:1.4",
    "search-production": "registry.example.com/search/ranking:2.0",
    "search-staging": "registry.example.com/search/ranking:2.1",
  });
  const promoted = jobs.filter(({ spec }) => spec.startFrom?.copy).map(({ metadata }) => metadata.namespace);
  expect(promoted).toEqual(["payments-production"]);
  const memory = (namespace: string) =>
    kubectl(["get", "jetcluster/jet", "-n", namespace, "-o=jsonpath={.spec.resources.limits.memory}"]);
  expect([await memory("search-staging"), await memory("search-production")]).toEqual(["2Gi", "16Gi"]);
});

test("the nightly CronJob may restart its JetJob once that has completed, and no other", async () => {
  const file = "examples/nightly-batch.yaml";
  const kubectl = (...args: string[]) => api.server.kubectl(["--namespace=nightly", ...args]);
  const asCronJob = (...args: string[]) => kubectl("--as=system:serviceaccount:nightly:rerun-report", ...args);
  await kubectl("create", "namespace", "nightly");
  await kubectl("apply", "-f", join(repositoryRoot, file));
  const pod = (parseManifests(read(file)).at(-1) as unknown as V1CronJob).spec?.jobTemplate.spec?.template.spec;
  const [wait = [], rerun = []] = [pod?.initContainers?.[0]?.args, pod?.containers[0]?.args];
  await expect.poll(() => asCronJob(...wait, "--timeout=1s").catch(String), { timeout: 30_000 }).toContain("timed out");
  await kubectl(
    "patch",
    "jetjob/report",
    "--subresource=status",
    "--type=merge",
    '--patch={"status":{"phase":"Completed"}}',
  );
  await asCronJob(...wait);
  await asCronJob(...rerun.map((word) => word.replace("$(RUN)", "night-1")));
  expect(await kubectl("get", "jetjob/report", "-o=yaml")).toContain(`${annotation.restartAt}: night-1`);
  await expect(asCronJob("get", "jetjobs")).rejects.toThrow("forbidden");
});

/** API groups that appear in the documentation but require third-party CRDs. */
const thirdPartyGroups =
  /^(argoproj\.io|cert-manager\.io|kustomize\.toolkit\.fluxcd\.io|security\.istio\.io|monitoring\.coreos\.com)\//;

/** The complete objects in the documentation, and the fragments, which begin with `spec:`. */
const documentedObjects = userPages
  .flatMap(codeBlocks)
  .filter(({ language }) => language === "yaml")
  .flatMap(({ page, line, code }) => parseManifests(code).map((object) => ({ at: `${page}:${line}`, object })))
  .filter(({ object }) => object.spec !== undefined && !thirdPartyGroups.test(object.apiVersion ?? ""));

/** A fragment belongs to a JetJob if it has a field that only JetJobs have. */
function completeFragment(spec: NonNullable<Manifest["spec"]>) {
  const isOfJob = Object.keys(spec).some((key) => key in jetJobSpec.shape && !(key in jetClusterSpec.shape));
  if (!isOfJob) return jetCluster("documented", spec);
  const program = "jar" in spec ? {} : { sql: { statement: "SINK INTO a SELECT * FROM b" } };
  return { ...jetCluster("documented", { cluster: "orders", ...program, ...spec }), kind: jetJobKind.kind };
}

describe("the manifest in", () => {
  // Use a separate namespace, because the examples are already stored under some of the same names.
  const namespace = "pages";
  beforeAll(() => api.server.kubectl(["create", "namespace", namespace]));

  test.each(documentedObjects)("$at is accepted", async ({ object }) => {
    const whole = object.apiVersion === undefined ? completeFragment(object.spec ?? {}) : object;
    const namespaced = { ...whole, metadata: { ...(whole as Manifest).metadata, namespace } };
    const command = ["create", "--dry-run=server", "--validate=strict", "-f", "-"];
    expect(await api.server.kubectl(command, stringify(namespaced))).toMatch(/ created \(server dry run\)$/m);
  });

  test("the documentation includes at least one JetCluster", () => {
    expect(documentedObjects.filter(({ object }) => object.apiVersion?.startsWith(group)).length).toBeGreaterThan(0);
  });
});

import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { V1Deployment } from "@kubernetes/client-node";
import { describe, expect, onTestFinished, test } from "vitest";
import { manifestOutputs } from "../../../scripts/generate/manifests.ts";
import { chart, helm } from "../../cluster/helm.ts";
import { CommandFailed } from "../../cluster/run.ts";
import { filterByKind, parseManifests } from "../../unit/chart/manifests.ts";

const repositoryRoot = join(import.meta.dirname, "../../..");
const repositoryFlag = "--set=image.repository=registry.example.com/jet-operator";

const template = (...args: string[]) => helm(["template", "blue", chart, "--kube-version=1.30.0", ...args]);

const deploymentWith = async (...args: string[]) =>
  filterByKind(parseManifests(await template(repositoryFlag, ...args)), "Deployment")[0] as unknown as V1Deployment;

async function renderErrorOutput(...args: string[]): Promise<string> {
  try {
    await template(...args);
  } catch (error) {
    if (error instanceof CommandFailed) return error.output;
    throw error;
  }
  return "accepted";
}

describe("the chart", () => {
  test.each(readdirSync(join(chart, "ci")))("passes helm lint with %s", async (values) => {
    const output = await helm(["lint", chart, "--strict", `--values=${join(chart, "ci", values)}`]);
    expect(output).toContain("0 chart(s) failed");
  });

  test.each(readdirSync(join(chart, "ci")))("renders every object once, with %s", async (values) => {
    const objects = parseManifests(await template("--include-crds", `--values=${join(chart, "ci", values)}`));
    const names = objects.map(({ kind, metadata }) => `${kind} ${metadata.namespace ?? ""}/${metadata.name}`);
    expect(new Set(names).size).toBe(names.length);
    expect(names).toContain("CustomResourceDefinition /jetclusters.jet-operator.io");
    expect(names).toContain("CustomResourceDefinition /jetjobs.jet-operator.io");
  });

  test.each([
    [true, 1],
    [false, 0],
  ])("follows its condition as a subchart: enabled=%s", async (enabled, operators) => {
    const parent = mkdtempSync(join(tmpdir(), "jet-umbrella-"));
    onTestFinished(() => rmSync(parent, { recursive: true }));
    const dependency = { name: "jet-operator", version: ">=0-0", condition: "jet-operator.enabled" };
    const about = { apiVersion: "v2", name: "umbrella", version: "1.0.0", dependencies: [dependency] };
    writeFileSync(join(parent, "Chart.yaml"), JSON.stringify(about));
    cpSync(chart, join(parent, "charts/jet-operator"), { recursive: true });
    const values = [
      `--set=jet-operator.enabled=${enabled}`,
      "--set=jet-operator.image.repository=example.com/operator",
    ];
    const rendered = await helm(["template", "blue", parent, "--kube-version=1.30.0", ...values]);
    expect(filterByKind(parseManifests(rendered), "Deployment")).toHaveLength(operators);
  });

  test("requires Kubernetes 1.30", async () => {
    await expect(helm(["template", "blue", chart, repositoryFlag, "--kube-version=1.29.9"])).rejects.toThrow(
      "chart requires kubeVersion: >=1.30.0-0",
    );
  });

  test.each(manifestOutputs.map((output) => [output.file, output] as const))("renders %s", async (file, output) => {
    expect(readFileSync(join(repositoryRoot, file), "utf8")).toBe(await output.content());
  });

  test("does not select the pods of other releases", async () => {
    const deployment = await deploymentWith();
    expect(deployment.metadata?.name).toBe("blue-jet-operator");
    expect(deployment.spec?.selector.matchLabels).toEqual({
      "app.kubernetes.io/name": "jet-operator",
      "app.kubernetes.io/instance": "blue",
    });
  });

  test("generates valid names even for the longest release name", async () => {
    const longest = "r".repeat(53);
    const rendered = parseManifests(await helm(["template", longest, chart, repositoryFlag, "--kube-version=1.30.0"]));
    const services = rendered.filter(({ kind }) => kind === "Service").map(({ metadata }) => metadata?.name ?? "");
    expect(services).toEqual([expect.stringMatching(/^r{53}.{0,2}-metrics$/)]);
  });

  test("does not let user labels override the selector labels", async () => {
    const deployment = await deploymentWith('--set-json=podLabels={"app.kubernetes.io/name":"x","team":"a"}');
    expect(deployment.spec?.template.metadata?.labels).toMatchObject({
      "app.kubernetes.io/name": "jet-operator",
      team: "a",
    });
  });

  test.each([
    ["256Mi", 153],
    ["1Gi", 614],
    ["500M", 286],
    ["1073741824", 614],
  ])("sets the heap to 60 percent of a memory limit of %s", async (limit, heapMiB) => {
    const deployment = await deploymentWith(`--set-string=resources.limits.memory=${limit}`);
    expect(deployment.spec?.template.spec?.containers[0]?.env).toContainEqual({
      name: "NODE_OPTIONS",
      value: `--max-old-space-size=${heapMiB}`,
    });
  });

  test("also limits the heap when the memory limit is a number", async () => {
    const deployment = await deploymentWith("--set-json=resources.limits.memory=1073741824");
    const heap = { name: "NODE_OPTIONS", value: "--max-old-space-size=614" };
    expect(deployment.spec?.template.spec?.containers[0]?.env).toContainEqual(heap);
  });

  test("denies all access to the metrics when no client is declared", async () => {
    const objects = parseManifests(await template(repositoryFlag, "--set-json=metrics.clients=[]"));
    expect(filterByKind(objects, "NetworkPolicy")[0]).toMatchObject({
      spec: { policyTypes: ["Ingress"], ingress: [] },
    });
  });

  test("treats a list whose entries are all commented out as empty", async () => {
    const [deployment] = filterByKind(
      parseManifests(await template(repositoryFlag, "--set=metrics.clients=null")),
      "Deployment",
    );
    expect(JSON.stringify(deployment)).toContain("--metrics-clients=[]");
  });

  test("renders numeric namespace and release names as strings", async () => {
    const values = ["--namespace=2024", "--set-string=scope.namespaces={1234}", "--set=podMonitor.enabled=true"];
    const objects = parseManifests(await template(repositoryFlag, ...values));
    const namespaces = objects.map(({ metadata }) => metadata.namespace).filter((namespace) => namespace !== undefined);
    expect(new Set(namespaces)).toEqual(new Set(["2024", "1234"]));
    expect(JSON.stringify(objects)).not.toMatch(/[[:,](2024|1234)[\],}]/);
  });
});

describe("the chart rejects invalid values and names them", () => {
  test.each([
    ["--set=replica=2", "at '': additional properties 'replica' not allowed"],
    ["--set=image.repo=x", "at '/image': additional properties 'repo' not allowed"],
    ["--set=image.tag=a/b", "at '/image/tag': 'a/b' does not match pattern"],
    ["--set=image.repository=x:1", "at '/image/repository': 'x:1' does not match pattern"],
    ["--set=image.digest=sha256:12", "at '/image/digest': 'sha256:12' does not match pattern"],
    ["--set=workers=0", "at '/workers': minimum: got 0, want 1"],
    ["--set=replicas=two", "at '/replicas': got string, want integer"],
    ["--set=log.level=loud", "at '/log/level': value must be one of 'error', 'warn', 'info', 'debug'"],
    ["--set=scope.namespaces={Shop}", "at '/scope/namespaces/0': 'Shop' does not match pattern"],
    ["--set=scope.namespaces=shop", "at '/scope/namespaces': got string, want array"],
    ["--set=leaderElection.enabled=false", "at '/leaderElection': additional properties 'enabled' not allowed"],
    ["--set=leaderElection.leaseDuration=15", "at '/leaderElection/leaseDuration': got number, want string"],
    ["--set=resources.limits.memory=1.5Gi", "at '/resources/limits/memory': '1.5Gi' does not match pattern"],
    ["--set=resources.limits.memory=null", "at '/resources/limits': missing property 'memory'"],
    ["--set=engineImages.hazelcast=hazelcast/hazelcast:5.7.0", "at '/engineImages/hazelcast'"],
    ["--set=extraEnv[0].name=NODE_OPTIONS", "at '/extraEnv/0/name'"],
    ["--set-json=metrics.clients=[{}]", "at '/metrics/clients/0': minProperties: got 0, want 1"],
    ["--set=podMonitor.enable=true", "at '/podMonitor': additional properties 'enable' not allowed"],
    ["--set=networkPolicy.egress.apiServerCIDRs={all}", "at '/networkPolicy/egress/apiServerCIDRs/0'"],
  ])("%s", async (value, message) => {
    expect(await renderErrorOutput(repositoryFlag, value)).toContain(message);
  });

  test("a scope whose namespaces are all commented out, which would mean the whole cluster", async () => {
    expect(await renderErrorOutput(repositoryFlag, "--set=scope.namespaces=null")).toContain(
      "scope.namespaces is empty: set it to",
    );
  });

  test("a missing image repository", async () => {
    expect(await renderErrorOutput()).toContain("image.repository is empty: set it to the repository that you pushed");
  });
});

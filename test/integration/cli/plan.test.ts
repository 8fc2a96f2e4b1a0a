import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { afterAll, beforeAll, expect, test } from "vitest";
import { stringify } from "yaml";
import type { JetClusterSpecInput } from "../../../src/api/jetcluster/jet-cluster.ts";
import { readManifest } from "../../../src/cli/plan/read-manifest-file.ts";
import type { Terminal } from "../../../src/cli/terminal-output-formatting.ts";
import { CommandFailed } from "../../cluster/run.ts";
import { type JetClusterServer, startJetClusterServer } from "../api/jet-cluster-server.ts";
import { installJetJobCrd } from "../api/served.ts";
import { type UserShell, userShell } from "./user-shell.ts";

/**
 * Tests how `kubectl jet plan` evaluates an edit on a real API server. No operator runs, so none of the clusters has
 * been reconciled yet.
 */
let api: JetClusterServer;
let shell: UserShell;
let file: string;

beforeAll(async () => {
  api = await startJetClusterServer();
  shell = userShell(api.server.kubeconfig);
  file = join(shell.directory, "edit.yaml");
});
afterAll(async () => {
  shell?.end();
  await api?.stop();
});

function write(name: string, spec: JetClusterSpecInput | object): void {
  const object = { apiVersion: "jet-operator.io/v1beta1", kind: "JetCluster", metadata: { name }, spec };
  writeFileSync(file, stringify(object, { version: "1.1" }));
}

interface PlanOutput {
  readonly exists: boolean;
  readonly steps: readonly { readonly members: readonly string[] }[];
}

async function plannedMembers(): Promise<readonly string[]> {
  const { steps } = JSON.parse(await shell.run(`kubectl jet plan -f ${file} -o json`)) as PlanOutput;
  return steps.flatMap((step) => step.members);
}

const expectPlanToFail = async () => {
  const error = await shell.run(`kubectl jet plan -f ${file}`).catch((caught: unknown) => caught);
  expect(error).toBeInstanceOf(CommandFailed);
  return error as CommandFailed;
};

test("plans the creation of a new JetCluster without creating it", async () => {
  write("fresh", { replicas: 1 });
  expect(await plannedMembers()).toEqual(["fresh-0"]);
  expect(await api.server.kubectl(["get", "jetclusters", "-o", "name"])).not.toContain("fresh");
});

test.each([
  ["kubectl apply", "applied"],
  ["kubectl apply --server-side", "owned"],
  ["kubectl apply --server-side --field-manager=kustomize-controller", "flux"],
])("a field that is removed from a manifest applied with %s returns to its default", async (apply, name) => {
  write(name, { replicas: 1, network: { policy: "None" } });
  await shell.run(`${apply} -f ${file}`);
  write(name, { network: { policy: "None" } });
  expect(await plannedMembers()).toEqual([0, 1, 2].map((ordinal) => `${name}-${ordinal}`));
});

test("a field that another client has set is preserved", async () => {
  write("scaled", { network: { policy: "None" } });
  await shell.run(`kubectl apply -f ${file}`);
  await shell.run("kubectl scale jetcluster scaled --replicas=1");
  expect(await plannedMembers()).toEqual(["scaled-0"]);
});

test("prints the API server's rejection message and exits with code 1", async () => {
  write("refused", { replicas: 3 });
  await shell.run(`kubectl apply -f ${file}`);
  const refused: [object, RegExp][] = [
    [{ replicas: 4 }, /replicas must be odd/],
    [{ replicsa: 3 }, /unknown field "spec.replicsa"/],
    [{ licenseKeySecretRef: { name: "a", key: "b" }, losslessRestart: { mode: "HotRestart" } }, /HotRestart/],
  ];
  for (const [spec, expectedMessage] of refused) {
    write("refused", spec);
    expect(await expectPlanToFail()).toMatchObject({ exitCode: 1, message: expect.stringMatching(expectedMessage) });
  }
});

test("reports a namespace that does not exist", async () => {
  write("homeless", { replicas: 3 });
  const error = await shell.run(`kubectl jet plan -n nowhere -f ${file}`).catch((caught: unknown) => caught);
  expect(error).toMatchObject({ exitCode: 1, message: expect.stringContaining('namespaces "nowhere" not found') });
});

test("parses YAML in the same way as kubectl", async () => {
  const ambiguousYaml = `apiVersion: jet-operator.io/v1beta1
kind: JetCluster
metadata: {name: odd}
spec:
  base: &base {a: yes, b: on, c: 0x1F, d: 012, e: 1_000, f: 10:30, g: 2026-01-01, h: 5.7.0, i: 1.50, j: ~, k: "yes", l: 1e3}
  merged: {<<: *base, a: no}
  text: |
    two
    lines
`;
  writeFileSync(file, ambiguousYaml);
  const output = await shell.run(`kubectl create -f ${file} --dry-run=client --validate=false -o json`);
  const { cluster: parsed } = await readManifest("-", {
    input: (): AsyncIterable<Uint8Array> => Readable.from([Buffer.from(ambiguousYaml)]),
  } as Terminal);
  expect(parsed?.spec).toEqual((JSON.parse(output) as { spec: object }).spec);
});

test("says that the JetJob CRD is missing, and plans a JetJob with its cluster once it is installed", async () => {
  const manifest = (kind: string, spec: object) =>
    stringify({ apiVersion: "jet-operator.io/v1beta1", kind, metadata: { name: "totals" }, spec });
  const job = manifest("JetJob", { cluster: "totals", sql: { statement: "SINK INTO a SELECT * FROM b" } });
  writeFileSync(file, `${manifest("JetCluster", { replicas: 1, jobs: { allowJetJobs: true } })}---\n${job}`);
  expect((await expectPlanToFail()).message).toContain("no JetJobs: their CustomResourceDefinition is not installed");
  await expect(shell.run("kubectl jet status jetjob/totals")).rejects.toThrow("no JetJobs");
  expect(JSON.parse(await shell.run("kubectl jet status -o json")).jetJobs).toEqual([]);

  await installJetJobCrd(api.server.kubectl);
  expect(await shell.run(`kubectl jet plan -f ${file}`)).toContain("JetJob default/totals: the operator would deploy");
  await api.server.kubectl(["apply", "-f", file]);
  writeFileSync(file, job.replace("cluster: totals", "cluster: other"));
  expect((await expectPlanToFail()).message).toContain("cluster cannot be changed");
});

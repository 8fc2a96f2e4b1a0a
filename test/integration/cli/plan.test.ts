import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { afterAll, beforeAll, expect, test } from "vitest";
import { stringify } from "yaml";
import type { JetClusterSpecInput } from "../../../src/api/jet-cluster.ts";
import { readManifest } from "../../../src/cli/plan/manifest.ts";
import type { Terminal } from "../../../src/cli/terminal.ts";
import { CommandFailed } from "../../cluster/run.ts";
import { type JetClusterServer, startJetClusterServer } from "../api/jet-cluster-server.ts";
import { type UserShell, userShell } from "./user-shell.ts";

/** What a real API server makes of an edit. There is no operator: each cluster is one that it has not taken up yet. */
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

interface Answer {
  readonly exists: boolean;
  readonly steps: readonly { readonly members: readonly string[] }[];
}

async function members(): Promise<readonly string[]> {
  const { steps } = JSON.parse(await shell.run(`kubectl jet plan -f ${file} -o json`)) as Answer;
  return steps.flatMap((step) => step.members);
}

const refusal = async () => {
  const error = await shell.run(`kubectl jet plan -f ${file}`).catch((caught: unknown) => caught);
  expect(error).toBeInstanceOf(CommandFailed);
  return error as CommandFailed;
};

test("a JetCluster that does not exist would be created, and is not", async () => {
  write("fresh", { replicas: 1 });
  expect(await members()).toEqual(["fresh-0"]);
  expect(await api.server.kubectl(["get", "jetclusters", "-o", "name"])).not.toContain("fresh");
});

test.each([
  ["kubectl apply", "applied"],
  ["kubectl apply --server-side", "owned"],
  ["kubectl apply --server-side --field-manager=kustomize-controller", "flux"],
])("a field that the manifest of %s had before, and has no more, goes back to its default", async (apply, name) => {
  write(name, { replicas: 1, network: { policy: "None" } });
  await shell.run(`${apply} -f ${file}`);
  write(name, { network: { policy: "None" } });
  expect(await members()).toEqual([0, 1, 2].map((ordinal) => `${name}-${ordinal}`));
});

test("a field that somebody else has set stays", async () => {
  write("scaled", { network: { policy: "None" } });
  await shell.run(`kubectl apply -f ${file}`);
  await shell.run("kubectl scale jetcluster scaled --replicas=1");
  expect(await members()).toEqual(["scaled-0"]);
});

test("what the API server refuses is told in its words, and ends with 1", async () => {
  write("refused", { replicas: 3 });
  await shell.run(`kubectl apply -f ${file}`);
  const refused: [object, RegExp][] = [
    [{ replicas: 4 }, /replicas must be odd/],
    [{ replicsa: 3 }, /unknown field "spec.replicsa"/],
    [{ licenseKeySecretRef: { name: "a", key: "b" }, losslessRestart: { mode: "HotRestart" } }, /HotRestart/],
  ];
  for (const [spec, says] of refused) {
    write("refused", spec);
    expect(await refusal()).toMatchObject({ exitCode: 1, message: expect.stringMatching(says) });
  }
});

test("a namespace that does not exist is named", async () => {
  write("homeless", { replicas: 3 });
  const error = await shell.run(`kubectl jet plan -n nowhere -f ${file}`).catch((caught: unknown) => caught);
  expect(error).toMatchObject({ exitCode: 1, message: expect.stringContaining('namespaces "nowhere" not found') });
});

test("YAML is read as kubectl reads it", async () => {
  const odd = `apiVersion: jet-operator.io/v1beta1
kind: JetCluster
metadata: {name: odd}
spec:
  base: &base {a: yes, b: on, c: 0x1F, d: 012, e: 1_000, f: 10:30, g: 2026-01-01, h: 5.7.0, i: 1.50, j: ~, k: "yes", l: 1e3}
  merged: {<<: *base, a: no}
  text: |
    two
    lines
`;
  writeFileSync(file, odd);
  const said = await shell.run(`kubectl create -f ${file} --dry-run=client --validate=false -o json`);
  const { spec } = await readManifest("-", {
    input: (): AsyncIterable<Uint8Array> => Readable.from([Buffer.from(odd)]),
  } as Terminal);
  expect(spec).toEqual((JSON.parse(said) as { spec: object }).spec);
});

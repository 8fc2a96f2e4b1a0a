/**
 * Evaluates the health checks that docs/reference/platforms.md recommends. Flux's expressions run in the CEL engine of a real API
 * server, and Argo CD's script runs in a Lua interpreter.
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { run, until } from "../../cluster/run.ts";
import { codeBlocks } from "../../unit/docs/pages.ts";
import { startTestApiServer, type TestApiServer } from "../api-server.ts";
import { installedLua } from "../lua.ts";
import { installJetJobCrd } from "./served.ts";

const documented = codeBlocks("docs/reference/platforms.md")
  .filter(({ language }) => language === "yaml")
  .map(({ code }) => parse(code));

function statusWith(trueCondition: string, reason: string, observedGeneration = 1) {
  const conditions = ["Ready", "Reconciling", "Stalled"].map((type) => ({
    ...{ type, reason, status: type === trueCondition ? "True" : "False" },
    ...{ message: `${type} message`, lastTransitionTime: "2026-01-01T00:00:00Z" },
  }));
  return { observedGeneration, conditions };
}

const cases = [
  { job: "is new", status: { observedGeneration: -1 }, argo: "Progressing", flux: "inProgress" },
  { job: "runs", status: statusWith("Ready", "Running"), argo: "Healthy", flux: "current" },
  { job: "was just edited", status: statusWith("Ready", "Running", 0), argo: "Progressing", flux: "inProgress" },
  {
    job: "was just corrected",
    status: statusWith("Stalled", "RolledBack", 0),
    argo: "Progressing",
    flux: "inProgress",
  },
  { job: "is upgrading", status: statusWith("Reconciling", "Upgrading"), argo: "Progressing", flux: "inProgress" },
  { job: "is suspended", status: statusWith("", "Suspended"), argo: "Suspended", flux: "current" },
  { job: "has completed", status: statusWith("", "Completed"), argo: "Healthy", flux: "current" },
  { job: "was rolled back", status: statusWith("Stalled", "RolledBack"), argo: "Degraded", flux: "failed" },
];

describe("Argo CD", () => {
  const { data } = documented.find(({ metadata }) => metadata?.name === "argocd-cm");
  let lua: string;
  beforeAll(async () => {
    lua = await installedLua(console.log);
  });

  function toLua(value: unknown): string {
    if (typeof value !== "object" || value === null) return JSON.stringify(value);
    const field = ([key, inner]: [string, unknown]) => `${Array.isArray(value) ? "" : `${key}=`}${toLua(inner)}`;
    return `{${Object.entries(value).map(field).join(",")}}`;
  }

  async function health(kind: string, status: object): Promise<string> {
    const script = data[`resource.customizations.health.jet-operator.io_${kind}`];
    const object = toLua({ metadata: { generation: 1 }, status });
    return (await run([lua, "-e", `obj = ${object}\nprint((function()\n${script}\nend)().status)`])).trim();
  }

  test.each(cases)("shows a JetJob that $job as $argo", async ({ status, argo }) => {
    expect(await health("JetJob", status)).toBe(argo);
  });

  test.each([
    ["Ready", "Ready", "Healthy"],
    ["", "Suspended", "Suspended"],
    ["Stalled", "NameTaken", "Degraded"],
  ])("shows a JetCluster with the condition '%s' and the reason %s as %s", async (condition, reason, expected) => {
    expect(await health("JetCluster", statusWith(condition, reason))).toBe(expected);
  });
});

describe("Flux", () => {
  const { spec } = documented.find(({ kind }) => kind === "Kustomization");
  const check = spec.healthCheckExprs.find(({ kind }: { kind: string }) => kind === "JetJob");
  // Flux takes the first of these that is true, and provides the object's fields as variables.
  const order = ["inProgress", "failed", "current"].map((name) => `(${check[name]}) ? '${name}' : `).join("");
  const result = `[object.metadata].map(metadata, [object.status].map(status, ${order}'inProgress')[0])[0]`;
  const resourceRules = [
    { apiGroups: ["jet-operator.io"], apiVersions: ["*"], operations: ["UPDATE"], resources: ["jetjobs/status"] },
  ];
  const admission = { apiVersion: "admissionregistration.k8s.io/v1", metadata: { name: "health" } };
  const validations = [{ expression: "false", messageExpression: `'health=' + ${result}` }];
  const objects = [
    { ...admission, kind: "ValidatingAdmissionPolicy", spec: { matchConstraints: { resourceRules }, validations } },
    {
      ...admission,
      kind: "ValidatingAdmissionPolicyBinding",
      spec: { policyName: "health", validationActions: ["Deny"] },
    },
    {
      ...{ apiVersion: check.apiVersion, kind: check.kind, metadata: { name: "fraud" } },
      spec: { cluster: "orders", sql: { statement: "SINK INTO a SELECT * FROM b" } },
    },
  ];
  let server: TestApiServer;

  /** The policy rejects each change of the status, with the result of the expressions as its message. */
  async function health(status: object): Promise<string | undefined> {
    const patch = ["patch", "jetjob/fraud", "--subresource=status", "--type=merge", "--dry-run=server"];
    const output = await server.kubectl([...patch, "-p", JSON.stringify({ status })]).catch(String);
    return /health=(\w+)/.exec(output)?.[1];
  }

  beforeAll(async () => {
    server = await startTestApiServer();
    await installJetJobCrd(server.kubectl);
    for (const object of objects) await server.kubectl(["create", "-f", "-"], JSON.stringify(object));
    await until("the policy to be enforced", () => health({ observedGeneration: 0 }), { timeoutMillis: 60_000 });
  });
  afterAll(() => server?.stop());

  test("detects a JetCluster that is in progress or has failed with the same expressions", () => {
    expect(spec.healthCheckExprs).toContainEqual({ ...check, kind: "JetCluster", current: expect.any(String) });
  });

  test.each(cases)("considers a JetJob that $job $flux", async ({ status, flux }) => {
    expect(await health(status)).toBe(flux);
  });
});

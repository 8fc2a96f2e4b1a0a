/** kubectl's rules that need no kubectl to test. test/integration/cli/connection.test.ts compares the two programs. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { parse } from "yaml";
import { parseArguments, parseDurationFlag } from "../../../../src/cli/arguments.ts";
import { stop } from "../../../../src/cli/commands/stop.ts";
import { selectContext } from "../../../../src/cli/connection/select-context.ts";
import { selectProxy } from "../../../../src/cli/connection/select-proxy.ts";
import { convertJsonToYaml, formatJson } from "../../../../src/cli/terminal-output-formatting.ts";
import { cluster, condition } from "../cluster-fixture.ts";
import { type ApiServer, apiServer } from "../fake-api-server.ts";
import { jetJob } from "../jetjob/job-fixture.ts";

let api: ApiServer;
beforeAll(async () => {
  api = await apiServer();
});
beforeEach(() => {
  api.objects["jetclusters"] = [cluster("orders"), cluster("jet")];
  api.objects["jetjobs"] = [jetJob("fraud")];
  api.whileWaiting = () => {};
});
afterAll(() => api.stop());

const plugin = (line: string) => api.plugin(...line.split(" "));

test.each([
  ["help", "--help"],
  ["help status", "status --help"],
  ["-n shop help backup list", "backup list -h"],
  ["version", "--version"],
  ["options", "help options"],
  ["completion bash", "completion"],
  ["status jetjob fraud", "status jetjob/fraud"],
  ["accept jj fraud", "accept jetjob/fraud"],
  ["logs jetcluster orders", "logs orders"],
  ["logs jet jet-0", "logs jetcluster/jet jet-0"],
  ["accept jet lose-data", "accept jetcluster/jet lose-data"],
  ["--request-timeout 0 status --all-namespaces=false", "status"],
])("`%s` is the same as `%s`", async (line, other) => {
  const result = await plugin(line);
  expect(result.code).not.toBe(2);
  expect(result).toEqual(await plugin(other));
});

test("passes on any words after --, and only those", async () => {
  const commands = [
    {
      ...stop,
      positionals: [
        ...stop.positionals,
        { name: "ARGUMENTS", required: false, many: true, afterDashes: true } as const,
      ],
    },
  ];
  const words = fc.array(fc.oneof(fc.string(), fc.constantFrom("--", "--help", "-n", "--as=a")));
  const property = fc.property(words, (rest) => {
    const { positionals, optionValues } = parseArguments(["stop", "jet", "--", ...rest], commands);
    expect({ positionals, optionValues }).toEqual({ positionals: ["jet", ...rest], optionValues: {} });
  });
  await fc.assert(property, { seed: 1 });
  expect(() => parseArguments(["stop", "orders", "extra"], commands)).toThrow("-- ARGUMENTS");
});

test("-o yaml prints the same value as -o json, without control characters", async () => {
  expect((await plugin("status -o yaml")).printed).toBe(convertJsonToYaml((await plugin("status -o json")).printed));
  const text = fc.oneof(
    fc.string(),
    fc.string({ unit: "binary" }),
    fc.constantFrom("no", "010", "1e3", "2026-01-01", "a\n\u009b"),
  );
  const property = fc.property(fc.array(text), (names) => {
    const yaml = convertJsonToYaml(formatJson({ names }));
    expect(yaml).not.toMatch(/[^\P{C}\n]/u);
    for (const version of ["1.1", "1.2"] as const) expect(parse(yaml, { version })).toEqual({ names });
  });
  await fc.assert(property, { seed: 1 });
});

test.each(Object.entries({ "5": 5_000, "1m30s": 90_000, "1.5h": 5_400_000, "20ms": 20, "0": 2 ** 31 - 1 }))(
  "a time limit of %s is %i ms",
  (text, millis) => expect(parseDurationFlag("timeout", text)).toBe(millis),
);

test("suggested commands impersonate the same user, and reveal no credentials", async () => {
  const { errors } = await plugin("stop orders --as=ann --as-group=a --as-group=b --token=hidden");
  expect(errors).toContain("kubectl --as=ann --as-group=a --as-group=b wait");
});

test("--wait ignores an outdated status, and returns when the goal is reached", async () => {
  const conditions = [condition("Suspended", "True", "Suspended")];
  const statuses = [
    { observedGeneration: 3, conditions },
    { observedGeneration: 4 },
    { observedGeneration: 4, conditions },
  ];
  api.whileWaiting = () => Object.assign(api.objects["jetclusters"]![0]!, { status: statuses.shift() });
  expect(await plugin("stop orders --wait")).toMatchObject({ code: 0, printed: expect.stringMatching(/stopped\n$/) });
  expect(statuses).toEqual([]);
});

test("--wait fails after its timeout, when the request is reverted, and when the job has failed", async () => {
  const failure = (text: string) => ({ code: 1, errors: expect.stringContaining(text) });
  expect(await plugin("stop orders --wait --timeout=2s")).toMatchObject(failure("within 2s"));
  api.whileWaiting = () => Object.assign(api.objects, { jetclusters: [cluster("orders")] });
  expect(await plugin("stop orders --wait")).toMatchObject(failure("spec.suspend"));
  api.objects["jetjobs"] = [jetJob("fraud", { phase: "Failed" })];
  expect(await plugin("start fraud --wait")).toMatchObject(failure("has failed"));
});

test.each([
  ["api.example.com", "a, EXAMPLE.com", "direct"],
  ["api.example.com", "*.example.com:443", "direct"],
  ["api.example.com:6443", "example.com:443", "proxy"],
  ["example.com", ".example.com,ample.com", "proxy"],
  ["10.1.2.3", "10.0.0.0/8", "direct"],
  ["10.1.2.3", "10.0.0.0/16,10.0.0.0/99,2.3,::/0", "proxy"],
  ["[fd00::1]", "fd00::/8", "direct"],
  ["[fd00::1]:6443", "[fd00:0::1]:6443", "direct"],
  ["localhost", "", "direct"],
])("the connection to %s with no_proxy=%s is %s", (host, exempt, expected) => {
  const proxy = selectProxy(new URL(`https://${host}`), undefined, { HTTPS_PROXY: "proxy:3128", no_proxy: exempt });
  expect(proxy?.hostname ?? "direct").toBe(expected);
});

test("errors quote no credentials", () => {
  const kubeconfig = join(api.directory, "broken");
  writeFileSync(kubeconfig, "users:\n- user: {token: hidden\n");
  expect(() => selectContext({ kubeconfig }, {})).toThrow(/^(?!.*hidden).*broken/s);
  expect(() => selectProxy(new URL("https://a"), "ftp://me:hidden@proxy", {})).toThrow('"ftp://proxy"');
});

test("selects a pod's service account only if no kubeconfig names a cluster", () => {
  for (const name of ["token", "namespace"]) writeFileSync(join(api.directory, name), "tools");
  const select = (KUBECONFIG: string) =>
    selectContext(
      {},
      { KUBECONFIG, KUBERNETES_SERVICE_HOST: "fd00::1", KUBERNETES_SERVICE_PORT: "443" },
      api.directory,
    );
  expect(select(join(api.directory, "none"))).toMatchObject({
    namespace: "tools",
    cluster: { server: "https://[fd00::1]:443" },
  });
  expect(select(api.kubeconfig).namespace).toBe("shop");
  writeFileSync(join(api.directory, "dangling"), "current-context: gone");
  expect(() => select(join(api.directory, "dangling"))).toThrow('"gone"');
});

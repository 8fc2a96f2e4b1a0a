import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { commands } from "../../../src/cli/command-list.ts";
import { selectContext } from "../../../src/cli/connection/select-context.ts";
import { exitCodes } from "../../../src/cli/help.ts";
import { cluster } from "./cluster-fixture.ts";
import { type ApiServer, apiServer } from "./fake-api-server.ts";

let api: ApiServer;
beforeAll(async () => {
  api = await apiServer();
  api.objects["jetclusters"] = [cluster("orders")];
  writeFileSync(join(api.directory, "there.tar.gz"), "");
  writeFileSync(join(api.directory, "broken"), "{");
});
afterAll(() => api.stop());

/**
 * Each case has the arguments and two texts that the error must contain: the invalid input and the valid alternatives.
 */
const invalidArguments: readonly (readonly [argv: readonly string[], given: string, accepted: string])[] = [
  [[], "status", "status, why, jobs"],
  [["stauts"], '"stauts"', "did you mean status"],
  [["bakup", "list"], '"bakup"', "did you mean backup create or backup list"],
  [["backup", "lst"], '"backup lst"', "did you mean backup list?"],
  [["dash"], '"dash"', "did you mean dashboard?"],
  [["frobnicate"], '"frobnicate"', "status, why, jobs"],
  [["restart", "orders", "--timeout=1m"], "--timeout=1m", "--wait"],
  [["stop"], "NAME", "--help"],
  [["stop", "orders", "stock"], '"stock"', "NAME"],
  [["stop", "Orders"], '"Orders"', "a-z"],
  [["stop", "orders/../../secrets"], '"orders/../../secrets"', "a-z"],
  [["stop", "statefulset/orders"], '"statefulset/orders" is not a JetCluster', "jetcluster/NAME"],
  [["why", "shop/orders"], '"shop/orders" is not a JetCluster', "-n"],
  [["logs", "jetcluster.example.com/orders"], "is not a JetCluster", "jetcluster/NAME"],
  [["backup", "list", "pod/orders-0"], '"pod/orders-0" is not a JetCluster', "jetcluster/NAME"],
  [["stop", "jetcluster/"], '""', "a-z"],
  [["stop", "orders", "--force"], "--force", "--namespace"],
  [["stop", "orders", "-A"], "-A", "--namespace"],
  [["status", "orders", "-A"], "status", "--all-namespaces"],
  [["status", "-n"], "-n", "-n NAMESPACE"],
  [["status", "-n", "a_b"], '"a_b"', "a-z"],
  [["-n", "a", "status", "-n", "b"], "--namespace may only be given once", "--help"],
  [["status", "-o", "xml"], '"xml"', "json or yaml"],
  [["status", "--user", "you"], '"you"', '"me"'],
  [["status", "--server", "ftp://a"], '"ftp://a"', "https://"],
  [["status", "--request-timeout", "1 min"], '"1 min"', "30s"],
  [["stop", "orders", "--wait", "--timeout=soon"], '"soon"', "30s"],
  [["stop", "orders", "--timeout=1m"], "--timeout=1m", "--wait"],
  [["check", "orders", "--skip=zones,all"], '"all"', "network, tls"],
  [["completion", "csh"], '"csh"', "bash or zsh"],
  [["help", "stauts"], '"stauts"', "did you mean status"],
  [["status", "--all-namespaces=no"], "--all-namespaces=no", "flag --all-namespaces does not"],
  [["status", "--context", "nowhere"], '"nowhere"', '"test", "prod eu"'],
  [["status", "--kubeconfig", "/nonexistent/config"], '"/nonexistent/config"', "--help"],
  [["status", "--kubeconfig", "DIR/broken"], "broken", "kubeconfig"],
  [["start", "orders", "--replicas", "many"], '"many"', " 99"],
  [["accept", "orders", "everything"], '"everything"', "lose-data"],
  [["backup"], "subcommand", "backup create, backup list, backup restore"],
  [["backup", "remove", "orders"], '"backup remove"', "backup create, backup list, backup restore"],
  [["backup", "list", "orders", "--from", "tape"], '"tape"', "volume, bucket"],
  [["backup", "restore", "orders"], "ID", "--help"],
  [["backup", "restore", "orders", "7"], '"7"', "backup-7"],
  [["logs", "orders", "--since", "yesterday"], '"yesterday"', "30s"],
  [["logs", "orders", "--tail", "-1"], '"-1"', " 0"],
  [["logs", "orders", "-f", "-p"], "--follow", "--previous"],
  [["report", "orders", "--file", "DIR/there.tar.gz"], "there.tar.gz", "--file"],
  [["report", "orders", "--operator-namespace", "a/b"], '"a/b"', "a-z"],
];

test.each(invalidArguments)(
  "%j exits with 2 and lists the valid input without contacting the API server",
  async (argv, given, accepted) => {
    const before = api.requests.length;
    const { code, printed, errors } = await api.plugin(...argv.map((word) => word.replace("DIR", api.directory)));
    expect({ code, printed }).toEqual({ code: 2, printed: "" });
    expect(errors).toContain(given);
    expect(errors).toContain(accepted);
    expect(api.requests.slice(before)).toEqual([]);
  },
);

test.each([
  "jetcluster",
  "jetclusters",
  "jet",
  "JetCluster",
  "jetcluster.jet-operator.io",
  "jetclusters.v1beta1.jet-operator.io",
])("%s/orders selects the same cluster as its name alone", async (type) => {
  const expected = await api.plugin("status", "orders");
  expect(expected.code).toBe(0);
  expect(await api.plugin("status", `${type}/orders`)).toEqual(expected);
});

describe("help", () => {
  test("lists all commands and exit codes", async () => {
    const { code, printed } = await api.plugin("--help");
    expect(code).toBe(0);
    for (const { name, description } of commands)
      expect(printed).toMatch(new RegExp(`^  ${name} +${description}$`, "m"));
    for (const [exitCode] of exitCodes) expect(printed).toMatch(new RegExp(`^  ${exitCode}  `, "m"));
  });

  test("groups the commands under headings", async () => {
    expect((await api.plugin("--help")).printed).toMatch(/\n\nQuerying data:\n {2}sql .*\n {2}maps .*\n\n/);
  });

  test.each(["backup --help", "help backup"])("%s lists only the subcommands", async (line) => {
    const { code, printed } = await api.plugin(...line.split(" "));
    expect(code).toBe(0);
    expect(printed.match(/(?<=^ {2})\w+( \w+)?/gm)).toEqual([
      "backup create",
      "backup list",
      "backup restore",
      "backup delete",
    ]);
  });

  test.each(commands.map(({ name }) => name))(
    "%s prints its own help, even without its required arguments",
    async (name) => {
      const { code, printed } = await api.plugin(...name.split(" "), "--help");
      expect(code).toBe(0);
      expect(printed).toContain(`Usage: kubectl jet ${name}`);
    },
  );
});

describe("the kubeconfig", () => {
  test("is merged from several files as in kubectl: the first value wins and missing files are ignored", () => {
    const file = (name: string, server: string, more: object) => {
      const path = join(api.directory, name);
      const context = { name, context: { cluster: "same", user: "me" } };
      writeFileSync(
        path,
        JSON.stringify({
          clusters: [{ name: "same", cluster: { server } }],
          users: [{ name: "me", user: {} }],
          contexts: [context],
          ...more,
        }),
      );
      return path;
    };
    const files = [
      join(api.directory, "missing"),
      file("first", "https://first.invalid", { "current-context": "first" }),
      file("second", "https://second.invalid", { "current-context": "second" }),
    ];
    const environment = { KUBECONFIG: files.join(":") };
    expect(selectContext({}, environment).cluster.server).toBe("https://first.invalid");
    expect(selectContext({ context: "second" }, environment).cluster.server).toBe("https://first.invalid");
  });

  test("provides the default namespace, which -n overrides", async () => {
    const requestedNamespace = async (...argv: string[]) => {
      await api.plugin(...argv);
      return /namespaces\/([^/]+)/.exec(api.requests.findLast((request) => request.includes("jetclusters"))!)?.[1];
    };
    expect(await requestedNamespace("status")).toBe("shop");
    expect(await requestedNamespace("status", "--context", "prod eu")).toBe("default");
    expect(await requestedNamespace("status", "-n", "other")).toBe("other");
    expect(await requestedNamespace("status", "-A")).toBeUndefined();
  });
});

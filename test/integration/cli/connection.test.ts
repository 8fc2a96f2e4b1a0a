/** Runs the real kubectl and the plugin with the same kubeconfigs, and compares what arrives at the server. */
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import process from "node:process";
import { Readable } from "node:stream";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { stringify } from "yaml";
import { openSession } from "../../../src/cli/api-server-session.ts";
import { parseArguments } from "../../../src/cli/arguments.ts";
import { connectLikeKubectl } from "../../../src/cli/connection/connect-like-kubectl.ts";
import { runPlugin } from "../../../src/cli/main.ts";
import { forwardPort } from "../../../src/kube/client/port-forward.ts";
import { resources } from "../../../src/kube/resource-types.ts";
import { createCertificateAuthority } from "../../cluster/authority.ts";
import { ensureBinaries } from "../../cluster/binaries.ts";
import { binary } from "../../cluster/control-plane.ts";
import { run } from "../../cluster/run.ts";
import { type Arrival, idToken, renewedIdToken, startRecordingServers } from "./recording-servers.ts";
import { userShell } from "./user-shell.ts";

let directory: string;
let servers: Awaited<ReturnType<typeof startRecordingServers>>;
const path = (file: string) => join(directory, file);
const read = (file: string) => readFileSync(path(file), "utf8");

beforeAll(async () => {
  await ensureBinaries(["kubernetes"], console.log);
  directory = mkdtempSync(join(tmpdir(), "jet-connection-"));
  const ca = await createCertificateAuthority(directory);
  await ca.issue({ name: "server", subject: "/CN=server", alternatives: ["IP:127.0.0.1", "DNS:api.test"] });
  for (const name of ["ann", "bob"]) {
    await ca.issue({ name, subject: `/CN=${name}` });
    writeFileSync(
      path(`${name}.json`),
      credential({ clientCertificateData: read(`${name}.crt`), clientKeyData: read(`${name}.key`) }),
    );
  }
  writeFileSync(path("token"), "from-file\n");
  writeFileSync(path("login"), `#!/bin/sh\ncd ${directory}\necho "$KUBERNETES_EXEC_INFO" >> logins\neval "$1"\n`, {
    mode: 0o755,
  });
  servers = await startRecordingServers(ca);
});
afterAll(() => {
  servers?.stop();
  rmSync(directory, { recursive: true });
});

const apiVersion = "client.authentication.k8s.io/v1";
const credential = (status: object) => JSON.stringify({ apiVersion, kind: "ExecCredential", status });
const printToken = (word: string, more = {}) => `printf '${credential({ token: "%s", ...more })}' ${word}`;
const login = (script: string, more = {}) => ({
  exec: { apiVersion, command: "./login", args: [script], env: null, interactiveMode: "IfAvailable", ...more },
});
const logins = () =>
  read("logins")
    .split("\n")
    .filter(Boolean)
    .map((line) => JSON.parse(line));
const certificate = (name: string) => ({ "client-certificate": `${name}.crt`, "client-key": `${name}.key` });

/** In all texts, `<NAME>` stands for the port of that server, `<dir>` for the directory, and `<FILE>` for its base64. */
interface Setup {
  readonly cluster?: object;
  readonly user?: object;
  readonly env?: Readonly<Record<string, string>>;
  readonly flags?: string;
  readonly save?: (yaml: string) => string | Buffer;
}

function setUp({ cluster, user = {}, env, flags = "", save = String }: Setup) {
  const values: Record<string, string | number> = { ...servers.ports, dir: directory };
  const fill = (text: string) => text.replace(/<([\w.]+)>/g, (_, name) => String(values[name] ?? btoa(read(name))));
  const config = {
    "current-context": "main",
    contexts: [{ name: "main", context: { cluster: "main", user: "main" } }],
    clusters: [
      { name: "main", cluster: { server: "https://127.0.0.1:<https>", "certificate-authority": "ca.crt", ...cluster } },
      { name: "unfinished", cluster: { server: "" } },
    ],
    users: [
      { name: "main", user },
      { name: "other", user: { token: "other" } },
    ],
  };
  writeFileSync(path("config"), save(fill(stringify(config))));
  writeFileSync(path("logins"), "");
  servers.arrivals.length = 0;
  const PATH = [dirname(binary("kubectl")), process.env["PATH"]].join(delimiter);
  const environment = {
    PATH,
    HOME: directory,
    KUBECONFIG: path("config"),
    ...JSON.parse(fill(JSON.stringify(env ?? {}))),
  };
  const argv = fill(flags).split(" ").filter(Boolean);
  const variables = Object.entries(environment).map(([name, value]) => `${name}=${value}`);
  return {
    kubectl: () => run(["env", "-i", ...variables, "kubectl", "version", ...argv]),
    async plugin() {
      const errors: string[] = [];
      const terminal = {
        columns: undefined,
        colors: false,
        print() {},
        printError: (text: string) => errors.push(text),
        input: () => Readable.from([]),
      };
      if ((await runPlugin(["status", ...argv], { terminal, environment, now: 0 })) !== 0)
        throw new Error(errors.join(""));
    },
    connect: () => connect(argv, environment),
  };
}

function connect(argv: readonly string[], environment: Record<string, string>) {
  const { signal } = new AbortController();
  const session = openSession(
    connectLikeKubectl(parseArguments(argv, []).optionValues, { environment, prompts: "Hidden", signal }),
    {},
  );
  onTestFinished(session.close);
  const pod = { namespace: "shop", name: "a", pod: "a", port: 5_701 };
  return {
    write: () => session.client.create({ resource: resources.pods, ...pod }, {}, { fieldManager: "test" }),
    logs: () => Readable.from(session.logs.lines(pod, {}, signal)).toArray(),
    forward: async () => (await forwardPort(session.config, pod, signal)).destroy(),
  };
}

const user = { token: "plain" };
const bearer = (token = "plain") => ({ authorization: `Bearer ${token}` });
/** Only the proxies know this name. */
const remote = { server: "https://api.test:<https>" };
const proxyVariable = { HTTPS_PROXY: "http://127.0.0.1:<proxy>" };
const withoutCa = { "certificate-authority": "" };
const oidc = (token: string) => ({
  "auth-provider": {
    name: "oidc",
    config: {
      "idp-issuer-url": "http://127.0.0.1:<issuer>",
      "client-id": "a",
      "id-token": token,
      "refresh-token": "first",
    },
  },
});

test.each<[string, Setup, Arrival]>([
  ["HTTPS_PROXY", { user, cluster: remote, env: proxyVariable }, { ...bearer(), proxy: "CONNECT api.test" }],
  [
    "https_proxy with a password and no scheme",
    { user, cluster: remote, env: { https_proxy: "me:p%40ss@127.0.0.1:<proxy>" } },
    { ...bearer(), proxy: "CONNECT api.test me:p@ss" },
  ],
  ["HTTPS_PROXY and a loopback server", { user, env: proxyVariable }, bearer()],
  [
    "proxy-url despite NO_PROXY",
    { user, cluster: { "proxy-url": "http://127.0.0.1:<proxy>" }, env: { NO_PROXY: "*" } },
    { ...bearer(), proxy: "CONNECT 127.0.0.1" },
  ],
  [
    "a proxy with TLS",
    { user, cluster: { ...remote, "proxy-url": "https://127.0.0.1:<tlsProxy>" } },
    { ...bearer(), proxy: "CONNECT api.test" },
  ],
  [
    "a SOCKS proxy",
    { user: certificate("ann"), cluster: { ...remote, "proxy-url": "socks5://me:pass@127.0.0.1:<socks>" } },
    { certificate: "ann", proxy: "SOCKS api.test me" },
  ],
  [
    "an http:// server, which gets no credentials",
    { user: { ...user, as: "ann" }, cluster: { server: "http://127.0.0.1:<http>" } },
    { "impersonate-user": "ann" },
  ],
  ["--server without a scheme", { user, cluster: withoutCa, flags: "-s 127.0.0.1:<http>" }, {}],
  [
    "a server with a path",
    { user, cluster: { server: "https://127.0.0.1:<https>/k8s/c-1/" } },
    { ...bearer(), prefix: "/k8s/c-1" },
  ],
  ["the system's CAs", { user, cluster: withoutCa, env: { SSL_CERT_FILE: "<dir>/ca.crt" } }, bearer()],
  ["a trusted certificate that is no root", { user, cluster: { "certificate-authority": "server.crt" } }, bearer()],
  [
    "--insecure-skip-tls-verify",
    { user, cluster: { "certificate-authority": "ann.crt" }, flags: "--insecure-skip-tls-verify=true" },
    bearer(),
  ],
  [
    "embedded certificates",
    {
      cluster: { ...withoutCa, "certificate-authority-data": "<ca.crt>", "tls-server-name": "api.test" },
      user: { "client-certificate-data": "<ann.crt>", "client-key-data": "<ann.key>" },
    },
    { certificate: "ann" },
  ],
  [
    "certificate flags",
    {
      user: certificate("ann"),
      cluster: withoutCa,
      flags: "--client-certificate=<dir>/bob.crt --client-key=<dir>/bob.key --certificate-authority=<dir>/ca.crt",
    },
    { certificate: "bob" },
  ],
  ["tokenFile", { user: { tokenFile: "token" } }, bearer("from-file")],
  ["--token instead of a login", { user: login("exit 1"), flags: "--token=given" }, bearer("given")],
  ["--user and --cluster", { user, flags: "--user other --cluster main" }, bearer("other")],
  ["a password", { user: { username: "a", password: "b" } }, { authorization: "Basic YTpi" }],
  [
    "impersonation",
    {
      user: {
        ...user,
        as: "Zoë 李",
        "as-uid": "7",
        "as-groups": ["a,b", "c"],
        "as-user-extra": { "a.io/why": ["x", "z"] },
      },
    },
    {
      ...bearer(),
      "impersonate-user": "Zoë 李",
      "impersonate-uid": "7",
      "impersonate-group": "a,b|c",
      "impersonate-extra-a.io%2fwhy": "x|z",
    },
  ],
  [
    "impersonation flags",
    { user: { ...user, as: "ann", "as-groups": ["a"] }, flags: "--as bob --as-group b --as-group=c" },
    { ...bearer(), "impersonate-user": "bob", "impersonate-group": "b|c" },
  ],
  [
    "a login program next to the kubeconfig",
    { user: login(printToken("$A$B"), { env: [{ name: "A", value: "a" }] }), env: { B: "b" } },
    bearer("ab"),
  ],
  ["a login program that prints a certificate", { user: login("cat ann.json") }, { certificate: "ann" }],
  ["an OIDC token", { user: oidc(idToken(3_999_999_999)) }, bearer(idToken(3_999_999_999))],
  [
    "a file from PowerShell",
    { user, save: (yaml) => Buffer.from(`\ufeff${yaml.replaceAll("\n", "\r\n")}`, "utf16le") },
    bearer(),
  ],
  [
    "a file with a repeated key and a second document",
    { user, save: (yaml) => `---\ncurrent-context: old\n${yaml}---\n` },
    bearer(),
  ],
])("requests, logs and port-forwards arrive like kubectl's with %s", async (_, setup, expected) => {
  const { kubectl, plugin, connect } = setUp(setup);
  for (const [name, send] of Object.entries({ kubectl, plugin, ...connect() })) {
    await send();
    expect(servers.arrivals.splice(0).at(-1), name).toEqual(expected);
  }
});

test.each<[string, Setup, RegExp]>([
  ["an unknown CA", { user, cluster: withoutCa }, /certificate/],
  [
    "a wrong address as the server name",
    { user, flags: "--tls-server-name=127.0.0.9" },
    /127.0.0.9 is not in the cert/,
  ],
  ["a wrong server name", { user, flags: "--tls-server-name=other.test" }, /other.test/],
  [
    "a wrong server name behind SOCKS",
    { user, cluster: { server: "https://other.test:<https>", "proxy-url": "socks5://me:pass@127.0.0.1:<socks>" } },
    /altnames/,
  ],
  ["a missing tokenFile", { user: { tokenFile: "gone" } }, /^cannot log in: tokenFile.*gone/],
  ["another certificate's key", { user: { ...certificate("ann"), "client-key": "bob.key" } }, /^cannot log in.*key/],
  [
    "a missing login program",
    { user: login("", { command: "./gone", installHint: "Install it." }) },
    /^cannot log in.*gone.*Install it/,
  ],
  ["a failing login program", { user: login("exit 7") }, /^cannot log in.*exit code 7/],
  ["a login program with other output", { user: login("echo hidden") }, /^cannot log in(?!.*hidden)/],
  [
    "a login that needs a terminal",
    { user: login(printToken("a"), { interactiveMode: "Always" }) },
    /^cannot log in.*terminal/,
  ],
  ["a revoked token", { user: { token: "revoked" } }, /rejected/],
  ["--request-timeout", { user: { token: "slow" }, flags: "--request-timeout=200ms" }, /within 0.2 s/],
])("both fail with %s", async (_, setup, message) => {
  const { kubectl, plugin } = setUp(setup);
  await expect(kubectl()).rejects.toThrow();
  await expect(plugin()).rejects.toThrow(message);
});

test("a login program shows its prompt, reads the terminal and gets the same KUBERNETES_EXEC_INFO", async () => {
  const extensions = [{ name: "client.authentication.k8s.io/exec", extension: { audience: "a" } }];
  setUp({
    cluster: { extensions },
    user: login(`echo Enter ABCD-1234 >&2; read word; ${printToken("$word")}`, { provideClusterInfo: true }),
  });
  const shell = userShell(path("config"));
  onTestFinished(shell.end);
  for (const command of ["kubectl version", "kubectl jet status"]) {
    expect(await shell.run(`echo typed | script -qec '${command}' /dev/null`)).toContain("ABCD-1234");
    expect(servers.arrivals.splice(0).at(-1)).toEqual(bearer("typed"));
  }
  const [ofKubectl, ...ofPlugin] = logins();
  expect(ofKubectl.spec.interactive).toBe(true);
  expect(ofPlugin).toEqual([ofKubectl]);
});

test("requests share a slow login, which does not count toward their timeout", async () => {
  const { write, logs, forward } = setUp({
    user: login(`sleep 3; ${printToken("a")}`),
    flags: "--request-timeout=2500ms",
  }).connect();
  await Promise.all([write(), write(), logs(), logs(), forward()]);
  expect(logins()).toHaveLength(1);
});

test.each(["write", "logs", "forward"] as const)(
  "%s logs in again, once, when a token without expiry is rejected",
  async (kind) => {
    const send = setUp({
      user: login(printToken("$([ $(grep -c . logins) = 1 ] && echo revoked || echo new)")),
    }).connect()[kind];
    await Promise.all([send(), send(), send()]);
    expect(logins()).toHaveLength(2);
  },
);

test("logs in again when the token has expired", async () => {
  const { write } = setUp({
    user: login(printToken("$(grep -c . logins)", { expirationTimestamp: "2020-01-01T00:00:00Z" })),
  }).connect();
  await write().then(write);
  expect(servers.arrivals).toEqual([bearer("1"), bearer("2")]);
});

test("port-forwards use a renewed client certificate", async () => {
  const { forward } = setUp({ user: certificate("current") }).connect();
  for (const name of ["ann", "bob"]) {
    for (const type of ["crt", "key"]) copyFileSync(path(`${name}.${type}`), path(`current.${type}`));
    await expect
      .poll(() => forward().then(() => servers.arrivals.at(-1)), { timeout: 30_000, interval: 300 })
      .toEqual({ certificate: name });
  }
});

test("an expired OIDC token is renewed, and kubectl keeps the new refresh token", async () => {
  await setUp({ user: oidc(idToken(1)) }).plugin();
  expect(servers.arrivals.at(-1)).toEqual(bearer(renewedIdToken));
  expect(read("config")).toContain("refresh-token: rotated");
});

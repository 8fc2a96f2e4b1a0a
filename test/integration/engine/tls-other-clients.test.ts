/** Runs the manual's lines for Python and Go with certificates that the operator's code has issued. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { openAuthority } from "../../../src/jetcluster/controller/tls/certificate-authority.ts";
import { run } from "../../cluster/run.ts";
import { enginesToTest, fastStartOptions, startCluster, type TestMember } from "./members.ts";
import { installPythonClient } from "./python-client.ts";
import { clientUri, memberUri, TlsDirectory } from "./tls-files.ts";
import { auditLines } from "./tls-probes.ts";

const manual = readFileSync(join(import.meta.dirname, "../../../docs/reference/tls.md"), "utf8");
const work = mkdtempSync(join(tmpdir(), "jet-tls-clients-"));

afterAll(() => rmSync(work, { recursive: true, force: true }));

async function issuedFiles(scope: string, subject: { uri: string; serverName?: string }) {
  const authority = await openAuthority(new Uint8Array(32), scope, []);
  const { certificate: cert, key } = await authority.issue(subject, Date.now());
  const authorities = [{ cert: authority.certificate, key: "" }];
  return { files: new TlsDirectory().writePair({ cert, key }).writeAuthorities(authorities), authorities };
}

describe.each(enginesToTest())("on %s", (version) => {
  const resources = new AsyncDisposableStack();
  let members: readonly TestMember[];
  let secret: TlsDirectory;

  beforeAll(async () => {
    const { files, authorities } = await issuedFiles("orders", { uri: memberUri, serverName: "orders.shop.svc" });
    resources.use(files).writeSettings({ authorities, mode: "Require", plainClients: false, clients: ["web"] });
    secret = resources.use((await issuedFiles("orders", { uri: clientUri("web") })).files);
    const join = "-Dhazelcast.wait.seconds.before.join=1";
    const javaOptions = [...(await fastStartOptions(version)), files.agentOption, join];
    ({ members } = resources.use(await startCluster({ version, size: 2, partitions: 7, javaOptions })));
  });
  afterAll(() => resources.disposeAsync());

  const address = () => `${members[0]?.address.host}:${members[0]?.address.port}`;
  const documented = (language: string) =>
    (new RegExp(`\`\`\`${language}\n(.*?)\`\`\``, "s").exec(manual)?.[1] ?? "")
      .replaceAll("/etc/jet-tls", secret.path)
      .replace("orders.shop.svc:5701", address());

  test("Hazelcast's Python client writes to and reads from every member", async () => {
    const program = `${documented("python")}
entries = client.get_map("python").blocking()
for key in range(50):
    entries.set(key, "0123456789" * 10_000)
print(sum(len(entries.get(key)) for key in range(50)))
client.shutdown()`;
    expect((await run(["python3", "-c", program], { env: { PYTHONPATH: await installPythonClient() } })).trim()).toBe(
      "5000000",
    );
    const admitted = expect.stringContaining(`event=admitted role=client identity="${clientUri("web")}"`);
    for (const member of members) expect(auditLines(member)).toContainEqual(admitted);
  });

  test("Go's TLS library is admitted", async () => {
    const program = `package main
import ("crypto/tls"; "crypto/x509"; "fmt"; "log"; "net/http"; "os")
func main() {
${documented("go")}
client := http.Client{Transport: &http.Transport{TLSClientConfig: tlsConfig}}
response, err := client.Get("https://${address()}/hazelcast/rest/cluster")
if err != nil { log.Fatal(err) }
fmt.Print(response.StatusCode)
}`;
    writeFileSync(join(work, "main.go"), program);
    expect(await run(["go", "run", "main.go"], { cwd: work, timeoutMillis: 300_000 })).toBe("200");
  });
});

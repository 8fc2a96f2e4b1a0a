import { once } from "node:events";
import { copyFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer as createProxy } from "node:http";
import { createServer } from "node:https";
import { type AddressInfo, connect, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TLSSocket } from "node:tls";
import { type Cluster, KubeConfig } from "@kubernetes/client-node";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { createKubeClient } from "../../../src/kube/client/client.ts";
import { resources } from "../../../src/kube/objects.ts";
import { createCertificateAuthority } from "../../cluster/authority.ts";

const directory = mkdtempSync(join(tmpdir(), "jet-connection-"));
afterAll(() => rmSync(directory, { recursive: true }));
const { path, issue } = await createCertificateAuthority(directory);
await issue({ name: "server", subject: "/CN=server", alternatives: ["IP:127.0.0.1", "IP:::1", "DNS:api.test"] });
for (const name of ["old", "new"]) await issue({ name, subject: `/CN=${name}` });

async function portOf(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

function useCertificate(name: string): void {
  for (const kind of ["crt", "key"]) copyFileSync(path(`${name}.${kind}`), path(`user.${kind}`));
}

/** @returns asks a server who it takes us for */
async function whoAmI(more: Partial<Cluster> = {}, host = "127.0.0.1"): Promise<() => Promise<string>> {
  const [ca, cert, key] = ["ca.crt", "server.crt", "server.key"].map((file) => readFileSync(path(file)));
  const server = createServer({ ca, cert, key, requestCert: true }, ({ socket }, response) =>
    response.end(JSON.stringify((socket as TLSSocket).getPeerCertificate().subject.CN)),
  );
  const cluster = { name: "c", server: `https://${host}:${await portOf(server)}`, skipTLSVerify: false };
  const config = new KubeConfig();
  useCertificate("old");
  const user = { name: "u", certFile: path("user.crt"), keyFile: path("user.key") };
  config.loadFromClusterAndUser({ ...cluster, caFile: path("ca.crt"), ...more }, user);
  const client = createKubeClient({ config, userAgent: "test" });
  onTestFinished(() => client.close());
  return () => client.create({ resource: resources.pods, namespace: "ns", name: "a" }, {}, { fieldManager: "test" });
}

test("a certificate that is renewed in its file is used from then on", async () => {
  const ask = await whoAmI();
  expect(await ask()).toBe("old");
  useCertificate("new");
  await expect.poll(ask, { timeout: 20_000, interval: 300 }).toBe("new");
});

test("a server is known by the authority and by the name that the kubeconfig gives", async () => {
  expect(await (await whoAmI({ tlsServerName: "api.test" }))()).toBe("old");
  await expect((await whoAmI({ tlsServerName: "other.test" }))()).rejects.toMatchObject({
    code: "ERR_TLS_CERT_ALTNAME_INVALID",
  });
  await expect((await whoAmI({ caFile: path("new.crt") }))()).rejects.toThrow(/certificate/);
  expect(await (await whoAmI({ caFile: path("new.crt"), skipTLSVerify: true }))()).toBe("old");
});

/** Leads every tunnel to loopback, whatever host is asked for. */
async function proxy() {
  const hosts: string[] = [];
  const server = createProxy().on("connect", ({ url = "" }, client) => {
    const { hostname, port } = new URL(`tunnel://${url}`);
    hosts.push(hostname);
    const tunnel = connect(Number(port), "127.0.0.1", () => client.write("HTTP/1.1 200 OK\r\n\r\n"));
    for (const socket of [client, tunnel]) socket.on("error", () => {});
    client.pipe(tunnel).pipe(client);
  });
  return { hosts, proxyUrl: `http://127.0.0.1:${await portOf(server)}` };
}

test.each(["api.test", "127.0.0.1", "[::1]"])(
  "%s is reached by the kubeconfig's proxy, in one tunnel",
  async (host) => {
    const { hosts, proxyUrl } = await proxy();
    const ask = await whoAmI({ proxyUrl }, host);
    expect([await ask(), await ask(), hosts]).toEqual(["old", "old", [host]]);
  },
);

test("behind a proxy, too, a server of another name is refused", async () => {
  const { proxyUrl } = await proxy();
  await expect((await whoAmI({ proxyUrl }, "other.test"))()).rejects.toMatchObject({
    code: "ERR_TLS_CERT_ALTNAME_INVALID",
  });
});

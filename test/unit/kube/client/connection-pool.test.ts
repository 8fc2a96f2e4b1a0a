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
import { createKubeClient } from "../../../../src/kube/client/client.ts";
import { resources } from "../../../../src/kube/resource-types.ts";
import { createCertificateAuthority } from "../../../cluster/authority.ts";

const directory = mkdtempSync(join(tmpdir(), "jet-connection-"));
afterAll(() => rmSync(directory, { recursive: true }));
const { path, issue } = await createCertificateAuthority(directory);
await issue({ name: "server", subject: "/CN=server", alternatives: ["IP:127.0.0.1", "IP:::1", "DNS:api.test"] });
for (const name of ["old", "new"]) await issue({ name, subject: `/CN=${name}` });

async function listenOnFreePort(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

function useCertificate(name: string): void {
  for (const kind of ["crt", "key"]) copyFileSync(path(`${name}.${kind}`), path(`user.${kind}`));
}

/**
 * Starts a TLS server and a client for it.
 * @returns a function that sends a request and returns the common name of the client certificate that the server saw.
 */
async function whoAmI(more: Partial<Cluster> = {}, host = "127.0.0.1"): Promise<() => Promise<string>> {
  const [ca, cert, key] = ["ca.crt", "server.crt", "server.key"].map((file) => readFileSync(path(file)));
  const server = createServer({ ca, cert, key, requestCert: true }, ({ socket }, response) =>
    response.end(JSON.stringify((socket as TLSSocket).getPeerCertificate().subject.CN)),
  );
  const cluster = { name: "c", server: `https://${host}:${await listenOnFreePort(server)}`, skipTLSVerify: false };
  const config = new KubeConfig();
  useCertificate("old");
  const user = { name: "u", certFile: path("user.crt"), keyFile: path("user.key") };
  config.loadFromClusterAndUser({ ...cluster, caFile: path("ca.crt"), ...more }, user);
  const client = createKubeClient({ config, userAgent: "test" });
  onTestFinished(() => client.close());
  return () => client.create({ resource: resources.pods, namespace: "ns", name: "a" }, {}, { fieldManager: "test" });
}

test("uses a client certificate after it is renewed on disk", async () => {
  const requestIdentity = await whoAmI();
  expect(await requestIdentity()).toBe("old");
  useCertificate("new");
  await expect.poll(requestIdentity, { timeout: 20_000, interval: 300 }).toBe("new");
});

test("verifies the server against the CA and the server name in the kubeconfig", async () => {
  expect(await (await whoAmI({ tlsServerName: "api.test" }))()).toBe("old");
  await expect((await whoAmI({ tlsServerName: "other.test" }))()).rejects.toMatchObject({
    code: "ERR_TLS_CERT_ALTNAME_INVALID",
  });
  await expect((await whoAmI({ caFile: path("new.crt") }))()).rejects.toThrow(/certificate/);
  expect(await (await whoAmI({ caFile: path("new.crt"), skipTLSVerify: true }))()).toBe("old");
});

/** Starts a proxy that tunnels every connection to the loopback address, whatever host is requested. */
async function proxy() {
  const hosts: string[] = [];
  const server = createProxy().on("connect", ({ url = "" }, client) => {
    const { hostname, port } = new URL(`tunnel://${url}`);
    hosts.push(hostname);
    const tunnel = connect(Number(port), "127.0.0.1", () => client.write("HTTP/1.1 200 OK\r\n\r\n"));
    for (const socket of [client, tunnel]) socket.on("error", () => {});
    client.pipe(tunnel).pipe(client);
  });
  return { hosts, proxyUrl: `http://127.0.0.1:${await listenOnFreePort(server)}` };
}

test.each(["api.test", "127.0.0.1", "[::1]"])(
  "reaches %s through the kubeconfig's proxy, in a single tunnel",
  async (host) => {
    const { hosts, proxyUrl } = await proxy();
    const requestIdentity = await whoAmI({ proxyUrl }, host);
    expect([await requestIdentity(), await requestIdentity(), hosts]).toEqual(["old", "old", [host]]);
  },
);

test("rejects a server with the wrong name behind a proxy too", async () => {
  const { proxyUrl } = await proxy();
  await expect((await whoAmI({ proxyUrl }, "other.test"))()).rejects.toMatchObject({
    code: "ERR_TLS_CERT_ALTNAME_INVALID",
  });
});

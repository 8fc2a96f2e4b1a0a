import { execFileSync, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { createServer, type RequestListener, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, expect, test } from "vitest";
import { classPathParts } from "../../../src/jetcluster/core/desired/pod/mount-user-class-path.ts";
import { desiredContext } from "../../unit/jetcluster/core/desired/desired-fixture.ts";

/**
 * Runs the init container's command with a PATH that has neither curl nor wget, against servers on the loopback
 * address.
 */

const directory = mkdtempSync(join(tmpdir(), "jet-download-"));
const jar = "the content of a jar";
const sha256 = createHash("sha256").update(jar).digest("hex");
const servers: Server[] = [];
let origin: string;
let proxy: string;

async function listen(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, "127.0.0.1");
  servers.push(server);
  await once(server, "listening");
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

beforeAll(async () => {
  for (const program of ["bash", "java", "base64", "mkdir", "rm", "mv", "sha256sum"]) {
    symlinkSync(execFileSync("which", [program], { encoding: "utf8" }).trim(), join(directory, program));
  }
  const redirects: Record<string, string> = { "/moved": "/own.jar", "/loop": "/loop", "/file": `file:${directory}` };
  origin = await listen(({ url = "" }, response) => {
    const location = redirects[url];
    if (location) response.writeHead(302, { location }).end();
    else if (url === "/stalls") response.write("the");
    else if (url === "/own.jar") response.end(jar);
    else if (url === "/other.jar") response.end("something else");
    else response.writeHead(404).end();
  });
  proxy = await listen(({ headers }, response) => {
    if (headers["proxy-authorization"] === `Basic ${btoa("me:p@ss+")}`) response.end(jar);
    else response.writeHead(407, { "proxy-authenticate": 'Basic realm="proxy"' }).end();
  });
});
afterAll(() => {
  for (const server of servers) server.close().closeAllConnections();
  rmSync(directory, { recursive: true });
});

async function download(url: string, env: Readonly<Record<string, string>> = {}) {
  const [part] = classPathParts(desiredContext({ spec: { classPath: [{ name: "own", url, sha256 }] } }));
  const target = mkdtempSync(join(directory, "target-"));
  const [program = "", ...args] = part?.initContainers?.[0]?.command?.slice(0, -1) ?? [];
  const child = spawn(program, ["--norc", ...args, join(target, "own.jar")], { env: { PATH: directory, ...env } });
  const [stdout, stderr, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "exit")]);
  const output = `${stdout}${stderr}`.replace(/^Picked up .*\n/, "");
  return { code, output, target, files: readdirSync(target) };
}

test("follows a redirect, and leaves only the jar", async () => {
  const result = await download(`http://${origin}/moved`);
  expect(result).toMatchObject({ code: 0, output: "", files: ["own.jar"] });
  expect(readFileSync(join(result.target, "own.jar"), "utf8")).toBe(jar);
});

test.each([
  ["/missing?token=secret", "the download from 127.0.0.1 failed: HTTP status 404"],
  ["/loop", "the download from 127.0.0.1 failed: more than 20 redirects"],
  ["/file", "the download from 127.0.0.1 failed: redirected to a URL that is not HTTP or HTTPS"],
  ["/other.jar", "the sha256 of the download begins with"],
])("reports the failure of %s in one line", async (path, message) => {
  const { code, output, files } = await download(`http://${origin}${path}`);
  expect(code).toBe(1);
  expect(output.trimEnd().split("\n")).toEqual([expect.stringContaining(message)]);
  expect(files).not.toContain("own.jar");
});

test("gives up when the server stops sending", async () => {
  const env = { JAVA_TOOL_OPTIONS: "-Ddownload.readTimeoutMillis=500" };
  expect((await download(`http://${origin}/stalls`, env)).output).toMatch(/^[^\n]*SocketTimeoutException[^\n]*\n$/);
});

test("authenticates to the proxy in http_proxy", async () => {
  const env = { http_proxy: `http://me:p%40ss+@${proxy}` };
  expect(await download(`http://${origin}/missing`, env)).toMatchObject({ code: 0, files: ["own.jar"] });
});

test("requests a tunnel from the proxy in HTTPS_PROXY", async () => {
  const tunnels: unknown[] = [];
  servers.at(-1)?.once("connect", ({ url }, socket) => {
    tunnels.push(url);
    socket.end("HTTP/1.1 403 Forbidden\r\n\r\n");
  });
  expect((await download(`https://${origin}/own.jar`, { HTTPS_PROXY: proxy })).output).toContain("403");
  expect(tunnels).toEqual([origin]);
});

test("bypasses the proxy for a host in NO_PROXY", async () => {
  const env = { http_proxy: proxy, NO_PROXY: ".example.com, 127.0.0.1" };
  expect(await download(`http://${origin}/own.jar`, env)).toMatchObject({ code: 0, files: ["own.jar"] });
});

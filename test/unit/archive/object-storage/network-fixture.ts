import { readFileSync } from "node:fs";
import { createServer, request as httpRequest, type IncomingMessage, type ServerResponse } from "node:http";
import { type AddressInfo, connect, type Server, type Socket } from "node:net";
import { join } from "node:path";
import type { Duplex } from "node:stream";
import { createServer as createTlsServer } from "node:tls";
import { createCertificateAuthority } from "../../../cluster/authority.ts";

/** Creates a certificate for 127.0.0.1 and the file of the private CA that signed it. */
export async function createStoreIdentity(directory: string) {
  const ca = await createCertificateAuthority(join(directory, "authority"));
  await ca.issue({ name: "store", subject: "/CN=store", alternatives: ["IP:127.0.0.1"] });
  const identity = { cert: readFileSync(ca.path("store.crt")), key: readFileSync(ca.path("store.key")) };
  return { identity, caFile: ca.path("ca.crt") };
}

/** Terminates TLS in front of a store on loopback, as an ingress does. */
export function startTlsFront(identity: { cert: Buffer; key: Buffer }, endpoint: string) {
  const server = createTlsServer(identity, (socket) => forward(socket, endpoint));
  return listen(server, "https");
}

/** An HTTP proxy that forwards everything to one store on loopback, and records what passes through it. */
export async function startProxy(endpoint: string) {
  const seen = { bytes: 0, authorizations: new Set<string | undefined>() };
  const server = createServer((request, response) => {
    seen.authorizations.add(request.headers["proxy-authorization"]);
    forwardRequest(request, response, endpoint);
    request.on("data", (chunk: Buffer) => (seen.bytes += chunk.length));
  });
  server.on("connect", (request, socket) => {
    seen.authorizations.add(request.headers["proxy-authorization"]);
    socket.write("HTTP/1.1 200 Connection Established\r\n\r\n");
    forward(socket, endpoint);
    socket.on("data", (chunk: Buffer) => (seen.bytes += chunk.length));
  });
  return { ...(await listen(server, "http")), seen };
}

/** Stands in front of an S3 server on loopback, and refuses to overwrite or delete its objects, or to write those that `refuses` selects. */
export async function startWriteOnceFront(endpoint: string) {
  const written = new Set<string>();
  const rule = { refuses: (_path: string) => false };
  const server = createServer((request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? "", endpoint);
    const isMultipart = searchParams.has("uploadId");
    const writes = request.method === (isMultipart ? "POST" : "PUT");
    const deletes = request.method === "DELETE" && !isMultipart;
    if (deletes || (writes && (written.has(pathname) || rule.refuses(pathname)))) {
      request.resume().on("end", () => response.writeHead(403).end("<Error><Code>AccessDenied</Code></Error>"));
      return;
    }
    if (writes) written.add(pathname);
    forwardRequest(request, response, endpoint);
  });
  return { ...(await listen(server, "http")), rule };
}

function forwardRequest(request: IncomingMessage, response: ServerResponse, endpoint: string): void {
  const { pathname, search } = new URL(request.url ?? "", endpoint);
  const options = { method: request.method, headers: request.headers, agent: false };
  const upstream = httpRequest(`${endpoint}${pathname}${search}`, options, (answer) => {
    answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers));
  });
  request.pipe(upstream).on("error", () => response.destroy());
}

export async function listen(server: Server, scheme: "http" | "https") {
  const sockets: Socket[] = [];
  server.on("connection", (socket) => sockets.push(socket));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return {
    url: `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`,
    async [Symbol.asyncDispose]() {
      for (const socket of sockets) socket.destroy();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

function forward(socket: Duplex, endpoint: string): void {
  const upstream = connect(Number(new URL(endpoint).port), "127.0.0.1");
  socket.pipe(upstream).pipe(socket);
  socket.on("error", () => upstream.destroy()).on("close", () => upstream.destroy());
  upstream.on("error", () => socket.destroy());
}

import { createHash } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { type AddressInfo, connect } from "node:net";
import type { Duplex } from "node:stream";
import type { KubeObject } from "../../../src/kube/resource-types.ts";
import { sendError } from "../cli/fake-api-server.ts";
import { configFor, json } from "../kube/client/stub-server.ts";

type StoredObject = KubeObject & Record<string, unknown>;

/** A loopback API server with lists, watches, logs and port-forwards. It ignores namespaces. */
export async function fakeKubernetes() {
  const objects = new Map<string, { readonly plural: string; readonly object: KubeObject }>();
  const watches = new Map<ServerResponse, (plural: string, object: KubeObject) => boolean>();
  let version = 1;
  const state = {
    requests: [] as string[],
    logs: {} as Record<string, string>,
    /** The status with which a request is rejected if its path ends with the key. */
    rejected: {} as Record<string, number>,
    /** The loopback port to which port-forwards lead. */
    memberPort: 0,
  };
  const rejection = ({ url = "" }: IncomingMessage) => {
    state.requests.push(url);
    return Object.entries(state.rejected).find(([end]) => url.split("?")[0]?.endsWith(end))?.[1];
  };
  const server = createServer((request, response) => {
    const status = rejection(request);
    if (status) return sendError(response, status, status === 403 ? "Forbidden" : "", "rejected");
    const { pathname, searchParams } = new URL(request.url ?? "", "http://api");
    const [plural = "", pod = ""] = pathname.split("/").reverse();
    if (plural === "log") return void response.write(state.logs[pod] ?? "");
    const [key = "", value] = searchParams.get("labelSelector")?.split("=") ?? [];
    const selects = (kind: string, { metadata: { labels = {} } }: KubeObject) =>
      kind === plural && (key === "" || (value === undefined ? key in labels : labels[key] === value));
    if (searchParams.has("watch")) {
      watches.set(response, selects);
      return response.on("close", () => watches.delete(response)).flushHeaders();
    }
    const items = [...objects.values()].filter((each) => selects(each.plural, each.object)).map(({ object }) => object);
    json(response, 200, { metadata: { resourceVersion: String(version) }, items });
  });
  server.on("upgrade", (request: IncomingMessage, socket: Duplex) => {
    const status = rejection(request);
    if (status) socket.end(`HTTP/1.1 ${status} Rejected\r\nContent-Length: 0\r\n\r\n`);
    else forward(request, socket, state.memberPort);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const publish = (type: string, plural: string, given: KubeObject) => {
    const object = { ...given, metadata: { ...given.metadata, resourceVersion: String(++version) } };
    if (type === "DELETED") objects.delete(`${plural}/${object.metadata.name}`);
    else objects.set(`${plural}/${object.metadata.name}`, { plural, object });
    for (const [watch, selects] of watches) {
      if (selects(plural, object)) watch.write(`${JSON.stringify({ type, object })}\n`);
    }
  };
  return Object.assign(state, {
    config: configFor(`http://127.0.0.1:${(server.address() as AddressInfo).port}`),
    put: (plural: string, object: KubeObject | StoredObject) => publish("MODIFIED", plural, object),
    remove: (plural: string, object: KubeObject) => publish("DELETED", plural, object),
    openWatches: () => watches.size,
    cutConnections: () => server.closeAllConnections(),
    stop: () => server.close().closeAllConnections(),
  });
}

/** Speaks the kubelet's WebSocket protocol: a channel byte precedes the data, and each channel begins with the port. */
function forward({ headers }: IncomingMessage, socket: Duplex, port: number): void {
  const accept = createHash("sha1").update(`${headers["sec-websocket-key"]}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`);
  const fields = ["Upgrade: websocket", "Connection: Upgrade", "Sec-WebSocket-Protocol: v4.channel.k8s.io"];
  const head = ["HTTP/1.1 101 Switching Protocols", ...fields, `Sec-WebSocket-Accept: ${accept.digest("base64")}`];
  socket.write(`${head.join("\r\n")}\r\n\r\n`);
  const send = (channel: number, data: Buffer) => {
    for (let at = 0; at < data.length; at += 124) {
      const part = data.subarray(at, at + 124);
      socket.write(Buffer.concat([Buffer.from([0x82, part.length + 1, channel]), part]));
    }
  };
  for (const channel of [0, 1]) send(channel, Buffer.from([0x45, 0x16]));
  const member = connect(port, "127.0.0.1");
  member.on("data", (data: Buffer) => send(0, data)).on("error", ({ message }) => send(1, Buffer.from(message)));
  readFrames(socket, (payload) => member.write(payload.subarray(1)));
  for (const event of ["end", "error"]) socket.on(event, () => [member.destroy(), socket.destroy()]);
}

/** Reads a client's masked frames of up to 64 kB. */
function readFrames(socket: Duplex, receive: (payload: Uint8Array) => void): void {
  let pending = Buffer.alloc(0);
  socket.on("data", (chunk: Buffer) => {
    pending = Buffer.concat([pending, chunk]);
    while (pending.length >= 6) {
      const short = pending[1]! & 0x7f;
      const [length, start] = short === 126 ? [pending.readUInt16BE(2), 8] : [short, 6];
      if (pending.length < start + length) return;
      const mask = pending.subarray(start - 4, start);
      receive(pending.subarray(start, start + length).map((byte, index) => byte ^ mask[index % 4]!));
      pending = pending.subarray(start + length);
    }
  });
}

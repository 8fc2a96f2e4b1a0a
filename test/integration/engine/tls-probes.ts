/** Asks members with TLS what they admit and what they report. */

import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { pipeline } from "node:stream";
import { type ConnectionOptions, connect as connectTls } from "node:tls";
import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { requester } from "../../../src/engine/jobs/client.ts";
import { readMetricsBlob } from "../../../src/engine/metrics/decode-metrics-blob.ts";
import { newestMetrics } from "../../../src/engine/protocol/messages/member-metrics.ts";
import { type ClientOptions, startWorkloadClient } from "../../consistency/clients.ts";
import { clusterName, type TestMember } from "./members.ts";
import { memberUri, type TlsDirectory, tlsJarPath } from "./tls-files.ts";

export const get = (path: string) => `GET /hazelcast/${path} HTTP/1.1\r\nHost: member\r\n\r\n`;

export function dial({ address }: TestMember, tls?: ConnectionOptions): Socket {
  const socket = tls ? connectTls({ ...address, servername: "orders.shop.svc", ...tls }) : connect(address);
  return socket.on("error", () => undefined);
}

/** Returns the first bytes of the answer, or "closed". */
export function exchange(socket: Socket, request: string): Promise<string> {
  const { promise, resolve } = Promise.withResolvers<string>();
  socket.once("data", (bytes) => resolve(bytes.toString("latin1", 0, 12)));
  socket.once("close", () => resolve("closed"));
  socket.write(request);
  return promise;
}

export async function ask(member: TestMember, request: string, tls?: ConnectionOptions): Promise<string> {
  const socket = dial(member, tls);
  return await exchange(socket, request).finally(() => socket.destroy());
}

const metricNames = [
  ...["tlsMode", "tlsGeneration", "tlsCertificateExpiry", "tlsFilesRejected", "tlsAdmissions", "tlsRefusals"],
  ...["tlsPlainMembers", "tlsPlainClients", "tlsPlainClient", "tlsSecretExpiry", "tlsSecretProblem", "tlsLoopback"],
];
const request = requester(podOrLoopbackAddresses(), {
  connectMillis: 5_000,
  totalMillis: 15_000,
  receivedBytes: 16 * 1024 * 1024,
});

type Session = Parameters<Parameters<typeof request>[2]>[0];

async function withSession<T>(member: TestMember, tls: ConnectionOptions, use: (session: Session) => Promise<T>) {
  await using tunnel = createServer((plain) => pipeline(plain, dial(member, tls), plain, () => undefined));
  await once(tunnel.listen(0, "127.0.0.1"), "listening");
  const address = { host: "127.0.0.1", port: (tunnel.address() as AddressInfo).port };
  return await request({ address, clusterName }, AbortSignal.timeout(20_000), use);
}

export async function readClusterId(member: TestMember, tls: ConnectionOptions): Promise<string> {
  const answer = await withSession(member, tls, async ({ peer }) => peer.clusterId);
  if (!answer.known) throw new Error(`the member did not tell its cluster's ID: ${JSON.stringify(answer)}`);
  return answer.value;
}

/** Returns values such as `tlsMode` and `tlsRefusals PlainText`, or none if the member does not answer. */
export async function readTlsMetrics(member: TestMember, tls: ConnectionOptions): Promise<Record<string, number>> {
  const answer = await withSession(member, tls, (session) => session.request(newestMetrics(session.peer.memberUuid)));
  const measured = answer.known && answer.value ? readMetricsBlob(answer.value.blob, metricNames) : [];
  return Object.fromEntries(measured.map(({ metric, subject, value }) => [`${metric} ${subject}`.trim(), value]));
}

export const auditLines = (member: TestMember) => member.log().flatMap((line) => /event=.*/.exec(line) ?? []);

/** Starts an official client with the configuration that the manual gives. */
export function startTlsClient(
  language: ClientOptions["language"],
  members: readonly TestMember[],
  { path }: TlsDirectory,
) {
  const addresses = members.map(({ address }) => `${address.host}:${address.port}`);
  const tls =
    language === "Java"
      ? {
          libraries: [tlsJarPath],
          properties: { "jetoperator.tls.directory": path, "jetoperator.tls.member": memberUri },
        }
      : { properties: { "tls.directory": path, "tls.servername": "orders.shop.svc" } };
  return startWorkloadClient({ language, clusterName, addresses, ...tls });
}

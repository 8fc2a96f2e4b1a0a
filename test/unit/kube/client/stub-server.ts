import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { KubeConfig } from "@kubernetes/client-node";

export interface StubServer {
  readonly config: KubeConfig;
  /** The `METHOD path` of each request received so far. */
  readonly requests: string[];
  /** Returns the number of connections opened so far. */
  connections(): number;
  stop(): Promise<void>;
}

export type StubHandler = (request: IncomingMessage, response: ServerResponse, body: string) => void;

/**
 * Starts a loopback HTTP server that stands in for the API server, to inject faults that a real one cannot produce on
 * demand.
 */
export async function stubServer(handler: StubHandler): Promise<StubServer> {
  const requests: string[] = [];
  let connections = 0;
  const server = createServer((request, response) => {
    requests.push(`${request.method} ${request.url}`);
    let body = "";
    request.on("data", (chunk: Buffer) => {
      body += chunk.toString();
    });
    request.on("end", () => handler(request, response, body));
  });
  server.on("connection", () => {
    connections += 1;
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  return {
    config: configFor(`http://127.0.0.1:${port}`),
    requests,
    connections: () => connections,
    stop: () => close(server),
  };
}

export function configFor(url: string): KubeConfig {
  const config = new KubeConfig();
  config.loadFromClusterAndUser({ name: "stub", server: url, skipTLSVerify: true }, { name: "user", token: "secret" });
  return config;
}

function close(server: Server): Promise<void> {
  server.closeAllConnections();
  return new Promise((resolve) => server.close(() => resolve()));
}

export function json(
  response: ServerResponse,
  status: number,
  body: unknown,
  headers: Record<string, string> = {},
): void {
  response.writeHead(status, { "content-type": "application/json", ...headers });
  response.end(JSON.stringify(body));
}

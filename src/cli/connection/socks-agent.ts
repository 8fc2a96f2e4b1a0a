import type { Agent } from "node:http";
import { SocksClient } from "socks";
import { connectThrough, portOf } from "../../kube/client/connect-through-proxy.ts";
import { withoutBrackets } from "./select-proxy.ts";

/** Makes an agent open its connections through a SOCKS5 proxy. As with kubectl, the proxy resolves the server's name. */
export function connectThroughSocks(agent: Agent, server: URL, url: URL): Agent {
  const destination = { host: withoutBrackets(server.hostname), port: portOf(server) };
  const proxy = {
    type: 5,
    host: withoutBrackets(url.hostname),
    port: Number(url.port || 1_080),
    userId: decodeURIComponent(url.username),
    password: decodeURIComponent(url.password),
  } as const;
  return connectThrough(agent, server, () =>
    SocksClient.createConnection({ command: "connect", proxy, destination, timeout: 10_000 }).then(
      ({ socket }) => socket,
      (error: Error) => Promise.reject(new Error(`SOCKS proxy ${url.host}: ${error.message}`)),
    ),
  );
}

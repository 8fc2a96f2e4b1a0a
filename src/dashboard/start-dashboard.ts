/** The entry point of the dashboard's server. It is bundled separately from the plugin, which loads it on demand. */

import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { KubeConfig } from "@kubernetes/client-node";
import { operatorVersion } from "../config/version.ts";
import { createKubeClient } from "../kube/client/client.ts";
import { createPodLogs } from "../kube/client/pod-logs.ts";
import { forwardPort } from "../kube/client/port-forward.ts";
import type { CommandFormatter } from "../views/suggested-commands.ts";
import { createApp } from "./http/app.ts";
import { loadAssets } from "./http/load-assets.ts";
import { createSignIn } from "./http/sign-in.ts";
import { createPages } from "./pages/pages.ts";
import { watchCatalog } from "./sources/catalog.ts";
import { createLoadMonitors } from "./sources/load-monitors.ts";

export interface DashboardOptions {
  readonly config: KubeConfig;
  /** The user's current namespace. */
  readonly namespace: string;
  readonly allNamespaces: boolean;
  /** 0 selects a random port. */
  readonly port: number;
  readonly commands: CommandFormatter;
  /** Called with the next link after one has been used. */
  onSignIn(link: string): void;
  /** Reports a bug that failed one request. */
  onError(message: string): void;
}

export interface Dashboard {
  /** Returns the link that signs in the next browser. */
  link(): string;
  readonly closed: Promise<unknown>;
  close(): Promise<void>;
}

/** @throws the system's error if the port cannot be opened */
export async function startDashboard(options: DashboardOptions): Promise<Dashboard> {
  const { config, commands, onError } = options;
  const connection = { config, userAgent: `kubectl-jet/${operatorVersion}` };
  const client = createKubeClient(connection);
  const logs = createPodLogs(connection);
  const server = createServer().listen(options.port, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const running = new AbortController();
  const api = { client, logs, commands };
  const pages = createPages({
    api,
    contextName: config.getCurrentContext(),
    catalog: watchCatalog(api, options, running.signal),
    loads: createLoadMonitors((target, signal) => forwardPort(config, target, signal), commands),
  });
  const signIn = createSignIn(port, options.onSignIn);
  server.on("request", createApp({ port, signIn, pages, loadAssets, onError }));
  const closed = once(server, "close");
  return {
    link: signIn.link,
    closed,
    async close() {
      running.abort();
      server.close().closeAllConnections();
      await Promise.all([closed, client.close(), logs.close()]);
    },
  };
}

/** Connects to the API server with kubectl's rules. docs/design/connections.md#plugin explains why this does not use `kubectl proxy`. */

import type { Agent } from "node:http";
import type { RequestOptions } from "node:https";
import { KubeConfig } from "@kubernetes/client-node";
import { type ConnectedConfig, type Connection, createAgent, serverRoute } from "../../kube/client/connection-pool.ts";
import { parseDurationFlag } from "../arguments.ts";
import { LoginError } from "../errors.ts";
import type { Target } from "./connection-flags.ts";
import {
  type Credentials,
  readCertificateAuthority,
  readCredentials,
  readSystemAuthorities,
} from "./credential-files.ts";
import type { Environment, UserEntry } from "./kubeconfig-files.ts";
import { type LoginOptions, readProviderToken, runCredentialPlugin } from "./login-programs.ts";
import { type SelectedContext, selectContext } from "./select-context.ts";
import { selectProxy } from "./select-proxy.ts";
import { shareLogin } from "./shared-login.ts";
import { connectThroughSocks } from "./socks-agent.ts";

/**
 * Returns a configuration whose requests, logs and port-forwards share one login. The first request starts it.
 * @throws UsageError
 */
export function connectLikeKubectl(target: Target, options: LoginOptions): ConnectedConfig {
  const context = selectContext(target, options.environment);
  const connection = openConnection(context, target, options);
  const { name, namespace, server } = context;
  const config = new KubeConfig();
  config.loadFromOptions({
    clusters: [{ name, server: server.href.replace(/\/+$/, "") }],
    users: [],
    contexts: [{ name, cluster: name, namespace }],
    currentContext: name,
  });
  return Object.assign(config, {
    connection,
    /** client-node calls this for each port-forward. */
    async applyToHTTPSOptions(request: RequestOptions) {
      const { agent, headers } = await connection.route();
      Object.assign(request, { agent, headers });
    },
  });
}

function openConnection(context: SelectedContext, target: Target, options: LoginOptions): Connection {
  const proxy = selectProxy(context.server, context.cluster["proxy-url"], options.environment);
  // Like kubectl, never send credentials without TLS.
  const user = context.server.protocol === "https:" ? context.user : {};
  const login = shareLogin(() => obtainCredentials({ ...context, user }, target, options));
  const timeout = target["request-timeout"];
  let pool: { readonly cert: string | undefined; readonly agent: Agent } | undefined;
  const route = async () => {
    const credentials = await login.latest();
    if (!pool || pool.cert !== credentials.cert) {
      pool = { cert: credentials.cert, agent: agentFor(context, credentials, proxy, options.environment) };
    }
    const headers = { ...authorization(user, credentials), ...impersonation(context.user) };
    return { ...serverRoute(context.server, httpProxy(proxy)), agent: pool.agent, headers };
  };
  return {
    route,
    // Preparing the route first reports unusable certificates as such, and not as a failed request.
    withLogin: (send) => login.withLogin(() => route().then(send)),
    timeoutMillis: timeout === undefined ? undefined : parseDurationFlag("request-timeout", timeout),
    close: async () => pool?.agent.destroy(),
  };
}

async function obtainCredentials(
  { user, cluster }: SelectedContext,
  target: Target,
  options: LoginOptions,
): Promise<Credentials> {
  const stored = readCredentials(user);
  if (stored.token || user.username) return stored;
  if (user["auth-provider"]) return { ...stored, ...(await readProviderToken(target, options)) };
  return user.exec && !stored.cert ? runCredentialPlugin(user.exec, cluster, options) : stored;
}

const httpProxy = (proxy: URL | undefined) => (proxy?.protocol.startsWith("http") ? proxy.href : undefined);

function agentFor(
  { server, cluster }: SelectedContext,
  { cert, key }: Credentials,
  proxy: URL | undefined,
  environment: Environment,
): Agent {
  const ca =
    server.protocol === "https:" ? (readCertificateAuthority(cluster) ?? readSystemAuthorities(environment)) : [];
  const tls = {
    ...{ ca, cert, key },
    servername: cluster["tls-server-name"],
    rejectUnauthorized: !cluster["insecure-skip-tls-verify"],
    proxyCa: proxy?.protocol === "https:" ? [ca, readSystemAuthorities(environment)].flat() : undefined,
  };
  try {
    const agent = createAgent(server, tls, httpProxy(proxy));
    return proxy && !httpProxy(proxy) ? connectThroughSocks(agent, server, proxy) : agent;
  } catch (error) {
    throw new LoginError(`the client certificate or its key cannot be used: ${(error as Error).message}`);
  }
}

function authorization({ username, password = "" }: UserEntry, { token }: Credentials): Record<string, string> {
  if (token) return { Authorization: `Bearer ${token}` };
  return username ? { Authorization: `Basic ${Buffer.from(`${username}:${password}`).toString("base64")}` } : {};
}

function impersonation(user: UserEntry): Record<string, string[]> {
  const extras = Object.entries(user["as-user-extra"] ?? {}).map(
    ([key, values]) => [`Extra-${encodeURIComponent(key)}`, values] as const,
  );
  const fields = [...Object.entries({ User: user.as, Uid: user["as-uid"], Group: user["as-groups"] }), ...extras];
  // Node writes headers in Latin-1, and the API server reads them as UTF-8.
  const encode = (value: string) => Buffer.from(value).toString("latin1");
  return Object.fromEntries(
    fields.flatMap(([name, values]) => (values?.length ? [[`Impersonate-${name}`, [values].flat().map(encode)]] : [])),
  );
}

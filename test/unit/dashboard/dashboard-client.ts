import { type IncomingHttpHeaders, type IncomingMessage, type RequestOptions, request } from "node:http";
import { text } from "node:stream/consumers";
import { vi } from "vitest";
import type { ClusterMessage, OverviewMessage } from "../../../src/dashboard/api-types.ts";
import type { JobMessage } from "../../../src/dashboard/job-api-types.ts";
import { type DashboardOptions, startDashboard } from "../../../src/dashboard/start-dashboard.ts";
import { splitStreamLines } from "../../../src/kube/client/split-lines.ts";
import type { CommandFormatter } from "../../../src/views/suggested-commands.ts";

type Message = OverviewMessage | ClusterMessage | JobMessage;
type MessageOf<Type> = Extract<Message, { readonly type: Type }>;

export const commands: CommandFormatter = {
  kubectl: (command) => command.replace(/^kubectl(?! jet)/, "kubectl --context=test"),
  plugin: (rest) => `kubectl jet ${rest} --context=test`,
};

/** Starts a dashboard in this process. A bug that it reports fails the test run. */
export function testDashboard(options: Pick<DashboardOptions, "config"> & Partial<DashboardOptions>) {
  const onError = (message: string) => void Promise.reject(new Error(message));
  const defaults = { namespace: "shop", allNamespaces: false, port: 0, commands, onSignIn() {}, onError };
  return startDashboard({ ...defaults, ...options });
}

/** Sends the path unchanged. `fetch` would normalize it, and would not send another Host header. */
function send(link: string, path: string, options: RequestOptions): Promise<IncomingMessage> {
  const target = { host: "127.0.0.1", port: new URL(link).port, path, agent: false, ...options };
  return new Promise((resolve, reject) => void request(target, resolve).on("error", reject).end());
}

export interface Reply {
  readonly status: number | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/** Requests a path from the dashboard that printed this link. */
export async function get(link: string, path: string, options: RequestOptions = {}): Promise<Reply> {
  const response = await send(link, path, options);
  return { status: response.statusCode, headers: response.headers, body: await text(response) };
}

export const pathOf = (link: string) => link.slice(new URL(link).origin.length);

/** Opens a link, and keeps the cookie and the page key as a browser does. */
export async function signIn(link: string) {
  const { headers, body } = await get(link, pathOf(link));
  const [cookie = ""] = headers["set-cookie"]?.[0]?.split(";") ?? [];
  const key = /data-key="(\w+)"/.exec(body)?.[1] ?? "";
  return {
    cookie,
    key,
    get: (path: string, options: RequestOptions = {}) =>
      get(link, path, { ...options, headers: { cookie, ...options.headers } }),
    open: async (path: string) => readStream(await send(link, `/api${path}?key=${key}`, { headers: { cookie } })),
  };
}

function readStream(response: IncomingMessage) {
  const messages: Message[] = [];
  const read = async () => {
    for await (const line of splitStreamLines(response, 1 << 26)) {
      if (line.startsWith("data: ")) messages.push(JSON.parse(line.slice("data: ".length)));
    }
  };
  // The stream never ends by itself, so reading fails when the test closes it.
  read().catch(() => undefined);
  const latest = <Type extends Message["type"]>(type: Type) =>
    messages.findLast((message): message is MessageOf<Type> => message.type === type);
  return {
    status: response.statusCode,
    messages,
    latest,
    /** Waits until the latest message of this type passes the check. */
    until: <Type extends Message["type"]>(type: Type, check: (message: MessageOf<Type> | undefined) => void) =>
      vi.waitFor(() => check(latest(type)), { timeout: 90_000, interval: 20 }),
    close: () => void response.destroy(),
  };
}

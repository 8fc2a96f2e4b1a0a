import { BlockList, isIP } from "node:net";
import { UsageError } from "../errors.ts";
import type { Environment } from "./kubeconfig-files.ts";

/** kubectl never applies the environment's proxy to these addresses. */
const loopback = ["127.0.0.0/8", "::1"];

/**
 * Returns the proxy that kubectl would use: the kubeconfig's `proxy-url`, otherwise the one in the environment. Node's
 * libraries for this lack the address ranges that are common in NO_PROXY.
 * @throws UsageError
 */
export function selectProxy(server: URL, proxyUrl: string | undefined, environment: Environment): URL | undefined {
  if (proxyUrl !== undefined) return parseProxy("proxy-url in the kubeconfig", proxyUrl);
  const variable = (name: string) => environment[name] || environment[name.toLowerCase()] || "";
  const [name, defaultPort] = server.protocol === "https:" ? ["HTTPS_PROXY", "443"] : ["HTTP_PROXY", "80"];
  const proxy = variable(name);
  const host = withoutBrackets(server.hostname);
  const exemptions = [...loopback, ...variable("NO_PROXY").toLowerCase().split(",")];
  const isExempt = exemptions.some((entry) => exempts(entry.trim(), host, server.port || defaultPort));
  if (proxy === "" || host === "localhost" || isExempt) return undefined;
  return parseProxy(name, proxy.includes("://") ? proxy : `http://${proxy}`);
}

export const withoutBrackets = (host: string) => host.replace(/^\[(.*)\]$/, "$1");

function parseProxy(source: string, text: string): URL {
  if (/^(https?|socks5h?):\/\//i.test(text) && URL.canParse(text)) return new URL(text);
  const shown = text.replace(/(\/\/|^(?!.*\/\/)).*@/, "$1");
  throw new UsageError(`invalid ${source} "${shown}": expected an http://, https:// or socks5:// URL`);
}

function exempts(entry: string, host: string, port: string): boolean {
  if (entry === "*") return true;
  const [, pattern = entry, onlyPort = port] = /^(\[.*\]|[^:]*):(\d+)$/.exec(entry) ?? [];
  if (pattern === "" || onlyPort !== port) return false;
  if (isIP(host)) return isInRange(host, withoutBrackets(pattern));
  const domain = pattern.replace(/^\*\./, ".");
  return domain.startsWith(".") ? host.endsWith(domain) : `.${host}`.endsWith(`.${domain}`);
}

/** @param range an address or a CIDR range. Anything else matches no address. */
function isInRange(address: string, range: string): boolean {
  const [family, size] = isIP(address) === 4 ? (["ipv4", 32] as const) : (["ipv6", 128] as const);
  const [, base = "", bits = size] = /^([^/]+)(?:\/(\d+))?$/.exec(range) ?? [];
  if (isIP(base) !== isIP(address) || Number(bits) > size) return false;
  const list = new BlockList();
  list.addSubnet(base, Number(bits), family);
  return list.check(address, family);
}

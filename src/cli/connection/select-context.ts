import { existsSync, readFileSync } from "node:fs";
import { isIPv6 } from "node:net";
import { join } from "node:path";
import { UsageError } from "../errors.ts";
import type { Target } from "./connection-flags.ts";
import {
  type ClusterEntry,
  type Environment,
  kubeconfigPaths,
  readKubeconfigFiles,
  type UserEntry,
} from "./kubeconfig-files.ts";

/** A context of the kubeconfig, with the flags applied to it. */
export interface SelectedContext {
  readonly name: string;
  readonly namespace: string | undefined;
  readonly server: URL;
  readonly cluster: ClusterEntry;
  readonly user: UserEntry;
}

/**
 * Selects the cluster, user and namespace as kubectl does. In a pod, the service account is used if neither the
 * kubeconfig nor the flags name a server.
 * @throws UsageError
 */
export function selectContext(
  target: Target,
  environment: Environment,
  serviceAccountDirectory = "/var/run/secrets/kubernetes.io/serviceaccount",
): SelectedContext {
  const config = readKubeconfigFiles(target.kubeconfig, environment);
  const name = target.context ?? config["current-context"] ?? "";
  const context = findEntry(config.contexts, "context", target, name)?.context;
  const named = {
    cluster: findEntry(config.clusters, "cluster", target, context?.cluster)?.cluster ?? {},
    user: findEntry(config.users, "user", target, context?.user)?.user ?? {},
  };
  // A context whose cluster is missing must not silently select the pod's own cluster.
  const namesCluster =
    target.server !== undefined || named.cluster.server !== undefined || (context ? context.cluster : name);
  const pod = namesCluster ? undefined : podContext(environment, serviceAccountDirectory);
  const cluster = clusterWithFlags((pod ?? named).cluster, target);
  if (cluster.server === undefined) {
    const paths = kubeconfigPaths(target.kubeconfig, environment);
    throw new UsageError(
      paths.some((path) => existsSync(path))
        ? `the kubeconfig's context "${name}" has no cluster: select another with --context; ${validNames(config.contexts, "context")}`
        : `no kubeconfig: ${paths.join(", ")} not found; set --kubeconfig or KUBECONFIG`,
    );
  }
  const user = userWithFlags((pod ?? named).user, target);
  return { name, namespace: context?.namespace ?? pod?.namespace, server: parseServer(cluster.server), cluster, user };
}

interface Named {
  readonly name: string;
}

function findEntry<T extends Named>(
  entries: readonly T[],
  flag: "context" | "cluster" | "user",
  target: Target,
  defaultName: string | undefined,
): T | undefined {
  const found = entries.find(({ name }) => name === (target[flag] ?? defaultName));
  if (found || target[flag] === undefined) return found;
  throw new UsageError(`unknown --${flag} "${target[flag]}"; ${validNames(entries, flag)}`);
}

function validNames(entries: readonly Named[], noun: string): string {
  const names = entries.map(({ name }) => `"${name}"`).join(", ");
  return names === "" ? `the kubeconfig has no ${noun}s` : `valid ${noun}s: ${names}`;
}

function podContext(environment: Environment, directory: string) {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port, POD_NAMESPACE: namespace } = environment;
  const tokenFile = join(directory, "token");
  const namespaceFile = join(directory, "namespace");
  if (!host || !port || !existsSync(tokenFile)) return undefined;
  return {
    cluster: {
      server: `https://${isIPv6(host) ? `[${host}]` : host}:${port}`,
      "certificate-authority": join(directory, "ca.crt"),
    },
    user: { tokenFile },
    namespace: namespace || (existsSync(namespaceFile) ? readFileSync(namespaceFile, "utf8").trim() : undefined),
  };
}

function clusterWithFlags(cluster: ClusterEntry, target: Target): ClusterEntry {
  const {
    server,
    "tls-server-name": serverName,
    "certificate-authority": ca,
    "insecure-skip-tls-verify": insecure,
  } = target;
  return {
    ...cluster,
    ...(server && { server }),
    ...((server || serverName) && { "tls-server-name": serverName }),
    ...((ca || insecure) && {
      "certificate-authority": ca,
      "certificate-authority-data": undefined,
      "insecure-skip-tls-verify": insecure,
    }),
  };
}

function userWithFlags(user: UserEntry, target: Target): UserEntry {
  const { token, "client-certificate": certificate, "client-key": key } = target;
  return {
    ...user,
    ...(token && { token, tokenFile: undefined }),
    ...(certificate && { "client-certificate": certificate, "client-certificate-data": undefined }),
    ...(key && { "client-key": key, "client-key-data": undefined }),
    username: target.username ?? user.username,
    password: target.password ?? user.password,
    as: target.as ?? user.as,
    "as-uid": target["as-uid"] ?? user["as-uid"],
    "as-groups": target["as-group"] ?? user["as-groups"],
  };
}

function parseServer(server: string): URL {
  const url = server.includes("://") ? server : `http://${server}`;
  if (/^https?:/i.test(url) && URL.canParse(url)) return new URL(url);
  throw new UsageError(`invalid server "${server}": expected a URL such as https://example.com:6443`);
}

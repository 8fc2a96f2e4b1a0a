import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, join } from "node:path";
import { KubeConfig } from "@kubernetes/client-node";
import { UsageError } from "./errors.ts";

export type Environment = Readonly<Record<string, string | undefined>>;

const serviceAccountTokenPath = "/var/run/secrets/kubernetes.io/serviceaccount/token";

/**
 * Loads the configuration that kubectl would use. In order of precedence, that is the named file, the files in
 * KUBECONFIG, ~/.kube/config, or the pod's service account. If several files define the same name or a current context,
 * the first one wins. client-node would use the last one, and so could connect to a different cluster than kubectl.
 * @throws UsageError
 */
export function readKubeConfig(
  { kubeconfig, context }: { readonly kubeconfig?: string | undefined; readonly context?: string | undefined },
  environment: Environment,
): KubeConfig {
  const config = kubeconfig === undefined ? loadDefaultConfig(environment) : loadConfigFile(kubeconfig, "--kubeconfig");
  const names = config.getContexts().map(({ name }) => `"${name}"`);
  const accepted = names.length === 0 ? "the kubeconfig has no contexts" : `valid contexts: ${names.join(", ")}`;
  if (context !== undefined) {
    if (!config.getContextObject(context)) throw new UsageError(`unknown --context "${context}"; ${accepted}`);
    config.setCurrentContext(context);
  }
  if (!config.getCurrentCluster()) {
    throw new UsageError(
      `the kubeconfig's current context "${config.getCurrentContext() ?? ""}" has no cluster: select another with --context; ${accepted}`,
    );
  }
  return config;
}

function loadDefaultConfig({ KUBECONFIG: given = "" }: Environment): KubeConfig {
  const named = given.split(delimiter).filter((file) => file !== "");
  const files = named.length > 0 ? named : [join(homedir(), ".kube", "config")];
  // Like kubectl, treat a missing file as an empty one.
  const [first, ...others] = files.filter((file) => existsSync(file)).map((file) => loadConfigFile(file, "kubeconfig"));
  if (first) return others.reduce(mergeKubeConfigs, first);
  const config = new KubeConfig();
  if (named.length === 0 && existsSync(serviceAccountTokenPath)) {
    config.loadFromCluster();
    return config;
  }
  throw new UsageError(`no kubeconfig: ${files.join(", ")} not found; set --kubeconfig or KUBECONFIG`);
}

function mergeKubeConfigs(first: KubeConfig, next: KubeConfig): KubeConfig {
  const without = <T extends { readonly name: string }>(known: readonly T[], more: readonly T[]) =>
    more.filter(({ name }) => !known.some((each) => each.name === name));
  const all = new KubeConfig();
  all.loadFromOptions({
    clusters: [...first.getClusters(), ...without(first.getClusters(), next.getClusters())],
    users: [...first.getUsers(), ...without(first.getUsers(), next.getUsers())],
    contexts: [...first.getContexts(), ...without(first.getContexts(), next.getContexts())],
    currentContext: first.getCurrentContext() || next.getCurrentContext(),
  });
  return all;
}

function loadConfigFile(file: string, source: string): KubeConfig {
  const config = new KubeConfig();
  try {
    config.loadFromFile(file);
    return config;
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    throw new UsageError(`${source} "${file}" cannot be read as a kubeconfig: ${why}`);
  }
}

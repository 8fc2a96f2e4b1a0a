import { KubeConfig } from "@kubernetes/client-node";

/**
 * Loads the API server configuration from the first available source: the given file, the files in KUBECONFIG,
 * ~/.kube/config, or the pod's service account.
 * @throws Error that names the unreadable file or the missing context.
 */
export function loadKubeConfig(file?: string): KubeConfig {
  const config = new KubeConfig();
  if (file !== undefined) loadFile(config, file);
  else config.loadFromDefault();
  if (!config.getCurrentCluster()) {
    throw new Error(
      `kubeconfig ${file ?? "(default)"}: current-context "${config.getCurrentContext()}" has no cluster`,
    );
  }
  return config;
}

function loadFile(config: KubeConfig, file: string): void {
  try {
    config.loadFromFile(file);
  } catch (error) {
    throw new Error(`kubeconfig ${file} cannot be read: ${String(error)}`, { cause: error });
  }
}

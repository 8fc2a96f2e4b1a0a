/** A real API server with both CRDs, on which the objects of the unit tests' fixtures exist. */

import { dirname } from "node:path";
import { createKubeClient } from "../../../src/kube/client/client.ts";
import { loadKubeConfig } from "../../../src/kube/client/load-kubeconfig.ts";
import type { KubeObject, Resource } from "../../../src/kube/resource-types.ts";
import { crdFile } from "../api/jet-cluster-server.ts";
import { startTestApiServer } from "../api-server.ts";

export const namespace = "shop";
export const { signal } = new AbortController();

export async function startServerWithKinds() {
  const server = await startTestApiServer();
  await server.kubectl(["create", "-f", dirname(crdFile)]);
  await server.kubectl(["create", "namespace", namespace]);
  await server.kubectl(["wait", "--for=condition=Established", "crd", "--all", "--timeout=60s"]);
  const client = createKubeClient({ config: loadKubeConfig(server.kubeconfig), userAgent: "test" });
  return {
    server,
    client,
    /** Stores a fixture under this name, and returns it with its real metadata. */
    create: <T extends KubeObject>(resource: Resource, object: T, name: string) =>
      client.create<T>({ resource, namespace, name }, { ...object, metadata: { name } }, { fieldManager: "test" }),
  };
}

export type ServerWithKinds = Awaited<ReturnType<typeof startServerWithKinds>>;

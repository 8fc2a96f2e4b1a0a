import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import type { V1Container, V1Pod } from "@kubernetes/client-node";
import { label, managedBy } from "../../../../src/api/jetcluster/labels-annotations-and-names.ts";
import { createCertificateAuthority } from "../../../cluster/authority.ts";
import { clusterHost } from "../../../cluster/cluster.ts";
import { addresses, stateDirectory } from "../../../cluster/paths.ts";
import { ensureImage } from "../../../images/images.ts";

export interface Sidecar {
  /**
   * A native sidecar starts before the pod's own containers and stops after them. A plain sidecar starts and stops at
   * the same time as they do.
   */
  readonly kind: "native" | "plain";
  /** The delay before the proxy accepts connections. */
  readonly startSeconds: number;
}

/** Whether the members and helper pods of every test get a proxy, so that any test can run behind the mesh. */
export const isMeshEverywhere = process.env["JET_TEST_MESH"] === "1";

/**
 * Installs an admission webhook that injects a proxy into every pod that the operator creates in the namespace, or in
 * any namespace, as a service mesh does.
 * @returns a function that removes the webhook.
 */
export async function injectSidecars(
  namespace: string | undefined,
  sidecar: () => Sidecar,
): Promise<() => Promise<void>> {
  const image = await ensureImage("mesh-proxy", console.log);
  await clusterHost.importImage(image.tar);
  const ca = await createCertificateAuthority(join(stateDirectory, "injector"));
  await ca.issue({ name: "injector", subject: "/CN=injector", alternatives: [`IP:${addresses.host}`] });
  const read = (file: string) => readFileSync(ca.path(file));
  const server = createServer(
    { cert: read("injector.crt"), key: read("injector.key") },
    async (httpRequest, httpResponse) => {
      const { request, ...review } = (await json(httpRequest)) as { request: { uid: string; object: V1Pod } };
      const patch = Buffer.from(JSON.stringify(injectionPatch(request.object, image.reference, sidecar()))).toString(
        "base64",
      );
      const response = { uid: request.uid, allowed: true, patchType: "JSONPatch", patch };
      httpResponse.setHeader("content-type", "application/json").end(JSON.stringify({ ...review, response }));
    },
  );
  await once(server.listen(0, addresses.host).unref(), "listening");
  const url = `https://${addresses.host}:${(server.address() as AddressInfo).port}/`;
  const input = JSON.stringify(webhook(namespace, { url, caBundle: read("ca.crt").toString("base64") }));
  await clusterHost.kubectl(["apply", "-f", "-"], { input });
  // The container that installs the packet filter rules needs NET_ADMIN.
  if (namespace) await clusterHost.kubectl(["label", "namespace", namespace, "pod-security.kubernetes.io/enforce-"]);
  return async () => {
    await clusterHost.kubectl(["delete", "-f", "-"], { input });
    server.close().closeAllConnections();
  };
}

function injectionPatch({ spec }: V1Pod, image: string, { kind, startSeconds }: Sidecar) {
  const redirect: V1Container = {
    name: "mesh-init",
    image,
    command: ["nft", "-f", "/redirection.nft"],
    securityContext: { runAsUser: 0, runAsNonRoot: false, capabilities: { add: ["NET_ADMIN"] } },
  };
  // Run the proxy under a shell, because it would not exit on SIGTERM as the container's first process.
  const script = `trap exit TERM; (busybox sleep ${startSeconds}; exec haproxy -f /proxy.cfg) & wait`;
  const proxy: V1Container = {
    name: "mesh-proxy",
    image,
    command: ["busybox", "sh", "-c", script],
    securityContext: { runAsUser: 1337 },
    startupProbe: { tcpSocket: { port: 15_021 }, periodSeconds: 1, failureThreshold: 600 },
  };
  const [native, plain] = kind === "native" ? [[{ ...proxy, restartPolicy: "Always" }], []] : [[], [proxy]];
  return [
    { op: "add", path: "/spec/initContainers", value: [redirect, ...native, ...(spec?.initContainers ?? [])] },
    { op: "add", path: "/spec/containers", value: [...plain, ...(spec?.containers ?? [])] },
  ];
}

function webhook(namespace: string | undefined, clientConfig: object) {
  return {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "MutatingWebhookConfiguration",
    metadata: { name: namespace ?? "mesh" },
    webhooks: [
      {
        name: "injector.jet-operator.test",
        clientConfig,
        admissionReviewVersions: ["v1"],
        sideEffects: "None",
        namespaceSelector: { matchLabels: namespace ? { "kubernetes.io/metadata.name": namespace } : {} },
        objectSelector: { matchLabels: { [label.managedBy]: managedBy } },
        rules: [{ apiGroups: [""], apiVersions: ["v1"], resources: ["pods"], operations: ["CREATE"] }],
      },
    ],
  };
}

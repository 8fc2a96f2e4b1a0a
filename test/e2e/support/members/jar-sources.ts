import { createHash } from "node:crypto";
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { clusterHost } from "../../../cluster/cluster.ts";
import { run } from "../../../cluster/run.ts";
import { busyboxRecipe } from "../../../images/busybox.ts";
import { cachedImage, cachedPath } from "../../../images/image-cache.ts";
import { contentKey } from "../../../images/image-writer.ts";
import type { TestedCluster } from "./jet-clusters.ts";

/** A busybox image with a directory /jars/KIND for each kind of source. Each jar contains one resource, KIND.txt. */
export const jarsImage = "localhost/own-jars:1";
export const jarKinds = ["image", "claim", "url"] as const;

function buildJar(kind: string): Promise<string> {
  return cachedPath(`jar-from-${kind}`, contentKey([kind]), ".jar", async (target, work) => {
    writeFileSync(join(work, `${kind}.txt`), `from ${kind}`);
    await run(["jar", "--create", "--file", target, "-C", work, `${kind}.txt`]);
  });
}

async function importImage(): Promise<void> {
  const busybox = await busyboxRecipe();
  const jars = await Promise.all(jarKinds.map(buildJar));
  const build: typeof busybox.build = (root, ...rest) => {
    for (const [index, kind] of jarKinds.entries()) {
      mkdirSync(join(root, "jars", kind), { recursive: true });
      copyFileSync(jars[index]!, join(root, "jars", kind, "own.jar"));
    }
    return busybox.build(root, ...rest);
  };
  const { tar } = await cachedImage({ reference: jarsImage, key: contentKey([busybox.key], jars), build }, console.log);
  await clusterHost.importImage(tar);
}

/**
 * Provides jars from an image, a PVC and a web server in the cluster's namespace.
 * @returns their entries for `spec.classPath`.
 */
export async function serveJars(cluster: TestedCluster) {
  await importImage();
  const metadata = { name: "jars", namespace: cluster.namespace, labels: { app: "jars" } };
  const server = {
    name: "server",
    image: jarsImage,
    command: ["sh", "-c", "cp -R /jars/claim /volume/v1 && exec httpd -f -p 8000 -h /jars/url"],
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
    readinessProbe: { tcpSocket: { port: 8000 }, periodSeconds: 1 },
    volumeMounts: [{ name: "jars", mountPath: "/volume" }],
  };
  const specs = {
    PersistentVolumeClaim: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "100Mi" } } },
    Service: { selector: metadata.labels, ports: [{ port: 8000 }] },
    Pod: {
      containers: [server],
      terminationGracePeriodSeconds: 0,
      securityContext: { runAsNonRoot: true, fsGroup: 1000, seccompProfile: { type: "RuntimeDefault" } },
      volumes: [{ name: "jars", persistentVolumeClaim: { claimName: "jars" } }],
    },
  };
  const items = Object.entries(specs).map(([kind, spec]) => ({ apiVersion: "v1", kind, metadata, spec }));
  await clusterHost.kubectl(["apply", "-f", "-"], { input: JSON.stringify({ apiVersion: "v1", kind: "List", items }) });
  await clusterHost.kubectl(["wait", "-n", cluster.namespace, "pod/jars", "--for=condition=Ready", "--timeout=3m"], {
    timeoutMillis: 200_000,
  });
  const sha256 = createHash("sha256")
    .update(readFileSync(await buildJar("url")))
    .digest("hex");
  return {
    image: { name: "of-image", image: { reference: jarsImage, path: "/jars/image" } },
    claim: { name: "of-claim", persistentVolumeClaim: { claimName: "jars", path: "v1" } },
    url: { name: "of-url", url: "http://jars:8000/own.jar", sha256 },
  };
}

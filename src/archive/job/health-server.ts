import { EventEmitter, once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { OnProgress, Progress } from "../cluster/progress-meter.ts";

/** Reports the Job's readiness and progress while it runs. */
export interface JobHealthServer extends AsyncDisposable {
  readonly port: number;
  /** Reports that the volume has enough space and all members respond, so the operator may stop the cluster. */
  ready(): void;
  progress(now: Progress): void;
  /** Resolves at the first POST request for this path. Repetitions succeed too, because a restarted operator sends one. */
  waitForRequest(path: string, signal: AbortSignal): Promise<void>;
}

/**
 * Serves `/readyz` for the kubelet and `/progress` as JSON.
 * @param port 0 selects any free port
 */
export async function serveHealth(port: number, onProgress?: OnProgress): Promise<JobHealthServer> {
  let isReady = false;
  let last: Progress | undefined;
  const awaitedPaths = new Set<string>();
  const requests = new EventEmitter();
  const server = createServer((request, response) => {
    if (request.method === "POST" && request.url && awaitedPaths.has(request.url)) {
      response.writeHead(200, { "content-type": "text/plain" }).end("accepted");
      requests.emit(request.url);
      return;
    }
    const routes: Record<string, () => [number, string]> = {
      "/readyz": () => [isReady ? 200 : 503, isReady ? "ready" : "not ready"],
      "/progress": () => [200, JSON.stringify(last ?? {})],
    };
    const [status, body] = routes[request.url ?? ""]?.() ?? [404, "not found"];
    response.writeHead(status, { "content-type": body.startsWith("{") ? "application/json" : "text/plain" }).end(body);
  });
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen(port, resolve);
  });
  return {
    port: (server.address() as AddressInfo).port,
    ready: () => {
      isReady = true;
    },
    progress: (now) => {
      last = now;
      onProgress?.(now);
    },
    async waitForRequest(path, signal) {
      awaitedPaths.add(path);
      await once(requests, path, { signal });
    },
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

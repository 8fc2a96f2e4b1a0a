import { Exec } from "@kubernetes/client-node";
import { TransportError } from "../errors.ts";
import { resourcePath, resources } from "../resource-types.ts";
import type { ConnectedConfig } from "./connection-pool.ts";
import { handshakeError, sink } from "./port-forward.ts";

interface PodCommand {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
  readonly command: readonly string[];
}

/**
 * Runs a command in a container, and returns its standard output whatever its exit code is.
 * @throws the errors of src/kube/errors.ts
 */
export function execInPod(config: ConnectedConfig, target: PodCommand, signal: AbortSignal): Promise<string> {
  const { namespace, pod, container, command } = target;
  const request = `GET ${resourcePath(resources.pods, namespace, pod, "exec")}`;
  const run = () =>
    new Promise<string>((resolve, reject) => {
      const chunks: Buffer[] = [];
      const output = sink((chunk) => chunks.push(chunk));
      signal.addEventListener("abort", () => reject(new TransportError(request, signal.reason)), { once: true });
      new Exec(config).exec(namespace, pod, container, [...command], output, null, null, false).then(
        (socket) => {
          socket.on("close", () => resolve(Buffer.concat(chunks).toString()));
          signal.addEventListener("abort", () => socket.terminate(), { once: true });
        },
        (failure: unknown) => reject(handshakeError(request, failure)),
      );
    });
  return config.connection?.withLogin?.(run) ?? run();
}

import { connect } from "node:http2";
import { createConnection } from "node:net";
import type { ProcessRecord } from "./processes.ts";

const responseTimeoutMillis = 5_000;
/** An empty gRPC message: uncompressed, with a length of 0. */
const emptyMessage = Buffer.alloc(5);

/**
 * Sends the CRI Version request, which is the kubelet's first request to containerd. The kubelet exits immediately if
 * the response is "server is not initialized yet". containerd responds that way while it recovers its containers, even
 * though `ctr` already works.
 * @param holder the process whose mount namespace contains containerd's socket
 * @throws Error if containerd returns an error or does not respond
 */
export function queryRuntimeVersion(holder: ProcessRecord): Promise<true> {
  const socket = `/proc/${holder.pid}/root/run/containerd/containerd.sock`;
  const session = connect("http://localhost", { createConnection: () => createConnection(socket) });
  const { promise, resolve, reject } = Promise.withResolvers<true>();
  session.on("error", reject);
  const stream = session.request({
    ":method": "POST",
    ":path": "/runtime.v1.RuntimeService/Version",
    "content-type": "application/grpc",
    te: "trailers",
  });
  const onStatus = (headers: Record<string, unknown>) => {
    if (headers["grpc-status"] === undefined) return;
    if (headers["grpc-status"] === "0") resolve(true);
    else reject(new Error(`containerd: ${headers["grpc-message"]}`));
  };
  // A response without a message has its status in the headers instead of the trailers.
  stream.on("response", onStatus);
  stream.on("trailers", onStatus);
  stream.on("error", reject);
  stream.on("close", () => reject(new Error("containerd gave no status")));
  stream.setTimeout(responseTimeoutMillis, () => stream.close());
  stream.resume();
  stream.end(emptyMessage);
  return promise.finally(() => session.destroy());
}

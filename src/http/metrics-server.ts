import type { RequestHandler } from "express";
import type { StreamingRegistry } from "../observability/high-cardinality-gauge.ts";
import { application } from "./application.ts";
import { type HttpListener, type ListenAddress, listen } from "./start-http-server.ts";

/**
 * Serves `/metrics` in the Prometheus text format. There is no authentication, because the chart's NetworkPolicy
 * restricts who may scrape. Concurrent scrapes share one rendering.
 * @throws Error if it cannot listen on `address`.
 */
export function startMetricsServer(
  address: ListenAddress,
  registry: StreamingRegistry,
  onError: (error: unknown) => void,
): Promise<HttpListener> {
  const render = singleFlight(() => registry.parts());
  const scrape: RequestHandler = async (_request, response) => {
    const parts = await render();
    // The parts are written one by one, because joining them would double the memory that a large scrape needs.
    const length = parts.reduce((sum, part) => sum + part.length, 0);
    response.writeHead(200, { "Content-Type": registry.contentType, "Content-Length": length });
    for (const part of parts) response.write(part);
    response.end();
  };
  return listen("/metrics", address, application({ "/metrics": scrape }, onError));
}

function singleFlight<T>(produce: () => Promise<T>): () => Promise<T> {
  let running: Promise<T> | undefined;
  return () => {
    running ??= produce().finally(() => {
      running = undefined;
    });
    return running;
  };
}

import type { RequestHandler } from "express";
import { application } from "./application.ts";
import type { HealthCheck, HealthChecks } from "./liveness-and-readiness-checks.ts";
import { type HttpListener, type ListenAddress, listen } from "./start-http-server.ts";

/**
 * Serves `/healthz` and `/readyz`. The response is 200 `ok`, or 503 with the failed checks in the API server's format
 * (`[-]name failed: …`).
 * @throws Error if it cannot listen on `address`.
 */
export function startHealthServer(
  address: ListenAddress,
  checks: HealthChecks,
  onError: (error: unknown) => void,
): Promise<HttpListener> {
  const app = application({ "/healthz": healthHandler(checks.live), "/readyz": healthHandler(checks.ready) }, onError);
  return listen("/healthz", address, app);
}

const healthHandler =
  (checks: Readonly<Record<string, HealthCheck>>): RequestHandler =>
  (_request, response) => {
    const results = Object.entries(checks).map(([name, check]) => ({ name, failure: check() }));
    const failed = results.some(({ failure }) => failure !== undefined);
    const lines = results.map(({ name, failure }) =>
      failure === undefined ? `[+]${name} ok` : `[-]${name} failed: ${failure}`,
    );
    if (failed) response.status(503).send(`${lines.join("\n")}\n`);
    else response.send("ok\n");
  };

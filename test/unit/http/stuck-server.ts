/**
 * A health server that blocks its event loop forever when it receives a line on stdin. Used by health-server.test.ts.
 */

import { startHealthServer } from "../../../src/http/health-server.ts";
import { healthChecks } from "../../../src/http/liveness-and-readiness-checks.ts";

const checks = healthChecks({ synced: () => true, stopping: () => false }, () => performance.now());
const server = await startHealthServer({ host: "127.0.0.1", port: 0 }, checks, () => undefined);
process.stdout.write(`${server.port}\n`);
process.stdin.once("data", () => {
  process.stdout.write("stuck\n", () => {
    for (;;);
  });
});

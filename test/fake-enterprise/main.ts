import { ConfigurationError, readConfiguration } from "./configuration.ts";
import { coordinateJobs } from "./jobs.ts";
import { listen } from "./listener.ts";
import { Member } from "./member.ts";
import { leave, monitorPeers } from "./membership.ts";
import { sendToPeer } from "./peers.ts";
import { createRest } from "./rest.ts";
import { joinOrFormCluster, ValidationFailed } from "./starting.ts";

/** The exit code after SIGTERM, the same as the engine's. */
const sigtermExitCode = 143;
const responseTimeoutMillis = 3_000;

const log = (line: string) => console.log(`${new Date().toISOString()} INFO: ${line}`);

async function run(): Promise<void> {
  const member = new Member(readConfiguration(process.env), log);
  const stopped = () => member.phase === "Ended";
  const shutDown = async (code: number) => {
    if (member.phase === "Leaving" || member.phase === "Ended") return;
    log("shutting down");
    await leave(member);
    log("left");
    process.exit(code);
  };
  process.on("SIGTERM", () => void shutDown(sigtermExitCode));
  process.on("SIGINT", () => void shutDown(sigtermExitCode));
  const rest = createRest(member, {
    shutdown: () => void shutDown(0),
    // The shutdown does not persist a new cluster state, so the next start recovers the previous one.
    shutdownAll: async () => {
      const others = member.view.filter(({ uuid }) => uuid !== member.uuid);
      await Promise.allSettled(
        others.map(({ address }) => sendToPeer(address, { kind: "shutdown" }, responseTimeoutMillis)),
      );
      await shutDown(0);
    },
  });
  await listen(member, rest, () => void shutDown(0));
  log(`Hazelcast Enterprise 5.7.0 (a fake for tests), ${member.phase}, listening at ${member.address}`);
  await joinOrFormCluster(member);
  await Promise.all([coordinateJobs(member, stopped), monitorPeers(member, stopped)]);
  log("dropped by the others");
  process.exit(1);
}

// The image's bundle is CommonJS, which does not allow top-level await.
run().catch((error: unknown) => {
  const known = error instanceof ConfigurationError || error instanceof ValidationFailed;
  console.error(known ? `${error.name}: ${error.message}` : error);
  process.exit(1);
});

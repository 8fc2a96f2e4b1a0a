import { join } from "node:path";
import process from "node:process";
import { parseArgs } from "node:util";
import { kafkaJobsClassPath } from "../../test/integration/kafka/local-kafka.ts";
import { inNetworkNamespace } from "../isolated.ts";
import { command } from "../stages.ts";
import { parsePositiveInteger } from "./arguments.ts";

/** Compares a job's throughput with and without the measurement of its Kafka lag. */
export async function benchKafkaLag(argv: readonly string[], signal: AbortSignal): Promise<void> {
  const { values } = parseArgs({ args: [...argv], options: { rounds: { type: "string", default: "3" } } });
  const rounds = parsePositiveInteger("rounds", values.rounds);
  // Do this outside the network namespace, because it downloads.
  await kafkaJobsClassPath();
  await command(
    inNetworkNamespace([process.execPath, join(import.meta.dirname, "kafka-lag-isolated.ts"), String(rounds)]),
    { signal },
  );
}

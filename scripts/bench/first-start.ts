import { parseArgs } from "node:util";
import { up } from "../../test/cluster/cluster.ts";
import { nodeProcesses } from "../../test/cluster/holder.ts";
import { nodePlans } from "../../test/cluster/paths.ts";
import { injectSidecars } from "../../test/e2e/support/kubernetes/sidecar-injector.ts";
import { newestEngine as version } from "../../test/e2e/support/members/engines.ts";
import { disposableSpec, testedCluster } from "../../test/e2e/support/members/jet-clusters.ts";
import { operatorFor } from "../../test/e2e/support/operator/operator-for.ts";
import { switchToCurrent, switchToRelease } from "../../test/e2e/support/operator/released-chart.ts";
import { parsePositiveInteger } from "./arguments.ts";

const namespace = "jet-bench-first-start";
const name = "first-start";

/**
 * Times a new cluster of three members from its creation until it is `Ready`, with and without the proxies of a mesh.
 * With `--open`, there is no mesh, and the network ignores policies for this checkout only.
 * @throws RangeError for an invalid argument
 */
export async function benchFirstStart(argv: readonly string[], signal: AbortSignal): Promise<void> {
  const options = {
    against: { type: "string", default: "835acd9c" },
    open: { type: "boolean", default: false },
    rounds: { type: "string", default: "3" },
  } as const;
  const { values } = parseArgs({ args: [...argv], options });
  const rounds = parsePositiveInteger("rounds", values.rounds);
  await up({}, console.error);
  const operator = await operatorFor(namespace, { name, version });
  const installation = { name, namespace: operator.namespace, watches: namespace };
  try {
    for (const side of ["this checkout", values.against]) {
      await (side === values.against ? switchToRelease(installation, side) : switchToCurrent(installation));
      await operator.leads();
      if (values.open && side !== values.against) {
        await nodeProcesses(nodePlans[0]).stop("network-policies");
        try {
          console.log(`${side}, on an open network: ${await timeStarts(rounds, signal)}`);
        } finally {
          await up({}, console.error);
        }
      } else console.log(`${side}: ${await timeStarts(rounds, signal)}`);
      if (values.open) continue;
      const removeInjector = await injectSidecars(namespace, () => ({ kind: "native", startSeconds: 3 }));
      console.log(`${side}, behind a mesh: ${await timeStarts(rounds, signal).finally(removeInjector)}`);
    }
  } finally {
    await operator.end();
  }
}

async function timeStarts(rounds: number, signal: AbortSignal): Promise<string> {
  const seconds: string[] = [];
  for (let round = 0; round < rounds; round++) {
    signal.throwIfAborted();
    const cluster = testedCluster(namespace, `c${Date.now().toString(36)}`);
    const began = performance.now();
    await cluster.apply({ replicas: 3, version, ...disposableSpec });
    await cluster.ready(3);
    seconds.push(((performance.now() - began) / 1_000).toFixed(1));
    await cluster.remove();
  }
  return `${seconds.join(", ")} s`;
}

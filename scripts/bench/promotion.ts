/**
 * Measures the promotion of a Kafka job with two maps from an existing backup, until the new JetJob is Stable: in turns
 * with `spec.startFrom.copy` and with the plugin's commands. Each promotion gets a new cluster, so none has a warm member.
 */

import { parseArgs } from "node:util";
import { mapsJob, preparePromotion, productionSpec, promotedMaps } from "../../test/e2e/support/jobs/promotion.ts";
import { type InstalledPlugin, installPlugin } from "../../test/e2e/support/operator/installed-plugin.ts";
import { parsePositiveInteger } from "./arguments.ts";
import { seconds, spread, table } from "./job-upgrade/report.ts";

const namespace = "jet-bench-promotion";

type Promotion = Awaited<ReturnType<typeof preparePromotion>>;

async function withManifest({ promoted, s3, copy }: Promotion): Promise<void> {
  await promoted.apply({ ...mapsJob("promoted"), startFrom: { token: "1", copy: { ...copy, s3 } } });
}

async function withCommands({ promoted, copy }: Promotion, plugin: InstalledPlugin): Promise<void> {
  const restore = `kubectl jet backup restore production backup-1 -n ${namespace} --bucket-of=staging.yaml`;
  await plugin.runLine(`kubectl get jetcluster staging -n ${namespace} -o yaml > staging.yaml`);
  for (const map of promotedMaps) await plugin.runLine(`${restore} --map=${map}`);
  const printed = await plugin.runLine(`${restore} --job=${copy.job} --as=${promoted.name} -o json 2>/dev/null`);
  await promoted.apply({ ...mapsJob("promoted"), startFrom: JSON.parse(printed).startFrom });
}

async function replaceProduction({ promoted, production }: Promotion): Promise<void> {
  await promoted.remove();
  await production.remove();
  await production.apply(productionSpec);
  await production.ready(1);
}

export async function benchPromotion(argv: readonly string[]): Promise<void> {
  const { values } = parseArgs({ args: [...argv], options: { rounds: { type: "string", default: "3" } } });
  const rounds = parsePositiveInteger("rounds", values.rounds);
  await using resources = new AsyncDisposableStack();
  const [promotion, plugin] = await Promise.all([
    preparePromotion(namespace, resources),
    installPlugin().then((installed) => resources.use(installed)),
  ]);
  const manifest = { name: "One JetJob with spec.startFrom.copy", promote: withManifest, millis: [] as number[] };
  const commands = { name: "backup restore, and then the JetJob", promote: withCommands, millis: [] as number[] };
  const turns = Array.from({ length: rounds }, () => [manifest, commands]).flat();
  for (const [index, { name, promote, millis }] of turns.entries()) {
    if (index > 0) await replaceProduction(promotion);
    // A promotion's target is usually not new, so the first report of its agent is not part of the time.
    const readyAt = performance.now();
    await promotion.production.waitFor("the agent", ({ status }) => status?.members?.[0]?.agentVersion !== undefined);
    console.error(`the agent's report: ${seconds(performance.now() - readyAt)} s`);
    const startedAt = performance.now();
    await promote(promotion, plugin);
    await promotion.promoted.ready();
    const elapsed = performance.now() - startedAt;
    millis.push(elapsed);
    console.error(`${name}: ${seconds(elapsed)} s`);
  }
  const rows = [manifest, commands].map(({ name, millis }) => {
    const { median, min, max } = spread(millis);
    return [name, seconds(median), `${seconds(min)} to ${seconds(max)}`];
  });
  const ratio = spread(manifest.millis).median / spread(commands.millis).median;
  console.log(`\n${table(["Promotion", "Until Stable (s)", "Range (s)"], rows)}\n\nRatio: ${ratio.toFixed(2)}`);
}

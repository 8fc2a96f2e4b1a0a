/**
 * Measures the promotion of a Kafka job with two maps from an existing backup, until the new JetJob is Stable: once with
 * `spec.startFrom.copy`, and once with the plugin's commands. The commands come second, so they get the warmer members.
 */

import { parseArgs } from "node:util";
import { mapsJob, preparePromotion, promotedMaps } from "../../test/e2e/support/jobs/promotion.ts";
import { installPlugin } from "../../test/e2e/support/operator/installed-plugin.ts";
import { seconds, table } from "./job-upgrade/report.ts";

const namespace = "jet-bench-promotion";

async function measure(work: () => Promise<unknown>): Promise<number> {
  const startedAt = performance.now();
  await work();
  return performance.now() - startedAt;
}

export async function benchPromotion(argv: readonly string[]): Promise<void> {
  parseArgs({ args: [...argv], options: {} });
  await using resources = new AsyncDisposableStack();
  const [{ promoted, s3, copy }, plugin] = await Promise.all([
    preparePromotion(namespace, resources),
    installPlugin().then((installed) => resources.use(installed)),
  ]);
  const withManifest = await measure(async () => {
    await promoted.apply({ ...mapsJob("promoted"), startFrom: { token: "1", copy: { ...copy, s3 } } });
    await promoted.ready();
  });
  console.error(`spec.startFrom.copy: ${seconds(withManifest)} s`);
  await promoted.remove();
  const withCommands = await measure(async () => {
    const restore = `kubectl jet backup restore production backup-1 -n ${namespace} --bucket-of=staging.yaml`;
    await plugin.runLine(`kubectl get jetcluster staging -n ${namespace} -o yaml > staging.yaml`);
    for (const map of promotedMaps) await plugin.runLine(`${restore} --map=${map} --replace`);
    const printed = await plugin.runLine(`${restore} --job=${copy.job} --as=${promoted.name} -o json 2>/dev/null`);
    await promoted.apply({ ...mapsJob("promoted"), startFrom: JSON.parse(printed).startFrom });
    await promoted.ready();
  });
  const rows = [
    ["One JetJob with spec.startFrom.copy", seconds(withManifest)],
    ["backup restore for each map and the job, and then the JetJob", seconds(withCommands)],
  ];
  console.log(
    `\n${table(["Promotion", "Until Stable (s)"], rows)}\n\nRatio: ${(withManifest / withCommands).toFixed(2)}`,
  );
}

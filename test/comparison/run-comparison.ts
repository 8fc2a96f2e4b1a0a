/** Runs the variants side by side. It replaces the test cluster that `JET_CLUSTER` selects with an empty one. */

import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { formatTime } from "../chaos/timeline.ts";
import { clusterHost, down, up } from "../cluster/cluster.ts";
import { keepPodLogs, saveLogs } from "../cluster/logs.ts";
import { nodePlans } from "../cluster/paths.ts";
import { startBucket } from "../e2e/support/archive/bucket.ts";
import { importEngineImage, newestEngine } from "../e2e/support/members/engines.ts";
import { installOperator, restrictedNamespace } from "../e2e/support/operator/operator-release.ts";
import { cachedImage } from "../images/image-cache.ts";
import { releasedOperatorRecipe } from "../images/released-operator.ts";
import { type Case, caseName } from "./cases.ts";
import { plainEngine } from "./plain-engine.ts";
import { recommended } from "./recommended.ts";
import { formatResults, type Result, type VariantName } from "./results.ts";
import { type Findings, runCase } from "./run-case.ts";
import { type Subject, startSubject } from "./subject.ts";
import { namespaceOf, type SharedProperties, type Variant } from "./variant.ts";

export interface ComparisonOptions {
  readonly cases: readonly Case[];
  readonly variants: readonly VariantName[];
  readonly properties: SharedProperties;
  /** Is added to the recommended manifests. */
  readonly failureDetection?: "Ping" | undefined;
  /** The commit of the operator's image. The default is the working tree. */
  readonly operator?: string | undefined;
}

const progress = (line: string) => console.log(`${formatTime(Date.now())} ${line}`);

export async function runComparison(options: ComparisonOptions): Promise<Result[]> {
  const { cases, variants: names, failureDetection, operator, properties } = options;
  const time = new Date().toISOString().replaceAll(/[-:]|\.\d+/g, "");
  const directory = join(import.meta.dirname, "../../test-reports/comparison", time);
  mkdirSync(directory, { recursive: true });
  progress(`the results and the logs go to ${directory}`);
  const results: Result[] = [];
  const record = (result: Result) => {
    results.push(result);
    appendFileSync(join(directory, "results.jsonl"), `${JSON.stringify(result)}\n`);
    writeFileSync(join(directory, "results.md"), `${formatResults(results)}\n`);
  };
  await down({ purge: true }, progress);
  await using stack = new AsyncDisposableStack();
  stack.defer(() => down({ purge: true }, progress));
  // Only the production example needs three zones.
  await up({ nodes: names.includes("production") ? 3 : 1 }, progress);
  stack.use(keepPodLogs());
  stack.defer(() => saveLogs(directory, 0));
  const bucket = stack.use(await startBucket());
  await Promise.all([
    startOperator(operator),
    importEngineImage(newestEngine),
    restrictedNamespace(namespaceOf("plain")),
  ]);
  const variants = names.map((name) =>
    name === "plain" ? plainEngine(properties) : recommended(name, { bucket, failureDetection, properties }),
  );
  await Promise.all(variants.map((variant) => runVariant(variant, cases, record)));
  return results;
}

async function startOperator(commit: string | undefined): Promise<void> {
  // The operator's NetworkPolicy admits the API server's proxy only on the first node.
  const values = ["--set=rbac.nodes=true", `--set=nodeSelector.kubernetes\\.io/hostname=${nodePlans[0].name}`];
  if (commit !== undefined) {
    const { reference, tar } = await cachedImage(releasedOperatorRecipe(commit), progress);
    await clusterHost.importImage(tar);
    const [repository, tag] = reference.split(":");
    values.push(`--set=image.repository=${repository}`, `--set-string=image.tag=${tag}`);
  }
  await installOperator({ name: "compare", watches: [namespaceOf("smallest"), namespaceOf("production")], values });
}

async function runVariant(variant: Variant, cases: readonly Case[], record: (result: Result) => void): Promise<void> {
  let subject: Subject | undefined;
  for (const [index, each] of cases.entries()) {
    const report = (line: string) => progress(`${variant.name} ${caseName(each)}: ${line}`);
    const startAndRun = async () => {
      if (!subject) report("starting new members");
      subject ??= await startSubject(variant, `${variant.name}-${index}`);
      return await runCase(subject, each, report);
    };
    const findings = await startAndRun().catch((error: unknown): Findings => ({ error: String(error) }));
    record({ case: caseName(each), variant: variant.name, ...findings });
    const obstacle = findings.error ?? (subject && (await prepareForReuse(subject, findings)));
    if (obstacle === undefined) continue;
    report(`the members are discarded: ${obstacle}`);
    await subject?.[Symbol.asyncDispose]();
    subject = undefined;
  }
  subject?.sides[Symbol.dispose]();
}

/**
 * Members that have recovered serve the next case too, which has its own map and queues.
 * @returns why they cannot
 */
async function prepareForReuse({ variant, cluster }: Subject, { afterLeave }: Findings): Promise<string | undefined> {
  if (afterLeave?.job !== "exact") return `the job is ${afterLeave?.job}`;
  return await variant.clearStatus?.(cluster).then(() => undefined, String);
}

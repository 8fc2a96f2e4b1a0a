/**
 * Decides which command runs which test file.
 * - `quick`: `npm test`, which runs before every commit.
 * - `cluster`: `npm run test:cluster`, which runs with `npm test` before every merge. Together they have a budget of 70
 * minutes.
 * - `full`: only `npm run test:full`, which runs the other tiers too.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

export type Tier = "quick" | "cluster" | "full";
export type Suite = "unit" | "sim" | "integration" | "e2e";

const repositoryRoot = join(import.meta.dirname, "../..");

const paths = (suite: Suite, names: readonly string[]) => names.map((name) => `test/${suite}/${name}.test.ts`);

/** All unit tests are in this tier too. */
export const quickFiles = [...paths("sim", ["simulation"]), ...paths("e2e", ["main-story"])];

export const fullOnlyFiles = [
  // These test the test rig. Any other cluster test fails too when the rig is broken.
  ...testFiles("integration").filter((file) => file.startsWith("test/integration/rig/")),
  ...paths("e2e", ["cluster", "cluster-lifecycle", "cluster-network", "images"]),
  // These test the fake Enterprise member, which contains no code of the operator.
  ...paths("integration", ["fake-enterprise/hot-restart", "conformance"]),
  // These record how the engine behaves, which no change to the operator affects.
  ...paths("integration", [
    "engine/blocked-step",
    "engine/consensus",
    "engine/partition-groups",
    "archive/own-serializer",
  ]),
  ...paths("integration", ["engine/partition-markers"]),
  // These are too slow to run before every merge.
  ...paths("e2e", ["sequential-failures"]),
  ...paths("integration", ["engine/memory-accuracy"]),
  ...paths("e2e", ["full-heaps", "out-of-heap"]),
  ...paths("integration", ["archive/sql-catalog", "launcher/programs", "launcher/sql"]),
  ...paths("integration", ["dashboard/api-server", "dashboard/pages", "engine/job-load"]),
  ...paths("e2e", [
    ...["archive-clients", "archive-contents", "archive-kills", "archive-losses", "conditions", "engine-upgrade"],
    ...["backup-commands", "example-claims", "previous-release", "public-images", "restore-repair", "data-safety"],
    ...["ip-families", "kubectl-plan", "maintenance-window", "mesh", "object-storage", "operator-killed"],
    "chaos-removed-gate",
    "upgrade-frees-stop",
    "automatic-restore-kafka",
    "jet-job-recovery",
    "automatic-restore-lost-node",
    "dns-cache",
    ...["dashboard", "jet-job-kafka", "jet-job-mistakes", "jet-job-operator-killed", "load-signals"],
    ...[
      "outside-clients",
      "own-pod-mistakes",
      "releases",
      "slow-start",
      "snapshot-completeness",
      "stuck-job",
      "two-nodes",
      "zones",
    ],
  ]),
];

/** These start first, in this order, so that no worker is left alone with a slow file at the end of a run. */
export const slowFiles = [
  ...paths("e2e", ["archive-kills", "archive-losses", "releases", "operator-killed", "jet-job-kafka"]),
  ...paths("e2e", ["chaos", "jet-cluster", "split-brain", "archive", "small-cluster", "lifecycle", "lossless-restart"]),
  ...paths("sim", ["simulation", "kills", "conditions"]),
];

/** A file that is not listed runs before every merge, so a new test cannot be forgotten. */
export function tierOf(file: string): Tier {
  if (file.startsWith("test/unit/") || quickFiles.includes(file)) return "quick";
  return fullOnlyFiles.includes(file) ? "full" : "cluster";
}

/** Returns all test files of a suite, as paths relative to the repository root. */
export function testFiles(suite: Suite): string[] {
  return readdirSync(join(repositoryRoot, "test", suite), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".test.ts"))
    .map((name) => `test/${suite}/${name}`)
    .sort();
}

/** Whether a file drives Chromium, which is too large to install for runs without such a file. */
export function needsBrowser(file: string): boolean {
  return readFileSync(join(repositoryRoot, file), "utf8").includes("launchChromium");
}

/** Whether an end-to-end file uses the engine that `JET_TEST_ENGINES` names. The others need to run only once. */
export function dependsOnEngine(file: string): boolean {
  return readFileSync(join(repositoryRoot, file), "utf8").includes("testedEngines");
}

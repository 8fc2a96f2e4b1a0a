/**
 * Decides which command runs which test file.
 * - `quick`: `npm test`, which runs before every commit.
 * - `cluster`: `npm run test:cluster`, which runs with `npm test` before every merge. Together they have a budget of 65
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
export const quickFiles = [...paths("sim", ["short-run"]), ...paths("e2e", ["lifecycle/main-story"])];

export const fullOnlyFiles = [
  // These test the test rig. Any other cluster test fails too when the rig is broken.
  ...testFiles("integration").filter((file) => file.startsWith("test/integration/rig/")),
  ...paths("e2e", ["rig/kubernetes", "rig/up-and-down", "rig/network", "rig/images"]),
  // These take every feature of the engine through every operation.
  ...testFiles("e2e").filter((file) => file.startsWith("test/e2e/matrix/")),
  // This runs the manual's jobs, which documented-code only compiles.
  ...paths("integration", ["documented-jobs"]),
  // These start plain members of several old engines. backup/automatic-restore has a short migration.
  ...paths("integration", ["archive/migration"]),
  ...paths("e2e", ["backup/migration"]),
  // This waits for two retries of a minute. The integration file archive/encryption has a short case.
  ...paths("e2e", ["archive/encryption"]),
  // These take clusters through rolling updates and a new CA. controller/certificates has the short cases.
  ...paths("e2e", ["network/client-gate", "network/tls", "network/tls-change"]),
  // These compile Flux's apply code, which takes minutes. api/examples has the short cases.
  ...paths("integration", ["cli/flux"]),
  ...paths("e2e", ["install/flux"]),
  // This needs two clusters, a broker and a bucket. The integration file archive/import has the short cases.
  ...paths("e2e", ["jobs/promotion"]),
  // This waits for a dozen windows of load samples.
  ...paths("e2e", ["jobs/autoscaling"]),
  // These test the fake Enterprise member, which contains no code of the operator.
  ...paths("integration", ["fake-enterprise/hot-restart", "conformance"]),
  // These record how the engine behaves, which no change to the operator affects.
  ...paths("integration", [
    "engine/blocked-step",
    "engine/consensus",
    "engine/late-backups",
    "engine/plain-engine-limits",
    "engine/partition-groups",
    "engine/surviving-clients",
    "archive/own-serializer",
    "restarts/entry-processors",
    "restarts/finds-defects",
  ]),
  ...paths("integration", ["engine/partition-markers", "engine/compression", "engine/joining", "engine/passive-crash"]),
  ...paths("integration", ["engine/refused-passive", "engine/serialization-change", "desired/slow-join"]),
  // backup/automatic-restore has a short restore of one map.
  ...paths("integration", ["archive/partial-restore"]),
  // engine/tls has members that require TLS from their start.
  ...paths("integration", ["engine/tls-changes", "engine/tls-other-clients"]),
  // archive/archive-job saves and restores with the lanes that the machine allows.
  ...paths("integration", ["archive/lanes"]),
  // archive/event-journals has the ordinary cases.
  ...paths("integration", ["archive/consistent-backup", "archive/event-journal-limits", "archive/long-passive"]),
  // Each of these has a shorter case before a merge, in the file that its comment names.
  ...paths("e2e", [
    "archive/helper-pods", // desired/helper-pods
    "archive/stop-and-start", // lifecycle/main-story and lifecycle/create-to-delete
    "backup/scheduled-backups", // backup/automatic-restore
    "chaos/short-run", // failures/outage and failures/lost-partitions
    "failures/absent-pod", // failures/outage, and the simulation's lasting-faults
    "failures/deleted-pods", // lifecycle/main-story
    "failures/last-good-copy", // failures/lost-partitions and lifecycle/main-story
    "failures/split-brain", // failures/outage
    "failures/dead-node", // failures/outage
    "hot-restart/volumes", // hot-restart/stop-and-start
    "install/install-and-scrape", // lifecycle/main-story, install/upgrade and chart/alerts
    "install/publish-release", // install/dockerfile
    "jobs/exact-results", // restarts/generated-jobs
    "jobs/kafka-records", // kafka/records
    "lifecycle/groups", // engine/leave-in-groups
    "lifecycle/manual-changes", // lifecycle/create-to-delete and desired/children
    "lifecycle/refused-by-kubernetes", // controller/namespace-limits
    "lifecycle/smallest-manifests", // lifecycle/main-story and install/upgrade
    "lifecycle/without-archive", // lifecycle/create-to-delete
    "members/settings-in-place", // engine/settings-in-place
    "members/engine-versions", // desired/rendered-config and archive/other-minor-version
    "members/own-pod", // desired/class-path-download and desired/start-command
    "network/ignored-policies", // lifecycle/main-story, and the simulation's network-policy
    "plugin/why", // cli/printed-commands and backup/automatic-restore
  ]),
  ...paths("integration", [
    "archive/archive-job", // lifecycle/main-story
    "archive/copy-snapshot", // jobs/rollouts
    "archive/many-structures", // archive/maps and archive/structures
    "archive/rare-expiry", // archive/structures
    "archive/running-cluster", // backup/automatic-restore
    "archive/settings.property", // archive/run-time-config
    "archive/slow-restore", // archive/lossless
    "archive/stores-and-locks", // archive/structures
    "archive/user-classes", // archive/structures
    "controller/claim-retention", // desired/claims and lifecycle/create-to-delete
    "controller/operator-lease", // kube/leader-election
    "engine/termination", // lifecycle/main-story
    "engine/silent-members", // failures/outage
    "engine/splits", // failures/outage
    "engine/prompt-restart", // engine/agent
    "engine/early-restart", // engine/agent and engine/leave-in-groups
    "engine/untested-version", // engine/agent
    "engine/suspension", // lifecycle/create-to-delete
    "kube/controller", // controller/second-controller
    "launcher/class-mistakes", // the unit test class-remedies
    "launcher/restart-risks", // RestartRisksTest
    "launcher/edits", // jobs/rollouts
    "launcher/deploy", // jobs/rollouts
  ]),
  ...paths("sim", ["kills"]), // simulation
  ...paths("sim", ["moves"]), // archive/other-minor-version and bucket
  ...paths("sim", ["disposable-pvc", "uploads"]), // bucket
  // This tests the invariants, and not the operator.
  ...paths("sim", ["mutants"]),
  ...paths("sim", ["kafka-replays"]), // user-histories
  // These are too slow to run before every merge.
  ...paths("e2e", ["failures/sequential-failures"]),
  ...paths("integration", ["engine/memory-accuracy", "engine/migration-units"]),
  ...paths("integration", ["engine/oversized-migration", "engine/garbage-collectors"]),
  ...paths("integration", [
    "chart/documented-installations",
    "engine/job-drivers",
    "kafka/idle-partitions",
    "kafka/lag",
    "kafka/leaks",
    "kafka/long-pauses",
    "kafka/newer-client",
    "kafka/offset-reset",
    "kafka/ordinary-settings",
    "kafka/raised-retention",
    "kafka/sql-edits",
    "kafka/tls-and-acls",
  ]),
  ...paths("e2e", ["jobs/blocked-sinks"]),
  ...paths("e2e", ["failures/full-heaps", "failures/out-of-heap"]),
  ...paths("integration", ["archive/large-structures", "archive/sql-catalog", "launcher/programs", "launcher/sql"]),
  ...paths("integration", ["dashboard/api-server", "dashboard/pages", "engine/job-load"]),
  ...paths("e2e", [
    "archive/clients",
    "archive/contents",
    "archive/engine-upgrade",
    "archive/image-check",
    "archive/kills",
    "archive/losses",
    "archive/restore-repair",
    "archive/snapshot-completeness",
    "archive/stuck-job",
    "backup/automatic-restore-kafka",
    "backup/automatic-restore-lost-node",
    "backup/azure-drill",
    "backup/commands",
    "backup/current-bucket",
    "backup/earlier-copies",
    "backup/lost-volume",
    "backup/lost-volume-node",
    "backup/exported-objects",
    "backup/lost-copies",
    "backup/object-storage",
    "backup/one-map-or-job",
    "chaos/outage-with-pings",
    "chaos/removed-gate",
    "failures/conditions",
    "failures/job-repair",
    "failures/consistency-recipe",
    "failures/crash-loop",
    "failures/data-safety",
    "failures/example-claims",
    "failures/operator-killed",
    "failures/operator-node",
    "failures/ping-detector",
    "failures/two-nodes",
    "failures/zones",
    "install/upgrade-during-backup-and-stop",
    "install/upgrade-during-job-rollout",
    "install/upgrade-to-tls",
    "install/upgrade-with-open-decisions",
    "install/upgrade-from-previous-release",
    "jobs/kafka",
    "jobs/kafka-chain",
    "jobs/kafka-defaults",
    "jobs/kafka-offsets",
    "jobs/load-signals",
    "jobs/progress",
    "jobs/mistakes",
    "jobs/operator-killed",
    "jobs/ordinary-programs",
    "jobs/locked-table",
    "jobs/postgres",
    "jobs/recovery",
    "jobs/rejected-rows",
    "jobs/retained-state",
    "jobs/second-thoughts",
    "jobs/upgrade-advice",
    "lifecycle/maintenance-window",
    "members/own-pod-mistakes",
    "members/public-images",
    "members/slow-start",
    "network/dns-cache",
    "network/ip-families",
    "network/mesh",
    "network/outside-clients",
    "plugin/check",
    "plugin/dashboard",
    "plugin/plan",
    "plugin/submit",
    "plugin/sql",
  ]),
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

import type { Task } from "../../api/archive/task.ts";
import type { MapStores } from "../../api/jetcluster/maps/detect-map-stores.ts";
import type { MigrationReport } from "../../api/jetcluster/migration.ts";
import type { AddressPolicy } from "../../engine/allowed-address-policy.ts";
import { ClusterNotWholeError } from "../../engine/maps/client.ts";
import { parseStructureConfigs } from "../../engine/maps/parse-structure-config-xml.ts";
import { clientFacingName } from "../../engine/metrics/non-map-object-sizes.ts";
import { NoAnswerError } from "../../engine/protocol/errors.ts";
import { openCluster } from "../cluster/connection.ts";
import { ArchiveRefusedError } from "../cluster/refused-error.ts";
import type { OmittedItem } from "../cluster/select-archive-contents.ts";
import type { Output } from "../command/inspect-volume.ts";
import { runBackupTask } from "../job/backup-task.ts";
import { type ArchiveJobResult, shortList } from "../job/build-job-result.ts";
import { maxTerminationMessageLength } from "../job/report-result.ts";
import type { TaskContext } from "../job/save-task.ts";
import { copyRunningFrom, type LiveBackupRequest } from "../save/live-backup.ts";
import type { Generation } from "../volume/generation-directories.ts";
import { countUnwrittenEntries } from "./count-unwritten-entries.ts";
import { findSource, type Source } from "./find-source.ts";
import { findOmissions, findWarnings } from "./review-copy.ts";
import { hasReadableJobs, withoutJet } from "./source-jobs.ts";
import { type Activity, watchActivity } from "./watch-activity.ts";

interface MigrateContext extends Omit<TaskContext, "access"> {
  readonly addresses: AddressPolicy | undefined;
  readonly output: Output;
}

interface Findings extends Activity {
  readonly omitted: readonly OmittedItem[];
  readonly warnings: string[];
}

export type MigrateResult = ArchiveJobResult & { readonly migration: MigrationReport };

/**
 * Makes an ordinary backup of a cluster that the operator does not manage, and only reads from that cluster
 * (docs/design/backups.md#migration).
 * @throws the same errors as `runBackupTask`
 */
export async function runMigrateTask(task: Task<"migrate">, context: MigrateContext): Promise<MigrateResult> {
  const { declared = {}, address, ...settings } = task;
  const source = await findSource(address, { ...context, clusterName: task.clusterName });
  const { access } = source;
  let findings: Findings = { jobs: [], clients: undefined, omitted: [], warnings: [] };
  const copy = async (request: LiveBackupRequest, generation: Generation) => {
    using cluster = await openCluster(access, request.signal);
    const readable = hasReadableJobs(source) ? cluster : withoutJet(cluster, source);
    const [manifest, activity] = await watchActivity(cluster, source, (signal) =>
      copyRunningFrom(readable, { ...request, signal }, generation),
    );
    const copied = { maps: cluster.maps, source, manifest, jobs: activity.jobs };
    // The queues come first, because the report shortens this list.
    const omitted = [
      ...(await countUnwrittenEntries(cluster)),
      ...manifest.notArchived,
      ...(await findOmissions(copied, declared)),
    ];
    findings = { ...activity, omitted, warnings: await findWarnings(copied, request.choice.include) };
    return { ...manifest, notArchived: omitted };
  };
  const members = { members: access.members, size: access.members.length, mapStores: findMapStores(source) };
  // The user reads the report before the cluster starts, so one job that cannot be copied need not fail the rest.
  const backup = { ...settings, ...members, kind: "backup", keep: 1, snapshots: "Any" } as const;
  // The report has its own list of what was not copied.
  const { dropped: _, ...result } = await runBackupTask(backup, { ...context, access }, copy).catch((error: unknown) =>
    Promise.reject(context.signal.aborted ? error : withRemedyForSource(error)),
  );
  for (const item of findings.omitted) context.output.printError(`not copied: ${JSON.stringify(item)}\n`);
  return withReport(result, findings);
}

function findMapStores({ config }: Source): MapStores {
  const maps = parseStructureConfigs(config).filter(({ section }) => section === "map");
  return Object.fromEntries(maps.map(({ name, settings }) => [name, settings["map-store@enabled"] === "true"]));
}

const keepMembers = "keep the source's members unchanged and reachable during the copy";

/** A backup's own remedies refer to the JetCluster's spec and schedule, which have no effect on the source. */
const remedies: Partial<Record<ArchiveRefusedError["reason"], string>> = {
  ClusterChanged: keepMembers,
  ClusterState: "set the source's state to ACTIVE",
  ContentChanged: "stop the source's writers",
  NotEnoughMemory: "remove some of its entries, or free heap in the source, where garbage counts as used",
};

function withRemedyForSource(error: unknown): unknown {
  if (error instanceof ClusterNotWholeError || error instanceof NoAnswerError)
    return new ArchiveRefusedError("ClusterChanged", error.message, keepMembers);
  if (!(error instanceof ArchiveRefusedError)) return error;
  return new ArchiveRefusedError(error.reason, error.observed, remedies[error.reason] ?? error.remedy, error.job);
}

/** Shortens the list of omissions to the rest of the termination message, because a truncated one would repeat the copy. */
export function withReport(result: ArchiveJobResult, { jobs, clients, omitted, warnings }: Findings): MigrateResult {
  const migration = {
    version: result.version,
    copiedSince: result.since ?? result.savedAt,
    seconds: Math.ceil(result.millis / 1_000),
    runningJobs: jobs.filter(({ status }) => status !== "SUSPENDED").length,
    ...(clients !== undefined && { clients }),
    warnings,
    notCopied: [`and ${omitted.length} more`],
  };
  const room = maxTerminationMessageLength - Buffer.byteLength(JSON.stringify({ ...result, migration }));
  const names = omitted.map(({ kind, name }) => `${kind}/${clientFacingName(name)}`);
  return { ...result, migration: { ...migration, notCopied: shortList(names, room) } };
}

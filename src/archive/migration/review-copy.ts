/** Finds what the copy of an unmanaged cluster lacks, and what its user must check. */

import { matchesAnyPattern } from "../../api/jetcluster/maps/match-name-patterns.ts";
import type { ClusterMaps } from "../../engine/maps/client.ts";
import { parseStructureConfigs } from "../../engine/maps/parse-structure-config-xml.ts";
import { mapInBatches } from "../../engine/send-requests-in-batches.ts";
import { isVersionAtLeast } from "../../engine/server-version.ts";
import { addedAtRunTime, type DeclaredNames, isInternal } from "../../hazelcast/data-structure-config.ts";
import { sqlCatalog } from "../../hazelcast/sql-catalog-compatibility.ts";
import { jobMaps, type OmittedItem } from "../cluster/select-archive-contents.ts";
import { expiringKind, type Manifest } from "../format/manifest.ts";
import { shortList } from "../job/build-job-result.ts";
import { changedDefaults } from "./changed-defaults.ts";
import type { Source } from "./find-source.ts";
import { hasReadableJobs, type SourceJob } from "./source-jobs.ts";

export interface SourceCopy {
  readonly maps: ClusterMaps;
  readonly source: Source;
  readonly manifest: Manifest;
  readonly jobs: readonly SourceJob[];
}

/**
 * Lists what is missing in addition to the manifest's `notArchived`.
 * @param declared the configurations of the new cluster. Its spec alone configures it, so none is copied.
 */
export async function findOmissions(copy: SourceCopy, declared: DeclaredNames): Promise<OmittedItem[]> {
  const { source, manifest } = copy;
  const stateless = manifest.jobs.filter(({ snapshotAt }) => snapshotAt === undefined);
  const configs = parseStructureConfigs(source.config);
  return [
    ...(hasReadableJobs(source) ? [] : await listJetState(copy)),
    ...stateless.map(({ id, name = id }) => ({ kind: "job state", name, reason: "the job has no snapshot" })),
    ...(hasCpMembers(source)
      ? [{ kind: "CP Subsystem", name: "*", reason: "the engine lets no client list its data" }]
      : []),
    ...[...changedDefaults(configs, declared), ...addedAtRunTime(configs, declared)].map(({ section, name }) => ({
      kind: "configuration",
      name: `${section}/${name}`,
      reason: "spec.config.hazelcast does not declare it",
    })),
  ];
}

const hasCpMembers = ({ config }: Source) => /<cp-member-count>[1-9]/.test(config);

/** Without CP members, CP data is in the partitions, where no client can list it. Since 5.5 it needs Hazelcast Enterprise. */
const mayHaveUnsafeCpData = (source: Source) => !hasCpMembers(source) && !isVersionAtLeast(source.version, 5, 5);

async function listJetState({ maps, source, jobs }: SourceCopy): Promise<OmittedItem[]> {
  const reason = `it can be copied only from Jet 4.5 and from 5.2 or later, not from ${source.version}`;
  const omitted = jobs.map(({ id, name = id }) => ({ kind: "job", name, reason }));
  // These versions keep the catalog in a replicated map.
  const catalog = { kind: "replicated map", name: sqlCatalog } as const;
  const hasCatalog =
    (await maps.objects()).some(({ name }) => name === sqlCatalog) && (await maps.structures.size(catalog)) > 0;
  return hasCatalog ? [...omitted, { kind: "SQL catalog", name: sqlCatalog, reason }] : omitted;
}

/** The engine's writer drops entries only when a buffer of this size is full (docs/design/results.md#snapshot-patch). */
const snapshotBufferBytes = 128 * 1024;

/** The elements of a member's XML that decide how its keys and values are read, if they differ from the defaults. */
const encodingSettings = /(?<=<)(?:enable-compression(?=>true)|(?:data-serializable|portable)-factories|serializers)/g;

/** @param include the patterns of the maps that a start restores even if they have a store */
export async function findWarnings(copy: SourceCopy, include: readonly string[] = []): Promise<string[]> {
  const { source, manifest } = copy;
  const about = (names: readonly string[], text: string) =>
    names.length > 0 ? [`${text}: ${shortList(names, 120).join(", ")}`] : [];
  const snapshotBytes = (id: string) =>
    manifest.maps.find((map) => map.kind === "snapshot" && jobMaps(id).some(({ name }) => name === map.name))?.bytes ??
    0;
  // A buffer also counts as full if the next entry does not fit, so half of it leaves a margin.
  const large = manifest.jobs
    .filter(({ id }) => snapshotBytes(id) > snapshotBufferBytes / 2)
    .map(({ id, name = id }) => name);
  const included = manifest.maps
    .filter(({ kind, name }) => kind === "user" && matchesAnyPattern(include, name))
    .map(({ name }) => name);
  const stores = parseStructureConfigs(source.config)
    .filter(({ section, name, settings }) => !isInternal(name) && settings[`${section}-store@enabled`] === "true")
    .map(({ section, name }) => `${section}/${name}`);
  return [
    ...about(included, "the start asks before it overwrites the rows in any MapStore of these included maps"),
    ...about(stores, "before you start a rehearsal, point these stores at a test database"),
    ...about(await findChangedMaps(copy), "these maps changed their size during the copy"),
    ...about(large, "an unpatched engine can drop entries from large snapshots, so check the results of these jobs"),
    ...about(
      [...new Set(source.config.match(encodingSettings))],
      "spec.config needs the source's serialization settings",
    ),
    ...(source.liteMembers > 0 ? ["the source has lite members, which may write without counting as clients"] : []),
    ...(isVersionAtLeast(source.version, 5, 2) ? [] : ["indexes that were added at run time may be missing"]),
    ...(mayHaveUnsafeCpData(source) ? ["any CP data, such as an IAtomicLong, is not copied"] : []),
  ];
}

/** This also reveals writers that are no clients, such as applications with an embedded member. */
async function findChangedMaps({ maps, manifest }: SourceCopy): Promise<string[]> {
  const expiring = new Set(manifest.structures?.filter(({ kind }) => kind === expiringKind).map(({ name }) => name));
  const permanent = manifest.maps.filter(({ kind, name }) => kind === "user" && !expiring.has(name));
  return (
    await mapInBatches(permanent, async ({ name, entries }) => ((await maps.size(name)) === entries ? [] : [name]))
  ).flat();
}

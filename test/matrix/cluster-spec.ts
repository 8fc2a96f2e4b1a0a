import type { JetClusterSpecInput } from "../../src/api/jetcluster/jet-cluster.ts";
import { addresses } from "../cluster/paths.ts";
import type { EngineVersion } from "../e2e/support/members/engines.ts";
import type { TestedCluster } from "../e2e/support/members/jet-clusters.ts";
import { buildJars } from "./build-jars.ts";

const membersJar = "matrix-members";
export const programJar = (version: EngineVersion) => ({
  name: `matrix-${version.replaceAll(".", "-")}`,
  key: "program.jar",
});

const inObjectFormat = { "in-memory-format": "OBJECT" };
const withJournal = { "event-journal": { enabled: true, capacity: 50_000 } };
/** By default, caches and ringbuffers drop what exceeds 10,000 items. */
const capacity = 50_000;
const cache = { eviction: { size: 10 * capacity } };

/** The Java rows derive these names from their own. */
const structures = {
  map: { "getMap-OBJECT": inObjectFormat, "journal.*": withJournal },
  replicatedmap: {
    "getReplicatedMap-BINARY": { "in-memory-format": "BINARY" },
    "getReplicatedMap-OBJECT": inObjectFormat,
  },
  multimap: { "getMultiMap-OBJECT": { binary: false, "value-collection-type": "LIST" } },
  ringbuffer: {
    "getRingbuffer-BINARY": { capacity },
    "getRingbuffer-OBJECT": { capacity, ...inObjectFormat },
    getReliableTopic: { capacity },
  },
  cache: {
    "getCacheManager-BINARY": cache,
    "getCacheManager-OBJECT": { ...cache, ...inObjectFormat },
    "batch-input": cache,
    "*.Sinks.cache": cache,
    "journal.*": { ...cache, ...withJournal },
  },
  "scheduled-executor-service": { getScheduledExecutorService: { capacity: 0 } },
};

/** Adds what the rows need to a spec. It replaces the sections of `config.hazelcast` that configure their structures. */
export function withMatrixRows(spec: JetClusterSpecInput): JetClusterSpecInput {
  return {
    ...spec,
    // The client runs on this machine.
    network: {
      ...spec.network,
      clients: [...(spec.network?.clients ?? []), { ipBlock: { cidr: `${addresses.host}/32` } }],
    },
    classPath: [...(spec.classPath ?? []), { name: membersJar, configMap: { name: membersJar } }],
    // The clients' jobs and the batch jobs have no guarantee, and their cells expect that state to be lost.
    losslessRestart: {
      ...spec.losslessRestart,
      mayLose: [...(spec.losslessRestart?.mayLose ?? []), "job/client-*", "job/*-batch"],
    },
    jobs: { ...spec.jobs, allowJetJobs: true },
    config: { ...spec.config, hazelcast: { ...spec.config?.hazelcast, ...structures } },
  };
}

/** Creates the ConfigMaps that `withMatrixRows` and the JetJobs refer to. */
export async function publishJars(cluster: TestedCluster, version: EngineVersion): Promise<void> {
  const { members, program } = await buildJars(version);
  for (const [name, file] of Object.entries({ [membersJar]: members, [programJar(version).name]: program })) {
    await cluster.kubectl("delete", "configmap", name, "--ignore-not-found");
    await cluster.kubectl("create", "configmap", name, `--from-file=${file}`);
  }
}

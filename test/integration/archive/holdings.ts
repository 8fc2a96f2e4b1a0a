import { podOrLoopbackAddresses } from "../../../src/engine/allowed-address-policy.ts";
import { createMapStatsSource } from "../../../src/engine/metrics/read-map-and-object-stats.ts";
import { unsavedStructures } from "../../../src/jetcluster/core/model/archive/list-state-lost-by-stop.ts";
import type { UnsavedItem } from "../../../src/jetcluster/core/model/archive/state-size-types.ts";
import { plan } from "../../../src/jetcluster/core/plan/plan.ts";
import { assess } from "../../../src/jetcluster/core/status/condition-inputs.ts";
import { buildStatus } from "../../../src/jetcluster/core/status/status.ts";
import { run } from "../../cluster/run.ts";
import { type Holdings, parseHoldings } from "../../e2e/support/archive/stored-contents.ts";
import { mavenArtifact } from "../../images/maven.ts";
import { archiveMode } from "../../unit/jetcluster/core/archive-fixture.ts";
import { observe } from "../../unit/jetcluster/core/observation-fixture.ts";
import { eventually } from "../engine/eventually.ts";
import { clusterName, engineClassPath, type TestCluster } from "../engine/members.ts";
import { createTestJobObserver } from "../engine/seen-jobs.ts";

/** The JCache API jar. Members support caches only if it is on their class path, as it is in the distributions. */
export const cacheApi = () => mavenArtifact("javax.cache:cache-api:1.1.1", () => undefined);

/**
 * Runs a separate Java client. `fill` creates one of every data structure and three jobs for each processing guarantee,
 * and `show` reads them.
 */
export async function runHoldingsClient(
  { members }: TestCluster,
  { version, jar }: { readonly version: string; readonly jar: string },
  action: "fill" | "show",
): Promise<Holdings> {
  const classPath = [await engineClassPath(version), await cacheApi(), jar].join(":");
  const { host, port } = members[0]!.address;
  const java = ["java", "-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", classPath];
  return parseHoldings(await run([...java, "sample.Holdings", clusterName, `${host}:${port}`, jar, action]));
}

/** Returns what the status would list as not kept by a stop, based on what the real members report. */
export async function readNotKeptStatus({ members }: TestCluster): Promise<readonly UnsavedItem[]> {
  const observeJobFacts = createTestJobObserver();
  const jobs = await eventually(
    () => observeJobFacts(members),
    ({ known }) => known,
  );
  const statsReader = createMapStatsSource({ addresses: podOrLoopbackAddresses() });
  const targets = members.map(({ address }) => ({ address, clusterName }));
  const readStats = () => statsReader.read(targets, new AbortController().signal);
  const response = await eventually(readStats, ({ known }) => known);
  if (!jobs.known || !response.known || !response.value.others.known)
    throw new Error("the members do not say what they hold");
  const { maps, others } = response.value;
  const size = members.length;
  const { cluster } = observe({ size, spec: archiveMode });
  const notKept = unsavedStructures({ maps, ...others.value }, cluster.spec);
  const stateSize = { known: true, bytes: 1, users: true, lacking: [], notKept } as const;
  const observation = observe({ size, spec: archiveMode, stateSize, jobs: jobs.jobs });
  return buildStatus(assess(observation, plan(observation))).notKept ?? [];
}

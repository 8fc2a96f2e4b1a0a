/** Three members with the sample job and a client, for faults of the network and of processes. */

import { once } from "node:events";
import { createServer } from "node:net";
import { causeLoopbackOutage, resetsBetween } from "../../cluster/network-split.ts";
import { until } from "../../cluster/run.ts";
import { startWorkloadClient, type WorkloadClient } from "../../consistency/clients.ts";
import { computeJobProgress } from "../../e2e/support/jobs/sample-job.ts";
import { sampleClasses } from "../archive/sample-classes.ts";
import { clusterName, fastStartOptions, startCluster, type TestCluster, type TestMember } from "./members.ts";

type Members = readonly [master: TestMember, one: TestMember, other: TestMember];

export interface MembersWithJob extends AsyncDisposable {
  readonly cluster: TestCluster;
  readonly members: Members;
  readonly client: WorkloadClient;
  /**
   * Waits until the job has written each key again.
   * @throws Error if it has lost or repeated an update, or has started again without its state
   */
  waitForExactResults(): Promise<void>;
  /** Returns the log lines in which a member has removed or suspected another. */
  suspicions(): string[];
}

const keys = 30;
const rate = 100;
const patiently = { timeoutMillis: 180_000, everyMillis: 200 };

export async function startMembersWithJob(version: string, ...options: readonly string[]): Promise<MembersWithJob> {
  await using stack = new AsyncDisposableStack();
  const { jar, classPath } = await sampleClasses(version);
  const javaOptions = [...(await fastStartOptions(version)), "-Dhazelcast.wait.seconds.before.join=1", ...options];
  const cluster = stack.use(await startCluster({ version, size: 3, partitions: 31, classPath, javaOptions }));
  const members = cluster.members.slice() as unknown as Members;
  const addresses = members.map(({ address }) => `${address.host}:${address.port}`);
  const client = stack.use(await startWorkloadClient({ language: "Node", clusterName, addresses }));
  await members[0].command(`sample ${jar} true rate=${rate} keys=${keys}`);
  const readValues = () => client.call("entries", "out").then((entries) => entries.map((each) => each.split("=")[1]));
  const readAllKeys = () => readValues().then((values) => (values.length === keys ? values : undefined));
  // The job takes a snapshot every second, and cannot survive a fault before the first.
  const readAfterSnapshots = async () => {
    const progress = computeJobProgress(await readValues());
    return progress && progress.count >= 4 * rate ? progress : undefined;
  };
  const { origin } = await until("the job's first results", readAfterSnapshots, patiently);
  const resources = stack.move();
  return {
    cluster,
    members,
    client,
    async waitForExactResults() {
      const before = await until("the job's results", readAllKeys, patiently);
      const readNewer = () => readValues().then((now) => (now.some((each) => before.includes(each)) ? undefined : now));
      const progress = computeJobProgress(await until("new results of the job", readNewer, patiently));
      if (progress?.bad !== 0 || progress.origin !== origin) throw new Error(`inexact: ${JSON.stringify(progress)}`);
    },
    suspicions: () =>
      cluster.members.flatMap((each) => each.log()).filter((line) => /Removing Member|suspected to be dead/.test(line)),
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

/** Resolves when a firewall has rejected all connections between the sides for this long. */
export function rejectConnections(sides: readonly (readonly TestMember[])[], seconds: number): Promise<void> {
  const cuts = resetsBetween(sides.map((side) => side.map(({ address }) => address.host)));
  return causeLoopbackOutage({ name: "resets", cuts, port: 5701, seconds });
}

/** Accepts connections to the port on which no member listens, as the proxy of a service mesh does. */
export async function acceptLikeProxy(): Promise<AsyncDisposable> {
  const server = createServer((socket) => socket.destroy()).listen(7);
  await once(server, "listening");
  return server;
}

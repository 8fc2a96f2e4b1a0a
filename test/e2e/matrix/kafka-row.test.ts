import { beforeAll, expect, test } from "vitest";
import { clusterHost } from "../../cluster/cluster.ts";
import { engineWithKafkaRepository } from "../../images/engine-with-kafka.ts";
import { ensureImage } from "../../images/images.ts";
import { KafkaRow } from "../../matrix/kafka-row.ts";
import { columnMillis, emptyNamespace, operationsFor, runColumn, startOperator } from "../../matrix/matrix-run.ts";
import { jetJobClusterSpec } from "../support/jobs/versioned-job.ts";
import type { TestedCluster } from "../support/members/jet-clusters.ts";

const setup = { version: "5.7.0", collector: "G1" } as const;
/** The row has no map. A migrated copy would run the job beside the original, and take over its transactions. */
const columns = operationsFor(setup.version).filter(({ name }) => name !== "map-restore" && name !== "migration");
let cluster: TestedCluster;
let row: KafkaRow;

beforeAll(async () => {
  const operator = await startOperator();
  await clusterHost.importImage((await ensureImage("hazelcast-with-kafka-5.7.0", console.log)).tar);
  cluster = await emptyNamespace(setup.version);
  await cluster.apply({
    ...jetJobClusterSpec(setup.version, 3),
    image: { repository: engineWithKafkaRepository },
    resources: { requests: { cpu: "50m", memory: "300Mi" }, limits: { memory: "700Mi" } },
  });
  await cluster.ready(3);
  row = await KafkaRow.start(cluster);
  return () => operator.end();
});

test.for(columns)("a replay and a seek apply once, if $name follows", { timeout: columnMillis }, async (column) => {
  await row.replay();
  const check = () => row.seekAndRun(column.passage, () => column.run(cluster, row));
  expect(await runColumn(setup, column.name, check)).toEqual([]);
});

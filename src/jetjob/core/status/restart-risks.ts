/** Says what a restart or a restore does to the stages that the preparation has found, and how to prevent it. */

import type { RestartRisk } from "../../../hazelcast/state-shape.ts";
import { withoutSecrets } from "../../../lib/mask-secrets.ts";
import { plainSinkAdvice, supportedFieldAdvice } from "../plan/step/class-remedies.ts";

/** Each text continues a sentence that begins with the stage. */
export const riskTexts: Readonly<Record<string, (subject: string) => string>> = {
  CollectionInKey: (field) =>
    `has a set or a map in its key (${field}), whose bytes can change in a restart, so that keys lose their state; ` +
    "use a sorted List instead, in a stage with a new name, which starts empty",
  PartitionAwareKey: () =>
    "has a PartitionAware key, so a restart can split each open window into two partial results; " +
    "group by a key that does not implement PartitionAware",
  OrderedCollectionInState: (field) =>
    `keeps an ordered collection in ${field}, which a restart turns into a HashMap or a HashSet; ` +
    "keep one of those in the field, and sort its entries where you read them",
  UnsupportedField: (field) => `cannot save or restore the field ${field}, so the job fails; ${supportedFieldAdvice}`,
  TransientField: (field) =>
    `does not save the transient field ${field}, so each restart resets it; remove "transient" unless the job can compute the value again`,
  ShadowedClass: (name) =>
    `runs the version of ${name} from the members' class path, so the JAR's changes to it have no effect; ` +
    "give the class another name in the JAR, or update spec.classPath of the JetCluster",
  SourceWithoutSnapshot: () =>
    "saves no position, so each restart reads its input again or skips a part of it; " +
    "give the source a createSnapshotFn and a restoreSnapshotFn",
  SourceWithoutReplay: () =>
    "saves no position, so it skips the lines that arrive during a restart; " +
    "let the sender write to Kafka or to a map with an event journal, and read that",
  BatchSourceInStream: () =>
    "is a batch source whose items join a stream, so each restart processes them again; " +
    "look them up with hashJoin, or read them with a stream source that has snapshot functions",
  JournalOfAnotherJob: (map) =>
    `reads the journal of the map ${map}, which another job writes, so it gets events twice when that job repeats its writes after a crash or a restore; ` +
    "do both steps in one job",
  IngestionTime: () =>
    "uses ingestion time, so the input that has waited during a restart falls into the windows after it; " +
    "take the time from the events with withTimestamps",
  TimestampsAfterSource: () =>
    "adds timestamps after the source has mixed its partitions, so events that have waited during a restart are dropped as late; " +
    "replace addTimestamps with withTimestamps on the source, and list this stage in dropStateOf",
  IdleKafkaPartition: () =>
    "stops waiting for a Kafka partition that a slow restore or a backlog keeps it from reading, so those events are dropped as late; " +
    "call setPartitionIdleTimeout on the source with more time than the job needs to catch up, and more than the default of a minute",
  IdleKafkaPartitionInSql: () =>
    "stops waiting for a Kafka partition that a backlog keeps it from reading for a minute, so those rows are dropped as late; " +
    "set 'max.partition.fetch.bytes' in its mapping so low that the job reads that much from every partition in this time",
  TimeoutInBacklog: () =>
    "expires state by a watermark that the backlog of a restart holds back, so timeouts can come late and an event can meet expired state; " +
    "keep the time of the last event in the state, and end that state yourself when an event is later by more than the timeout",
  UnorderedCalls: () =>
    "makes its unfinished calls again after each restart, " +
    "and a window or timeout behind it can drop events as late; " +
    "pass true for preserveOrder, so that only a crash or a restore repeats calls",
  SinkFunctionInJar: (name) =>
    `sends a function of ${name} to members that cannot load it from the job's JAR, so the job keeps failing on more than one member; ` +
    plainSinkAdvice,
  RepeatedUpdates: () =>
    "applies updates again after a crash or a restore, and with an entry processor, a migration can reorder them; " +
    `if that changes the result, as it does a sum, ${plainSinkAdvice}`,
  RepeatedItems: () =>
    "appends items again after a crash or a restore; write them with Sinks.map, under a key that identifies each item",
  OvertakingUpdates: () =>
    "gets the results of a stateful stage through a parallel stage, so an older value of a key can overwrite a newer one, " +
    "especially in the backlog after a restart; call setPreserveOrder(true) on the pipeline",
  GeneratedStream: () =>
    "is a generate_stream, which starts again at 0 after each restart; " +
    "if the numbers matter, produce them in a JAR with a source that has snapshot functions",
  DistinctInWindow: () =>
    "has an aggregate with DISTINCT, which a snapshot cannot save, so the job fails; " +
    "add that column to GROUP BY instead, and aggregate the rows when you query them",
  UnkeyedWindow: () =>
    "is a window without a grouping key, so an upgrade emits each open window twice, in parts; add a column to GROUP BY",
  UnkeyedJoin: () =>
    "joins two streams without a key, so a restart on several members can lose matches; add an equality of two columns to the ON clause",
  StreamingInsert: () =>
    'fails with "Duplicate key" when rows are written again after a crash or a restore; use SINK INTO instead of INSERT INTO',
};

export function describeRisks(risks: readonly RestartRisk[] = []) {
  return risks.flatMap(({ stage, kind, subject = "" }) => {
    // A newer operator may have recorded a kind that this one does not know.
    const text = Object.hasOwn(riskTexts, kind) && riskTexts[kind]?.(subject);
    const reason = kind === "SourceWithoutReplay" ? "InputMayBeSkipped" : "ResultsMayChange";
    return text ? [{ reason, message: `the stage "${withoutSecrets(stage)}" ${text}` } as const] : [];
  });
}

/** The names of what a preparation can find in a program, and the field that accepts them. */

import * as z from "zod";
import { listSet, text } from "../common/reusable-field-schemas.ts";

export const findingKinds = [
  "BatchSourceInStream",
  "CollectionInKey",
  "DefaultJournalCapacity",
  "DistinctInWindow",
  "GeneratedStream",
  "IngestionTime",
  "JdbcWithoutXa",
  "JournalOfAnotherJob",
  "KafkaStartsAtLatest",
  "KafkaTransactionTimeout",
  "KafkaDefaultTimeout",
  "NonDurableSubscription",
  "OrderedCollectionInState",
  "OvertakingUpdates",
  "PartitionAwareKey",
  "PlainPassword",
  "RandomServerName",
  "RepeatedItems",
  "RepeatedRows",
  "RepeatedUpdates",
  "ShadowedClass",
  "SinkFunctionInJar",
  "SourceWithoutReplay",
  "SourceWithoutSnapshot",
  "StreamingInsert",
  "TimeoutInBacklog",
  "TimestampsAfterSource",
  "TransientField",
  "UndecidedGuarantee",
  "UnkeyedJoin",
  "UnkeyedWindow",
  "UnorderedCalls",
  "UnserializableState",
  "UnsupportedField",
] as const;

export type FindingKind = (typeof findingKinds)[number];

/** These hold back only a revision that starts from a time, or beside the job whose state it has copied. */
export const startFindingKinds = [
  "DeletedRecords",
  "PartialWindows",
  "SharedConsumerGroup",
  "SharedInput",
  "SharedOutput",
  "SourceWithoutTime",
  "UncheckedStart",
] as const;

export type StartFindingKind = (typeof startFindingKinds)[number];

/** Manifests have these names, so a name stays valid even after its cause has been corrected. */
const formerKinds = ["IdleKafkaPartition", "IdleKafkaPartitionInSql"];

export const acceptedFinding = text(
  256,
  `^(${[...findingKinds, ...startFindingKinds, ...formerKinds].join("|")})(:[ -~]+)?$`,
);

export const acceptFindings = z
  .array(acceptedFinding)
  .max(64)
  .meta({
    ...listSet,
    description:
      "The [findings](findings.md) that are intended, each as `NAME:STAGE`, or as `NAME` for all stages. " +
      "An accepted finding neither holds back a revision nor appears in `status.warnings`. A change does not restart the job.",
  });

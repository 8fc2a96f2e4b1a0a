/**
 * Recognizes the errors of a job that uses Kafka, and says what to do about them.
 * @foreign connector
 */

import type { Remedy } from "../../../../api/common/obstacle.ts";
import { findRecordName, findReported, summarizeLines } from "../../../../hazelcast/kafka/kafka-records.ts";
import type { JobContext } from "../../model/job-context.ts";
import type { ClusterFacts, EngineJob } from "../../model/observation.ts";

type Failed = Pick<JobContext, "jetJob" | "ledger"> & { readonly cluster: Pick<ClusterFacts, "lacksKafkaPatch"> };

/**
 * The exceptions of a service that does not answer, and those of Confluent's schema registry for any status but 404.
 * They hit a good record as well as a bad one.
 */
const outages = [
  /[.$]\w*(?:Connect|Disconnect|Socket|Timeout|UnknownHost|NoRouteToHost|UnresolvedAddress|ClosedChannel)Exception\b/,
  /\.(?:SSL\w*|SunCertPathBuilder)Exception\b/,
  /RestClientException: (?!.*error code: 404)/,
];

/** A table, a column or a permission that a database lacks fails every record, so none is worth skipping. */
const databaseSetup = [
  /SyntaxErrorException|SQLGrammarException|Invalid (?:object|column) name|permission denied for/,
  /(?:SQL\w*|BatchUpdate)Exception\b.*\b(?:relation|table|column)\b.*(?:not|n't) (?:exist|found)/i,
];

/** Says how to get past the Kafka record on which a job has failed, or where that record must be. */
export function badRecordRemedies(
  { jetJob: { metadata }, cluster, ledger }: Failed,
  { error = "", details }: Pick<EngineJob, "error" | "details">,
): Remedy[] {
  const record = findRecordName(error);
  const ifNamed = (action: string) => (record ? [{ action }] : []);
  if (outages.some((outage) => outage.test(error)))
    return ifNamed(
      "repair the service that reading the record needs, such as a schema registry, and do not skip the record",
    );
  if (cluster.lacksKafkaPatch)
    return ifNamed("to be able to skip the record, first restart the JetCluster, which loads the current agent");
  const seek = `kubectl jet seek -n ${metadata.namespace} jetjob/${metadata.name}`;
  if (record) {
    const command = `${seek} --topic=${record.topic} --partition=${record.partition} --skip=${record.offset} --if-unreadable`;
    return [{ action: "leave out this one record, which keeps the state", command }];
  }
  if (databaseSetup.some((problem) => problem.test(error))) return [];
  const read = details?.kafka?.readSinceSnapshot;
  if (!read || read.at < (details?.snapshot?.stats?.endedAt ?? 0)) return [];
  const hasOutdatedEntry = ledger.skips?.ranges.some(
    ({ topic, topicId }) => topicId && topicId !== (findReported(details?.kafka?.topicIds, topic) ?? topicId),
  );
  const first = hasOutdatedEntry ? "; first remove the entries for an earlier topic from spec.kafka.skip" : "";
  const template = `${seek} --topic=TOPIC --partition=NUMBER --skip=OFFSET`;
  const action = `if a record causes it, that is among ${summarizeLines(read.lines, 6)}, and ${template} leaves it out${first}`;
  return [{ action }];
}

/**
 * An at-least-once sink ignores the transactions in its snapshot, and saves none.
 * @param error A text that contains the result of `summarizeJobFailure`.
 */
export function unknownTransactionRemedy(error: string): string | undefined {
  return error.includes("InvalidPidMappingException")
    ? "the Kafka brokers do not know the job's transactions, because those have expired or belong to other brokers; " +
        "if every start fails, keep the state by running one revision with spec.config.processingGuarantee: AtLeastOnce, " +
        'as "Expired transactions" in docs/reference/kafka.md describes'
    : undefined;
}

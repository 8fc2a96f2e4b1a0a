/** Counts the Kafka records that `spec.kafka.skip` has dropped. The agent's `SkippedRecords` class reports them. */

import * as z from "zod";
import { statusLimit } from "../../../api/common/validation-limits.ts";
import type { JetJobStatus } from "../../../api/jetjob/jet-job.ts";
import type { SkippedRange } from "../../../api/jetjob/kafka.ts";
import { parseLines, summarizeLines } from "../../../hazelcast/kafka/kafka-records.ts";
import { formatCount } from "../../../lib/format-numbers.ts";
import { withoutSecrets } from "../../../lib/mask-secrets.ts";
import { truncateText } from "../../../lib/truncate-text-and-format-time.ts";
import { isOfDeletedJetJob } from "../plan/inherited-state.ts";
import type { ProgressInputs } from "./job-progress.ts";

type Skipped = NonNullable<JetJobStatus["skipped"]>[number];

const amount = z.int().min(0);
const lineSchema = z.object({ source: z.string(), offset: amount, lastOffset: amount, records: amount });

/** A report ends with its job and with a stop of the cluster, so the status keeps what it has seen. */
export function skippedRecords({ observation, ledger, owned }: ProgressInputs): Skipped[] {
  if (isOfDeletedJetJob({ jetJob: observation.jetJob, ledger }, ledger.job?.revision.number)) return [];
  const reported = parseLines(owned?.details?.kafka?.skipped, lineSchema).flatMap(([key, line]) => {
    const [, topic, partition] = /^([\w.-]{1,249})\/(\d{1,9})\//.exec(key) ?? [];
    const source = truncateText(withoutSecrets(line.source), statusLimit.name);
    return topic === undefined ? [] : [{ ...line, source, topic, partition: Number(partition) }];
  });
  const all = [...(observation.jetJob.status?.skipped ?? [])];
  for (const each of reported) {
    const earlier = all.find((other) => other.source === each.source && overlaps(other, each));
    if (!earlier) all.push(each);
    else if (each.records > earlier.records) all[all.indexOf(earlier)] = each;
  }
  return all.slice(-statusLimit.jobs);
}

function overlaps({ topic, partition, offset, lastOffset = offset }: SkippedRange, other: Skipped): boolean {
  return (
    topic === other.topic && partition === other.partition && offset <= other.lastOffset && other.offset <= lastOffset
  );
}

/** The warning ends when the user removes the entries, which the job has then passed. */
export function skipWarnings(inputs: ProgressInputs): NonNullable<JetJobStatus["warnings"]> {
  const entries = inputs.observation.jetJob.spec.kafka?.skip ?? [];
  const listed = skippedRecords(inputs).filter((each) => entries.some((entry) => overlaps(entry, each)));
  const message = describeSkipped(listed);
  return message
    ? [{ reason: "RecordsSkipped", message: `${message}; remove the entries that the job has passed` }]
    : [];
}

export function describeSkipped(skipped: readonly Skipped[] = []): string | undefined {
  if (skipped.length === 0) return undefined;
  const places = skipped.map(({ source, topic, partition, offset, lastOffset }) => {
    const offsets = offset === lastOffset ? `offset ${offset}` : `offsets ${offset} to ${lastOffset}`;
    return `${offsets} in partition ${partition} of topic ${topic} at the source "${source}"`;
  });
  const total = skipped.reduce((sum, { records }) => sum + records, 0);
  return `spec.kafka.skip has dropped ${formatCount(total, "record")}: ${summarizeLines(places, 6)}`;
}

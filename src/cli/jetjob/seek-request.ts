/** Turns the options of `kubectl jet seek` into a value of `spec.kafka`, and says what it does to the job. */

import * as z from "zod";
import type { Seek, SkippedRange } from "../../api/jetjob/kafka.ts";
import { formatCount } from "../../lib/format-numbers.ts";
import type { Options, OptionValues } from "../command-definition.ts";
import { UsageError } from "../errors.ts";

export const seekOptions = {
  topic: { type: "string", value: "TOPIC", description: "the topic; the default for --time is all topics" },
  partition: {
    type: "string",
    value: "NUMBER",
    description: "the partition; the default for --time is all partitions",
  },
  skip: { type: "string", value: "OFFSET", description: "leave out this record, or a range such as 17-20" },
  "if-unreadable": { type: "boolean", description: "skip it only in the sources that fail on it" },
  offset: { type: "string", value: "OFFSET", description: "continue at this record" },
  time: { type: "string", value: "TIME", description: "continue at the first record from this time on" },
  "reset-watermark": { type: "boolean", description: "let all stages take events that they now find late" },
  yes: { type: "boolean", description: "make the move" },
} as const satisfies Options;

export function parseSeekRequest(
  given: OptionValues<typeof seekOptions>,
  token: string,
): { readonly skip: SkippedRange } | { readonly seek: Seek } {
  const { topic, skip, offset, time, "reset-watermark": resetWatermark } = given;
  const partition = given.partition === undefined ? undefined : parseNumber("partition", given.partition);
  requireOneRequest(given);
  const condition = given["if-unreadable"] && { ifUnreadable: true };
  if (skip !== undefined)
    return { skip: { topic: topic ?? "", partition: partition ?? 0, ...parseRange(skip), ...condition } };
  if (time !== undefined && !z.iso.datetime({ offset: true }).safeParse(time).success)
    throw new UsageError(`invalid --time "${time}": use a time with its zone, such as 2026-03-01T08:00:00Z`);
  const seek = {
    ...(topic !== undefined && { topic }),
    ...(partition !== undefined && { partition }),
    ...(offset !== undefined && { offset: parseNumber("offset", offset) }),
    ...(time !== undefined && { time }),
    ...(resetWatermark && { resetWatermark }),
  };
  return { seek: { ...seek, token } };
}

function requireOneRequest(given: OptionValues<typeof seekOptions>): void {
  const { topic, partition, skip, offset, time, "reset-watermark": resetWatermark } = given;
  const moves = [skip, offset, time].filter((each) => each !== undefined).length;
  if (moves > 1 || (moves === 0 && !resetWatermark) || (skip !== undefined && resetWatermark))
    throw new UsageError("give one of --skip, --offset and --time; --reset-watermark goes alone or with the last two");
  if (given["if-unreadable"] && skip === undefined) throw new UsageError("--if-unreadable needs --skip");
  if (partition !== undefined && topic === undefined) throw new UsageError("--partition needs --topic");
  if ((skip ?? offset) !== undefined && partition === undefined)
    throw new UsageError(`--${skip === undefined ? "offset" : "skip"} needs --topic and --partition`);
}

function parseNumber(option: string, text: string): number {
  if (!/^\d{1,15}$/.test(text)) throw new UsageError(`invalid --${option} "${text}": use a whole number from 0`);
  return Number(text);
}

function parseRange(text: string): Pick<SkippedRange, "offset" | "lastOffset"> {
  const [, first, last] = /^(\d{1,15})(?:-(\d{1,15}))?$/.exec(text) ?? [];
  if (first === undefined || Number(last) < Number(first))
    throw new UsageError(`invalid --skip "${text}": use an offset, or a rising range such as 17-20`);
  return { offset: Number(first), ...(last !== undefined && { lastOffset: Number(last) }) };
}

export function describeSkip({ topic, partition, offset, lastOffset, ifUnreadable }: SkippedRange): string {
  const records = lastOffset === undefined ? `offset ${offset}` : `offsets ${offset} to ${lastOffset}`;
  const sources = ifUnreadable ? "the sources that fail on it" : "every source of that topic";
  return (
    `From its next start on, the job leaves out ${records} in partition ${partition} of topic ${topic}, in ${sources}. ` +
    "A job that has failed starts again now, and a running one is not restarted unless its snapshots are blocked. " +
    "On Hazelcast 5.3 or later, it then returns to its last snapshot within about two minutes, and sinks without transactions repeat the output since then."
  );
}

/** The offset of the job's next record in a partition, or `NotReported` if the job has named only other partitions. */
export type KnownPosition = number | "NotReported";

export function describeSeek(
  { topic, partition, offset, time, resetWatermark }: Seek,
  position?: KnownPosition,
): string[] {
  const watermark = resetWatermark
    ? "All stages forget their watermarks, so a window that has closed can open again, and its new result has only the events from now on."
    : "The watermarks stay, so windows and timeouts drop the events that are older. After a move forward, open windows close without the skipped events.";
  if (offset === undefined && time === undefined) return ["The job keeps its position and its state.", watermark];
  const partitions = partition === undefined ? "every partition" : `partition ${partition}`;
  const target = offset === undefined ? `its first record from ${time} on` : `offset ${offset}`;
  return [
    `In ${partitions} of ${topic === undefined ? "every topic" : `topic ${topic}`}, the job continues at ${target}.`,
    ...describeDirection(offset, position),
    watermark,
    ...(time === undefined
      ? []
      : [
          `To compute again from that time with an empty state, set spec.startFrom to {time: "${time}", token: ANY_NEW_TEXT} instead.`,
        ]),
  ];
}

const repetition = "the state counts them twice, and the sinks write them again";

function describeDirection(offset: number | undefined, position: KnownPosition | undefined): string[] {
  if (position === "NotReported")
    return [
      "Check the topic and the partition, because the job has reported positions only in others.",
      ...describeDirection(offset, undefined),
    ];
  if (offset === undefined || position === undefined)
    return [
      "If that offset or time is after its position, the records in between are skipped.",
      `If it is before, they are read again: ${repetition}.`,
    ];
  const known = `Its last known position is offset ${position}`;
  const records = formatCount(Math.abs(offset - position), "record");
  const caveat = "A running job may pass the new offset before the move, and then reads those records again.";
  if (offset === position) return [`${known} too.`, caveat];
  return offset < position
    ? [`${known}, so it moves back and reads about ${records} again, if Kafka still has them: ${repetition}.`]
    : [`${known}, so it moves forward and skips about ${records}, or fewer if the partition ends earlier.`, caveat];
}

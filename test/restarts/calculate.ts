/** Calculates the results of a job without an engine. */

import { type Aggregate, type Event, endOfTime, type Job, type Sink, type Stage, type Step } from "./cases.ts";

type Result = readonly [key: string | number, value: number];

/** Returns the sorted lines that the sink must hold at the end. */
export function calculate(job: Job, events: readonly Event[]): string[] {
  const items = job.steps.reduce((input, step) => input.flatMap((event) => applyStep(step, event)), events);
  return store(job.sink, applyStage(job.stage, items)).sort();
}

function applyStep(step: Step, event: Event): Event[] {
  const { id, value } = event;
  const copies = (length: number) =>
    Array.from({ length }, (_, copy) => ({ ...event, id: id * length + copy, value: value + copy }));
  switch (step) {
    case "map":
    case "service":
    case "orderedCalls":
    case "unorderedCalls":
    case "batchedCalls":
      return [{ ...event, value: value + 1 }];
    case "filter":
      return value % 3 === 0 ? [] : [event];
    case "flatMap":
      return copies(2);
    case "burst":
      return copies(100);
    case "lookup":
    case "hashJoin":
      return [{ ...event, value: value * ((value % 3) + 2) }];
    case "peek":
    case "rebalance":
      return [event];
  }
}

function applyStage(stage: Stage, events: readonly Event[]): Result[] {
  const byKey = [...Map.groupBy(events, ({ key }) => ("key" in stage && stage.key === "none" ? 0 : key))];
  switch (stage.kind) {
    case "none":
      return events.map(({ id, value }) => [id, value]);
    case "rolling":
    case "checksum":
      return byKey.flatMap(([key, own]) =>
        running(stage.kind === "rolling" ? stage.aggregate : "checksum", own).map((value): Result => [key, value]),
      );
    case "timeout":
      return [...Map.groupBy(events, ({ key, time }) => `${key}@${Math.floor(time / stage.period)}`)]
        .filter(([, own]) => own.every(({ time }) => time + stage.timeout < endOfTime))
        .map(([key, own]) => [key, total("sum", own)]);
    case "sliding":
    case "session": {
      const windows = byKey.flatMap(([key, own]) =>
        [...(stage.kind === "sliding" ? slide(stage, own) : sessions(stage.gap, own))]
          .filter(([, inside]) => hasResult(stage, inside))
          .map(([end, inside]) => ({ key, end, value: total(stage.aggregate, inside) })),
      );
      if (stage.variant !== "cascade") return windows.map(({ key, end, value }) => [`${key}@${end}`, value]);
      return [...Map.groupBy(windows, ({ end }) => Math.ceil(end / 10) * 10)].map(([end, inside]) => [
        `0@${end}`,
        total("sum", inside),
      ]);
    }
    case "join":
      return events.flatMap((left) => join(stage, left, events));
  }
}

/** Overlapping windows have no average of nothing. The engine does emit one for other windows, and Java rounds it to 0. */
function hasResult(stage: Stage, items: readonly { value: number }[]): boolean {
  const slidesAverage = stage.kind === "sliding" && stage.frames > 1 && stage.aggregate.endsWith("Average");
  return !slidesAverage || total("filteredCount", items) > 0;
}

function join(stage: Extract<Stage, { kind: "join" }>, left: Event, events: readonly Event[]): Result[] {
  const partners = events.filter(
    ({ key, time }) =>
      (stage.on === "time" || key === left.key) && time > left.time && time <= left.time + stage.within,
  );
  if (partners.length === 0 && stage.type === "LEFT") return [[`${left.id}@-1`, left.value]];
  return partners.map(({ id }) => [`${left.id}@${id}`, left.value]);
}

/** Returns the events of each window by its end. */
function slide(
  { step, frames }: { readonly step: number; readonly frames: number },
  events: readonly Event[],
): Map<number, { value: number }[]> {
  const entries = events.flatMap(({ time, value }) =>
    Array.from({ length: frames }, (_, frame) => ({ end: (Math.floor(time / step) + frame + 1) * step, value })),
  );
  return Map.groupBy(entries, ({ end }) => end);
}

function sessions(gap: number, events: readonly Event[]): Map<number, Event[]> {
  let end = 0;
  let start = Number.POSITIVE_INFINITY;
  return Map.groupBy(
    events.toSorted((a, b) => b.time - a.time),
    ({ time }) => {
      if (time + gap <= start) end = time + gap;
      start = time;
      return end;
    },
  );
}

const total = (aggregate: Aggregate, items: readonly { value: number }[]) => running(aggregate, items).at(-1) ?? 0;

/** Returns the result after each item. */
function running(aggregate: Aggregate | "checksum", items: readonly { value: number }[]): number[] {
  const seen = new Set<number>();
  let [sum, checksum, max, second] = [0, 0, Number.NEGATIVE_INFINITY, Number.NEGATIVE_INFINITY];
  let [filteredCount, filteredSum] = [0, 0];
  return items.map(({ value }, index) => {
    if (value > 2) [filteredCount, filteredSum] = [filteredCount + 1, filteredSum + value];
    const filteredAverage = filteredCount === 0 ? 0 : Math.round(filteredSum / filteredCount);
    sum += value;
    checksum = (checksum * 31 + value) % 1_000_003;
    second = Math.max(second, Math.min(max, value));
    max = Math.max(max, value);
    const count = index + 1;
    return {
      count,
      sum,
      sumOfTenths: sum,
      max,
      checksum,
      distinct: seen.add(value).size,
      topTwo: max + (count > 1 ? second : 0),
      countTimesSum: count * sum,
      filteredCount,
      filteredAverage,
      filteredCountAndAverage: 100 * filteredCount + filteredAverage,
    }[aggregate];
  });
}

function store(sink: Sink, results: readonly Result[]): string[] {
  if (sink === "merging" || sink === "entryProcessor" || sink === "slowEntryProcessor") {
    return [...Map.groupBy(results, ([key]) => key)].map(
      ([key, own]) => `${key}=${own.map(([, value]) => value).join("+")}`,
    );
  }
  return [...(sink === "map" ? new Map(results) : results)].map(([key, value]) => `${key}=${value}`);
}

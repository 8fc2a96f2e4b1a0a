import type { JobView, LiveView, LoadMeasurements } from "../../job-api-types.ts";

export type Pressure = "low" | "high";

export function queuePressure(fill: number | undefined = 0): Pressure {
  return fill >= 0.8 ? "high" : "low";
}

export interface TimedLoad {
  readonly atMillis: number;
  readonly load: LoadMeasurements;
}

/** The server samples every five seconds, but only while a page of the job is open. */
const gapMillis = 20_000;

/**
 * Returns the history of one stage, or of the whole job if no stage has this name. An empty sample marks each period
 * without samples, so that a chart draws no line across it.
 */
export function loadHistory({ vertices, history }: LiveView, stage: string): TimedLoad[] {
  const index = vertices.findIndex(({ name }) => name === stage);
  return history.flatMap((sample, position) => {
    const { atMillis } = sample;
    const point = { atMillis, load: index < 0 ? sample.job : (sample.vertices[index] ?? {}) };
    const previous = history[position - 1]?.atMillis ?? atMillis;
    return atMillis - previous > gapMillis ? [{ atMillis: previous + 1, load: {} }, point] : [point];
  });
}

/** The engine reports zeros for the input of a source and the output of a sink, which would look like a stalled stage. */
export function withoutMissingEnds(live: LiveView): LiveView {
  const noInput = { inPerSecond: undefined, totalIn: undefined, queueFill: undefined };
  const noOutput = { outPerSecond: undefined, totalOut: undefined };
  const blanks = live.vertices.map(({ name }) => ({
    ...(!live.edges.some(({ to }) => to === name) && noInput),
    ...(!live.edges.some(({ from }) => from === name) && noOutput),
  }));
  const blank = <Load extends LoadMeasurements>(load: Load, index: number): Load => ({ ...load, ...blanks[index] });
  const history = live.history.map((sample) => ({ ...sample, vertices: sample.vertices.map(blank) }));
  return { ...live, vertices: live.vertices.map(blank), history };
}

interface Flow {
  readonly data: string | undefined;
  readonly items: JobView["items"];
}

/** The status is older than the graph, so it must not deny input that the graph shows. */
export function currentFlow(reported: Flow, live: LiveView | undefined): Flow {
  const { data = "Idle", items } = reported;
  const sources = live?.vertices.filter(({ name }) => !live.edges.some(({ to }) => to === name)) ?? [];
  const hasNewInput = sources.some(({ outPerSecond, totalOut }) => outPerSecond || (totalOut && items?.in === 0));
  if (!hasNewInput) return reported;
  return { data: data === "Idle" ? "Flowing" : data, items: items?.in ? items : undefined };
}

import type { JobEdge, JobGraph } from "../../hazelcast/job-graph.ts";
import type { JobLoad, VertexLoad } from "../../hazelcast/job-load.ts";
import { countDropped, type JobSample } from "../../hazelcast/job-sample.ts";
import { totalLag } from "../../hazelcast/kafka/kafka-lag.ts";
import type { LoadVerdict } from "../../jetcluster/core/model/load/assess-job-load.ts";
import type { LiveView, LoadMeasurements, VertexView } from "../job-api-types.ts";
import { type TimedLoad, toBacklog } from "./backlog.ts";
import type { Presenter } from "./presenter.ts";

export interface LoadReading {
  readonly member: string;
  readonly graph: JobGraph;
  /** Undefined while the engine reports no metrics for the job. */
  readonly load: JobLoad | undefined;
  readonly sample: JobSample | undefined;
  readonly verdict?: LoadVerdict | undefined;
  /** It can include earlier revisions, whose vertices are matched by name. */
  readonly history: readonly TimedLoad[];
}

const noMetricsNote =
  "The engine reports no metrics for this job. It is not running, has only just started, or has metrics disabled in its JobConfig.";

export function liveView(
  { member, graph, load, sample, verdict, history }: LoadReading,
  { mask }: Presenter,
): LiveView {
  const shown = maskedNames(graph, mask);
  const nameOf = (vertex: string) => shown.get(vertex) ?? "";
  const inGraphOrder = (vertices: readonly VertexLoad[] = []) => {
    const byName = new Map(vertices.map((vertex) => [vertex.name, vertex]));
    return graph.vertices.map(({ name }) => byName.get(name));
  };
  const current = inGraphOrder(load?.vertices);
  return {
    member,
    vertices: graph.vertices.map(({ name }, index) => ({
      name: nameOf(name),
      parallelism: current[index]?.processors,
      ...measurements(current[index]),
      ...(sample && itemTotals(graph, sample, name)),
    })),
    edges: graph.edges.map(({ from, to, distributed, routing }) => ({
      from: nameOf(from),
      to: nameOf(to),
      distributed,
      partitioned: routing === "partitioned",
    })),
    slowVertex: load?.slowStage && nameOf(load.slowStage),
    backlog: toBacklog(verdict?.state),
    note: load ? undefined : noMetricsNote,
    history: history.map((sample) => ({
      atMillis: sample.atMillis,
      job: measurements(sample.load),
      vertices: inGraphOrder(sample.load.vertices).map(measurements),
    })),
  };
}

/** The browser identifies a vertex by its name, so names that become equal through masking are numbered. */
function maskedNames({ vertices }: JobGraph, mask: Presenter["mask"]): ReadonlyMap<string, string> {
  const used = new Set<string>();
  const entries = vertices.map(({ name }) => {
    const masked = mask(name);
    let unique = masked;
    for (let number = 2; used.has(unique); number++) unique = `${masked} (${number})`;
    used.add(unique);
    return [name, unique] as const;
  });
  return new Map(entries);
}

/** Like the rates, the totals count items where they are received, and the output is that of the busiest edge. */
function itemTotals(
  graph: JobGraph,
  sample: JobSample,
  name: string,
): Pick<VertexView, "totalIn" | "totalOut" | "lateEvents"> {
  const total = ({ to, toOrdinal }: JobEdge) =>
    sample.processors.reduce(
      (sum, { vertex, received }) => sum + (vertex === to ? (received.get(toOrdinal) ?? 0) : 0),
      0,
    );
  return {
    totalIn: graph.edges.filter(({ to }) => to === name).reduce((sum, edge) => sum + total(edge), 0),
    totalOut: Math.max(0, ...graph.edges.filter(({ from }) => from === name).map(total)),
    lateEvents: countDropped(
      sample.processors.filter(({ vertex }) => vertex === name),
      "lateEvents",
    ),
  };
}

function measurements(load: JobLoad | VertexLoad | undefined): LoadMeasurements {
  if (!load) return {};
  const round = (value: number | undefined) => value && Math.round(value * 100) / 100;
  return {
    inPerSecond: round(load.itemsInPerSecond),
    outPerSecond: round(load.itemsOutPerSecond),
    queueFill: round(load.queueFill),
    kafkaLagRecords: totalLag(load.kafkaLag),
    watermarkLagMillis: load.lag.kind === "Measured" ? load.lag.millis : undefined,
  };
}

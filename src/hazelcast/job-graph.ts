/** The directed acyclic graph (DAG) that the engine executes for a job. */
export interface JobGraph {
  /** In topological order: every vertex comes after the vertices that feed it. */
  readonly vertices: readonly JobVertex[];
  readonly edges: readonly JobEdge[];
}

export interface JobVertex {
  /** Unique within the job. The job's author chooses it, so it may contain any character. */
  readonly name: string;
  /** The number of processors on each member. */
  readonly localParallelism: number;
}

export interface JobEdge {
  readonly from: string;
  readonly to: string;
  /** The position of the edge among the outputs of `from`. */
  readonly fromOrdinal: number;
  /** The position of the edge among the inputs of `to`. */
  readonly toOrdinal: number;
  /** The routing policy: `unicast`, `isolated`, `partitioned`, `broadcast` or `fanout`. */
  readonly routing: string;
  /** True if items may be sent to other members. */
  readonly distributed: boolean;
}

/** Returns the names of all vertices that receive items from this one, directly or through other vertices. */
export function downstreamVertices(graph: JobGraph, vertex: string): ReadonlySet<string> {
  const found = new Set([vertex]);
  // Iterating over a set also visits the elements that are added in the meantime.
  for (const name of found) {
    for (const edge of graph.edges) if (edge.from === name) found.add(edge.to);
  }
  found.delete(vertex);
  return found;
}

/**
 * Whether the job may hold state in its processors. Every stateful stage of a pipeline or an SQL statement receives its
 * items by key or by broadcast, whatever the stage is called. A sink that does so keeps its data outside the job.
 */
export function mayHoldState({ edges }: JobGraph): boolean {
  const senders = new Set(edges.map(({ from }) => from));
  return edges.some(({ to, routing }) => senders.has(to) && (routing === "partitioned" || routing === "broadcast"));
}

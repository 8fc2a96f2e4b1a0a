import { Graph, layout } from "@dagrejs/dagre";
import type { EdgeView } from "../../../job-api-types.ts";

export const vertexSize = { width: 184, height: 122 } as const;

interface Point {
  readonly x: number;
  readonly y: number;
}

export interface GraphLayout {
  readonly width: number;
  readonly height: number;
  /** The top left corner of each vertex, in the order of the names. */
  readonly corners: readonly Point[];
  /** The SVG path of each edge, in the order of the edges. */
  readonly paths: readonly string[];
}

type Direction = "LR" | "TB";

/** Text in a graph that is scaled down further is hard to read, so the graph scrolls instead. */
export const minScale = 0.72;

/** Lays the graph out from left to right, or from top to bottom if that suits a narrow screen better. */
export function layOutGraph(names: readonly string[], edges: readonly EdgeView[], width: number): GraphLayout {
  const across = layOutTowards("LR", names, edges);
  return across.width * minScale <= width || width >= 700 ? across : layOutTowards("TB", names, edges);
}

function layOutTowards(direction: Direction, names: readonly string[], edges: readonly EdgeView[]): GraphLayout {
  const graph = new Graph();
  graph.setGraph({ rankdir: direction, nodesep: 32, ranksep: 44, marginx: 20, marginy: 28 });
  // Dagre stores vertices in plain objects, where a name such as `constructor` would clash, so it gets indexes.
  const idOf = (name: string) => String(names.indexOf(name));
  for (const name of names) graph.setNode(idOf(name), { ...vertexSize });
  for (const { from, to } of edges) graph.setEdge(idOf(from), idOf(to), {});
  layout(graph);
  const centerOf = (name: string): Point => graph.node(idOf(name));
  const reach = direction === "LR" ? { x: vertexSize.width / 2, y: 0 } : { x: 0, y: vertexSize.height / 2 };
  const paths = edges.map(({ from, to }) => {
    const bends: Point[] = graph.edge(idOf(from), idOf(to)).points.slice(2, -2);
    // An edge that skips a rank runs straight past the vertices of that rank.
    const passes = bends
      .filter((_, index) => index % 2 === 0)
      .flatMap((bend) => [move(bend, reach, -1), move(bend, reach, 1)]);
    return curveThrough([move(centerOf(from), reach, 1), ...passes, move(centerOf(to), reach, -1)], direction);
  });
  const half = { x: vertexSize.width / 2, y: vertexSize.height / 2 };
  const { width = 0, height = 0 } = graph.graph();
  return { width, height, corners: names.map((name) => move(centerOf(name), half, -1)), paths };
}

function move({ x, y }: Point, by: Point, sign: 1 | -1): Point {
  return { x: x + sign * by.x, y: y + sign * by.y };
}

/** Joins the points with curves that leave and arrive in the direction of the flow. */
function curveThrough(points: readonly Point[], direction: Direction): string {
  const segments = points.map(({ x, y }, index) => {
    const from = points[index - 1];
    if (!from) return `M${x},${y}`;
    const middleX = (from.x + x) / 2;
    const middleY = (from.y + y) / 2;
    return direction === "LR"
      ? `C${middleX},${from.y} ${middleX},${y} ${x},${y}`
      : `C${from.x},${middleY} ${x},${middleY} ${x},${y}`;
  });
  return segments.join(" ");
}

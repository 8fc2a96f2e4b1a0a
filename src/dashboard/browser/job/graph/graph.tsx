import { useMemo } from "preact/hooks";
import type { LiveView } from "../../../job-api-types.ts";
import { queuePressure } from "../../model/load.ts";
import { useWidth } from "../../state/use-width.ts";
import { type GraphLayout, layOutGraph, minScale } from "./layout.ts";
import { Vertex } from "./vertex.tsx";

interface GraphProps {
  readonly live: LiveView;
  readonly selected: string;
  onToggle(stage: string): void;
}

export function Graph({ live, selected, onToggle }: GraphProps) {
  const { ref, width } = useWidth();
  const names = live.vertices.map(({ name }) => name);
  // Every message has new arrays, but the shape changes only with a new revision.
  const shape = JSON.stringify([names, live.edges]);
  const layout = useMemo(() => layOutGraph(names, live.edges, width), [shape, width]);
  const scale = Math.max(minScale, Math.min(1, width / layout.width));
  return (
    <>
      <div ref={ref} class="graph">
        {width > 0 && names.length > 0 && (
          <svg
            width={Math.floor(layout.width * scale)}
            height={Math.floor(layout.height * scale)}
            viewBox={`0 0 ${layout.width} ${layout.height}`}
            aria-label="The job's stages and the flow between them"
          >
            <Edges live={live} layout={layout} />
            {live.vertices.map((vertex, index) => (
              <g key={vertex.name} transform={`translate(${layout.corners[index]?.x} ${layout.corners[index]?.y})`}>
                <Vertex vertex={vertex} live={live} selected={selected} onToggle={onToggle} />
              </g>
            ))}
          </svg>
        )}
      </div>
      <Legend />
    </>
  );
}

function Edges({ live: { vertices, edges }, layout }: { readonly live: LiveView; readonly layout: GraphLayout }) {
  return (
    <g>
      {["arrow", "arrow-full"].map((id) => (
        <marker
          key={id}
          id={id}
          markerUnits="userSpaceOnUse"
          markerWidth="9"
          markerHeight="10"
          refX="8"
          refY="5"
          orient="auto"
        >
          <path d="M0 0.5 9 5 0 9.5Z" />
        </marker>
      ))}
      {edges.map(({ from, to, distributed, partitioned }, index) => {
        const pressure = queuePressure(vertices.find(({ name }) => name === to)?.queueFill);
        const kind = distributed ? "distributed" : "local";
        return (
          <path
            key={index}
            class={`edge edge-${kind} pressure-${pressure}`}
            d={layout.paths[index]}
            marker-end={pressure === "high" ? "url(#arrow-full)" : "url(#arrow)"}
          >
            <title>{`${from} to ${to}: ${kind}${partitioned ? ", partitioned" : ""}`}</title>
          </path>
        );
      })}
    </g>
  );
}

const edgeKinds = [
  ["edge-local", "Within a member"],
  ["edge-distributed", "Across members"],
  ["pressure-high", "Into a full queue"],
] as const;

function Legend() {
  return (
    <footer class="legend">
      {edgeKinds.map(([kind, label]) => (
        <span key={kind}>
          <svg width="22" height="8" aria-hidden="true">
            <path class={`edge ${kind}`} d="M0 4H22" />
          </svg>
          {label}
        </span>
      ))}
      <span class="legend-hint">Select a stage to see its charts.</span>
    </footer>
  );
}

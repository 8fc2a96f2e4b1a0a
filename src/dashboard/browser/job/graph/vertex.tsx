import type { LiveView, VertexView } from "../../../job-api-types.ts";
import { formatMillis, formatPercent, formatRate } from "../../model/format.ts";
import { queuePressure } from "../../model/load.ts";
import { vertexSize } from "./layout.ts";

const { width, height } = vertexSize;
const padding = 12;
const inner = width - 2 * padding;
const maxNameLength = 17;

interface VertexProps {
  readonly vertex: VertexView;
  readonly live: LiveView;
  readonly selected: string;
  onToggle(stage: string): void;
}

export function Vertex({ vertex, live, selected, onToggle }: VertexProps) {
  const { name } = vertex;
  const isSlow = name === live.slowVertex;
  const toggleByKey = (event: KeyboardEvent) => {
    if (event.key !== "Enter" && event.key !== " ") return;
    event.preventDefault();
    onToggle(name);
  };
  return (
    // biome-ignore lint/a11y/useSemanticElements: SVG has no button element.
    <g
      class={isSlow ? "vertex vertex-slow" : "vertex"}
      role="button"
      tabindex={0}
      aria-label={`${isSlow ? "Slow stage" : "Stage"} ${name}`}
      aria-pressed={name === selected}
      onClick={() => onToggle(name)}
      onKeyDown={toggleByKey}
    >
      <title>{name}</title>
      <rect class="vertex-ring" x={-4} y={-4} width={width + 8} height={height + 8} rx={11} />
      <rect class="vertex-box" width={width} height={height} rx={8} />
      <Heading vertex={vertex} />
      <Measurements vertex={vertex} />
      {isSlow && <SlowFlag />}
    </g>
  );
}

/** Drops the middle of a long name, because generated names often differ only at the end. */
function shorten(name: string): string {
  const characters = [...name];
  if (characters.length <= maxNameLength) return name;
  return `${characters.slice(0, maxNameLength - 9).join("")}…${characters.slice(-8).join("")}`;
}

function Heading({ vertex: { name, parallelism } }: { readonly vertex: VertexView }) {
  return (
    <>
      {/* Unlike SVG text, this ends a name whose letters are unusually wide with an ellipsis. */}
      <foreignObject x={padding} y={8} width={inner - 20} height={20}>
        <div class="vertex-name">{shorten(name)}</div>
      </foreignObject>
      <text class="vertex-label" x={width - padding} y={22} text-anchor="end">
        {parallelism !== undefined && `×${parallelism}`}
      </text>
      <path class="vertex-rule" d={`M0 33H${width}`} />
    </>
  );
}

function Measurements({ vertex }: { readonly vertex: VertexView }) {
  const { inPerSecond, outPerSecond, queueFill, watermarkLagMillis } = vertex;
  const rows = [
    ["In", formatRate(inPerSecond)],
    ["Out", formatRate(outPerSecond)],
    ["Lag", formatMillis(watermarkLagMillis)],
    ["Queue", formatPercent(queueFill)],
  ];
  const bar = { x: 56, y: 103, width: inner - 84, height: 6, rx: 3 };
  return (
    <g class={`pressure-${queuePressure(queueFill)}`}>
      {rows.map(([label, value], index) => (
        <text key={label} y={53 + 19 * index}>
          <tspan class="vertex-label" x={padding}>
            {label}
          </tspan>
          <tspan class="vertex-value" x={width - padding} text-anchor="end">
            {value}
          </tspan>
        </text>
      ))}
      {queueFill !== undefined && <rect class="queue-track" {...bar} />}
      {queueFill !== undefined && <rect class="queue-fill" {...bar} width={bar.width * Math.min(1, queueFill)} />}
    </g>
  );
}

function SlowFlag() {
  return (
    <g class="slow-flag" transform="translate(6 -13)">
      <rect width={76} height={19} rx={5} />
      <text x={38} y={13.5} text-anchor="middle">
        Slow stage
      </text>
    </g>
  );
}

import type { LiveView, VertexView } from "../../job-api-types.ts";
import { Panel } from "../components/panel.tsx";
import { Status } from "../components/status.tsx";
import { formatAmount, formatMillis, formatPercent, formatRate, noValue } from "../model/format.ts";

const columns: readonly (readonly [title: string, classes: string, cell: (vertex: VertexView) => string])[] = [
  ["Processors", "wide-only", ({ parallelism }) => String(parallelism ?? noValue)],
  ["Total in", "widest-only", ({ totalIn }) => formatAmount(totalIn)],
  ["Total out", "widest-only", ({ totalOut }) => formatAmount(totalOut)],
  ["In", "wide-only", ({ inPerSecond }) => formatRate(inPerSecond)],
  ["Out", "", ({ outPerSecond }) => formatRate(outPerSecond)],
  ["Queue", "", ({ queueFill }) => formatPercent(queueFill)],
  [
    "Lag",
    "",
    ({ watermarkLagMillis, kafkaLagRecords }) =>
      kafkaLagRecords === undefined ? formatMillis(watermarkLagMillis) : `${formatAmount(kafkaLagRecords)} records`,
  ],
];

/** The graph as a table, with the full names and the totals. */
export function StagesPanel({ live: { vertices, slowVertex } }: { readonly live: LiveView }) {
  return (
    <Panel title="Stages" count={vertices.length}>
      <table class="stage-table">
        <thead>
          <tr>
            <th>Name</th>
            {columns.map(([title, classes]) => (
              <th key={title} class={`column-number ${classes}`}>
                {title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {vertices.map((vertex) => (
            <tr key={vertex.name}>
              <th scope="row">
                {vertex.name} {vertex.name === slowVertex && <Status severity="warning">Slow stage</Status>}
              </th>
              {columns.map(([title, classes, cell]) => (
                <td key={title} class={`column-number ${classes}`}>
                  {cell(vertex)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </Panel>
  );
}

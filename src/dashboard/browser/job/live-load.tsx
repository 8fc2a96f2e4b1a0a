import type { Part } from "../../api-types.ts";
import type { LiveView } from "../../job-api-types.ts";
import { Notice } from "../components/notice.tsx";
import { Panel } from "../components/panel.tsx";
import { PartContent } from "../components/part.tsx";
import { formatAmount, formatPercent, formatRate } from "../model/format.ts";
import { loadHistory, withoutMissingEnds } from "../model/load.ts";
import { dataOf } from "../model/page-state.ts";
import { useQueryParameter } from "../state/use-query-parameter.ts";
import { LoadCharts } from "./charts/load-charts.tsx";
import { Graph } from "./graph/graph.tsx";
import { StagesPanel } from "./stages.tsx";

interface LiveLoadProps {
  readonly part: Part<LiveView> | undefined;
  /** The names that are known without access to the engine. */
  readonly stages: readonly string[];
}

/** Everything that is read from the engine. Selecting a stage narrows the charts to it. */
export function LiveLoad({ part, stages }: LiveLoadProps) {
  const [stage, setStage] = useQueryParameter("stage");
  const reported = dataOf(part);
  const live = reported && withoutMissingEnds(reported);
  const selected = live?.vertices.some(({ name }) => name === stage) ? stage : "";
  const toggle = (name: string) => setStage(name === selected ? "" : name);
  return (
    <>
      <Panel title="Graph" aside={live && `Read from ${live.member} every 5 s`}>
        <PartContent part={part} what="the graph from a member">
          {() =>
            live && (
              <>
                <Diagnosis live={live} />
                <LateEvents live={live} />
                <Graph live={live} selected={selected} onToggle={toggle} />
              </>
            )
          }
        </PartContent>
        {!live && part && part.state !== "loading" && <StageNames stages={stages} />}
      </Panel>
      {live && <LoadCharts history={loadHistory(live, selected)} live={live} selected={selected} onSelect={setStage} />}
      {live && <StagesPanel live={live} />}
    </>
  );
}

function Diagnosis({ live: { vertices, slowVertex, note } }: { readonly live: LiveView }) {
  if (note !== undefined) return <Notice tone="neutral" title={note} />;
  const slow = vertices.find(({ name }) => name === slowVertex);
  if (!slow) return null;
  return (
    <Notice tone="warning" title={`The stage “${slow.name}” is holding the job back`}>
      <p>
        Its input queue is {formatPercent(slow.queueFill)} full while it processes {formatRate(slow.inPerSecond)}. Make
        the stage faster, raise its parallelism or add members.
      </p>
    </Notice>
  );
}

function LateEvents({ live: { vertices } }: { readonly live: LiveView }) {
  const counts = vertices.flatMap(({ name, lateEvents }) =>
    lateEvents ? `${formatAmount(lateEvents)} in “${name}”` : [],
  );
  if (counts.length === 0) return null;
  return (
    <Notice tone="warning" title="The job has dropped late events since it last started">
      <p>Its results lack {counts.join(", ")}.</p>
    </Notice>
  );
}

function StageNames({ stages }: { readonly stages: readonly string[] }) {
  if (stages.length === 0) return null;
  return (
    <div class="panel-body">
      <p class="muted small">The stages of this revision</p>
      <ul class="stage-names" aria-label="Stages">
        {stages.map((name) => (
          <li key={name}>{name}</li>
        ))}
      </ul>
    </div>
  );
}

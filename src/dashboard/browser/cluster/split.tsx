import { formatCount } from "../../../lib/format-numbers.ts";
import type { ClusterView, SplitSide } from "../../api-types.ts";
import { Panel } from "../components/panel.tsx";
import { Status } from "../components/status.tsx";
import { MasterTag } from "./members.tsx";

/** Shows each group of members that reports its own member list. */
export function SplitPanel({ cluster }: { readonly cluster: ClusterView }) {
  return (
    <Panel title="Sides of the split" aside="A protected job runs only on a side with a quorum">
      <div class="panel-body sides">
        {cluster.sides.map((side, index) => (
          <Side key={side.pods.join()} title={`Side ${index + 1}`} side={side} cluster={cluster} />
        ))}
      </div>
    </Panel>
  );
}

interface SideProps {
  readonly title: string;
  readonly side: SplitSide;
  readonly cluster: ClusterView;
}

function Side({ title, side: { pods, sees, hasQuorum }, cluster: { members, quorum } }: SideProps) {
  const severity = hasQuorum ? "healthy" : "problem";
  return (
    <section class={`side tone-${severity}`} aria-label={title}>
      <header>
        <h3>{title}</h3>
        <Status severity={severity}>{hasQuorum ? "Has a quorum" : "No quorum"}</Status>
      </header>
      <ul>
        {pods.map((pod) => (
          <li key={pod}>
            {pod}
            {members.some((member) => member.pod === pod && member.master) && <MasterTag />}
          </li>
        ))}
      </ul>
      <p class="secondary small">
        Sees {formatCount(sees.length, "member")}: {sees.join(", ")}.{quorum && ` A quorum needs ${quorum.needed}.`}
      </p>
    </section>
  );
}

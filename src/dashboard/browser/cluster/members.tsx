import { formatCount } from "../../../lib/format-numbers.ts";
import type { MemberView, Part, Severity } from "../../api-types.ts";
import { Icon } from "../components/icon.tsx";
import { Panel } from "../components/panel.tsx";
import { PartProblem } from "../components/part.tsx";
import { Status } from "../components/status.tsx";
import { Age } from "../components/time.tsx";

interface MembersProps {
  readonly members: readonly MemberView[];
  readonly pods: Part<null> | undefined;
}

/** The members, grouped by zone and within a zone by node. */
export function MembersPanel({ members, pods }: MembersProps) {
  return (
    <Panel title="Members" count={members.length} aside="By zone and node">
      <PartProblem part={pods} />
      {members.length === 0 ? (
        <p class="empty">No member is running. The status above says whether the cluster is stopped or starting.</p>
      ) : (
        <div class="panel-body zones">
          {sortedGroups(members, ({ zone }) => zone).map(([zone, inZone]) => (
            <Zone key={zone} name={zone} members={inZone} />
          ))}
        </div>
      )}
    </Panel>
  );
}

function sortedGroups(members: readonly MemberView[], keyOf: (member: MemberView) => string | undefined) {
  return [...Map.groupBy(members, (member) => keyOf(member) ?? "")].sort(([a], [b]) => a.localeCompare(b));
}

function Zone({ name, members }: { readonly name: string; readonly members: readonly MemberView[] }) {
  return (
    <div class="zone">
      <h3>{name === "" ? "Unknown zone" : `Zone ${name}`}</h3>
      {sortedGroups(members, ({ node }) => node).map(([node, onNode]) => (
        <div key={node} class="node">
          <h4>
            <Icon name="node" />
            {node === "" ? "Unknown node" : node}
          </h4>
          <ul>
            {onNode.map((member) => (
              <Member key={member.pod} member={member} />
            ))}
          </ul>
        </div>
      ))}
    </div>
  );
}

function Member({ member }: { readonly member: MemberView }) {
  const { pod, state, master, address, heap, ready, safe, restarts = 0, startedAt } = member;
  return (
    <li class="member">
      <p class="member-title">
        <strong>{pod}</strong>
        <Status severity={memberSeverity(member)}>{state}</Status>
      </p>
      <p class="member-details">
        {master && <MasterTag />}
        {address && <span>{address}</span>}
        {heap && <span>heap {heap}</span>}
        {startedAt && (
          <span>
            up <Age at={startedAt} />
          </span>
        )}
        {restarts > 0 && <span>{formatCount(restarts, "restart")}</span>}
        {ready === false && <span>not ready</span>}
        {safe === false && <span>partition backups incomplete</span>}
      </p>
    </li>
  );
}

export function MasterTag() {
  return (
    <span class="tag">
      <Icon name="master" />
      Master
    </span>
  );
}

function memberSeverity({ state, ready }: MemberView): Severity {
  if (state === "Joining" || state === "Leaving") return "progressing";
  return state === "Joined" && ready !== false ? "healthy" : "warning";
}

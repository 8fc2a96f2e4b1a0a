import type { ConditionView } from "../../api-types.ts";
import { Panel } from "./panel.tsx";
import { Status } from "./status.tsx";
import { Ago } from "./time.tsx";

export function ConditionsPanel({ conditions }: { readonly conditions: readonly ConditionView[] }) {
  if (conditions.length === 0) return null;
  return (
    <Panel title="Conditions">
      {conditions.map(({ type, status, reason, message, since, needsAttention }) => (
        <details key={type} class="condition">
          <summary>
            <span>{type}</span>
            <span class="muted small">{reason}</span>
            <span class="condition-status">
              {needsAttention ? <Status severity="warning">{status}</Status> : status}
            </span>
          </summary>
          <p class="secondary">{message}</p>
          <p class="muted small">
            Changed <Ago at={since} />
          </p>
        </details>
      ))}
    </Panel>
  );
}

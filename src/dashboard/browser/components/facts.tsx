import type { ComponentChildren } from "preact";
import type { Severity } from "../../api-types.ts";
import { Icon } from "./icon.tsx";

interface FactProps {
  readonly label: string;
  readonly children: ComponentChildren;
}

/** An entry of a description list. It is left out if it has no value. */
export function Fact({ label, children }: FactProps) {
  if (children === undefined) return null;
  return (
    <div>
      <dt>{label}</dt>
      <dd>{children}</dd>
    </div>
  );
}

interface StatProps extends FactProps {
  readonly note?: ComponentChildren;
  /** Set if the value deserves attention. */
  readonly alert?: Severity | undefined;
}

/** A large value in the list at the top of a page. */
export function Stat({ label, note, alert, children }: StatProps) {
  return (
    <div class={alert ? `stat tone-${alert}` : "stat"}>
      <dt>{label}</dt>
      <dd class="stat-value">
        {children}
        {alert && <Icon name={alert} />}
      </dd>
      <dd class="stat-note">{note}</dd>
    </div>
  );
}

import type { Severity } from "../../api-types.ts";
import { Icon } from "./icon.tsx";

export const severityLabels: Readonly<Record<Severity, string>> = {
  problem: "Problem",
  warning: "Warning",
  progressing: "In progress",
  healthy: "Healthy",
  idle: "Idle",
};

/** Matches between the words of a name such as `PolicyNotEnforced` or `NOT_RUNNING`. */
const wordBoundary = /(?<=[a-z_])(?=[A-Z])/;

/** A status with the icon and color of its severity. If it does not fit, it breaks only between its words. */
export function Status({ severity, children }: { readonly severity: Severity; readonly children: string }) {
  return (
    <span class={`status tone-${severity}`}>
      <Icon name={severity} />
      <span class="visually-hidden">{severityLabels[severity]}: </span>
      <span>
        {children.split(wordBoundary).flatMap((word, index) => (index > 0 ? [<wbr key={index} />, word] : word))}
      </span>
    </span>
  );
}

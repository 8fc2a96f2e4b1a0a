import type { ComponentChildren } from "preact";
import type { Severity } from "../../api-types.ts";
import { Icon } from "./icon.tsx";

export const severityLabels: Readonly<Record<Severity, string>> = {
  problem: "Problem",
  warning: "Warning",
  progressing: "In progress",
  healthy: "Healthy",
  idle: "Idle",
};

/** A status word with the icon and color of its severity. */
export function Status({ severity, children }: { readonly severity: Severity; readonly children: ComponentChildren }) {
  return (
    <span class={`status tone-${severity}`}>
      <Icon name={severity} />
      <span class="visually-hidden">{severityLabels[severity]}: </span>
      {children}
    </span>
  );
}

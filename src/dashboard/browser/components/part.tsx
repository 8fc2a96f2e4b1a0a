import type { ComponentChildren } from "preact";
import type { Part, Problem } from "../../api-types.ts";
import { dataOf } from "../model/page-state.ts";
import { Command } from "./command.tsx";
import type { IconName } from "./icon.tsx";
import { Notice } from "./notice.tsx";

interface PartProps<Data> {
  readonly part: Part<Data> | undefined;
  /** What is being loaded, such as `the events`. */
  readonly what: string;
  readonly children: (data: Data) => ComponentChildren;
}

/** Shows a part's data, and explains why if it is missing or out of date. */
export function PartContent<Data>({ part, what, children }: PartProps<Data>) {
  if (part === undefined || part.state === "loading") return <Loading what={what} />;
  const data = dataOf(part);
  return (
    <>
      <PartProblem part={part} />
      {data !== undefined && children(data)}
    </>
  );
}

export function Loading({ what }: { readonly what: string }) {
  return (
    <p class="empty loading" role="status">
      Loading {what}…
      <span class="loading-hint">If this takes long, check the terminal that runs the dashboard for errors.</span>
    </p>
  );
}

export function PartProblem({ part }: { readonly part: Part<unknown> | undefined }) {
  switch (part?.state) {
    case "forbidden":
      return <ProblemNotice problem={part} tone="neutral" icon="lock" />;
    case "unavailable":
      return <ProblemNotice problem={part} tone="neutral" icon="neutral" />;
    case "disconnected":
      return <ProblemNotice problem={part} tone="warning" icon="warning" />;
    default:
      return null;
  }
}

interface ProblemProps {
  readonly problem: Problem;
  readonly tone: "neutral" | "warning";
  readonly icon: IconName;
}

export function ProblemNotice({ problem: { message, remedy, command }, tone, icon }: ProblemProps) {
  return (
    <Notice tone={tone} icon={icon} title={message}>
      <p>{remedy}</p>
      {command && <Command text={command} />}
    </Notice>
  );
}

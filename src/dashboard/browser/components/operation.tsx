import type { OperationStep, OperationView, Progress } from "../../api-types.ts";
import { formatInteger, formatMillis } from "../model/format.ts";
import { Icon } from "./icon.tsx";
import { Panel } from "./panel.tsx";
import { Age, Ago } from "./time.tsx";

const appearances = {
  done: { icon: "healthy", label: "Done" },
  current: { icon: "progressing", label: "In progress" },
  stalled: { icon: "problem", label: "Stalled" },
  pending: { icon: "pending", label: "Pending" },
} as const;

const isCurrent = ({ state }: Pick<OperationStep, "state">) => state === "current" || state === "stalled";

/** An operation of a cluster or a rollout of a job, as a row of steps. */
export function Operation({ operation: { title, startedAt, steps } }: { readonly operation: OperationView }) {
  const current = steps.find(isCurrent);
  return (
    <Panel
      title={title}
      aside={
        <span>
          Started <Ago at={startedAt} />
        </span>
      }
    >
      <div class="panel-body stack">
        <ol class="steps">
          {steps.map((step) => (
            <Step key={step.title} step={step} />
          ))}
        </ol>
        {current?.progress && <ProgressBar progress={current.progress} />}
        {current?.detail && <p class="muted">Waiting for: {current.detail}</p>}
      </div>
    </Panel>
  );
}

function Step({ step: { title, state, since } }: { readonly step: OperationStep }) {
  const { icon, label } = appearances[state];
  return (
    <li class={`step step-${state}`} aria-current={isCurrent({ state }) ? "step" : undefined}>
      <Icon name={icon} />
      <div>
        <p class="step-title">{title}</p>
        <p class="muted small">
          {label}
          {state === "current" && since && (
            <>
              {" "}
              for <Age at={since} />
            </>
          )}
        </p>
      </div>
    </li>
  );
}

function ProgressBar({ progress: { done, total, unit, secondsLeft } }: { readonly progress: Progress }) {
  return (
    <label class="progress">
      <progress value={done} max={total} />
      <span>
        {formatInteger(done)} of {formatInteger(total)} {unit}
        {secondsLeft !== undefined && `, about ${formatMillis(secondsLeft * 1_000)} left`}
      </span>
    </label>
  );
}

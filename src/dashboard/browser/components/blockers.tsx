import type { Blocker, Severity } from "../../api-types.ts";
import { Command } from "./command.tsx";
import { Fact } from "./facts.tsx";
import { Notice } from "./notice.tsx";
import { Age } from "./time.tsx";

interface BlockersProps {
  readonly blockers: readonly Blocker[];
  /** The severity of the blocked object. Most operations wait for checks that pass on their own. */
  readonly severity: Severity;
}

export function Blockers({ blockers, severity }: BlockersProps) {
  if (blockers.length === 0) return null;
  const tone = severity === "problem" || severity === "progressing" ? severity : "warning";
  return (
    <section class="stack" aria-label="Blockers">
      {blockers.map(({ check, observed, needed, remedy, commands, since }, index) => (
        <Notice
          key={`${check} ${index}`}
          tone={tone}
          title={check}
          aside={
            since && (
              <>
                for <Age at={since} />
              </>
            )
          }
        >
          <dl class="facts">
            <Fact label="Observed">{observed}</Fact>
            <Fact label="Needed">{needed}</Fact>
            <Fact label="What to do">{remedy}</Fact>
          </dl>
          {commands.map((command) => (
            <Command key={command} text={command} />
          ))}
        </Notice>
      ))}
    </section>
  );
}

import type { ComponentChildren } from "preact";
import { useId } from "preact/hooks";

interface PanelProps {
  readonly title: string;
  readonly count?: string | number | undefined;
  readonly aside?: ComponentChildren;
  readonly children: ComponentChildren;
}

/** A titled section. Screen readers and tests find it as a region with this title. */
export function Panel({ title, count, aside, children }: PanelProps) {
  const id = useId();
  return (
    <section class="panel" aria-labelledby={id}>
      <header>
        <h2 id={id}>{title}</h2>
        {count !== undefined && <span class="count">{count}</span>}
        {aside && <div class="panel-aside">{aside}</div>}
      </header>
      {children}
    </section>
  );
}

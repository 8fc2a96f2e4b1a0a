import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { LogLine, Part } from "../../api-types.ts";
import { Panel } from "../components/panel.tsx";
import { PartContent } from "../components/part.tsx";
import { formatClock } from "../model/format.ts";

export function LogsPanel({ part }: { readonly part: Part<readonly LogLine[]> | undefined }) {
  const [filter, setFilter] = useState("");
  const input = (
    <input
      type="search"
      aria-label="Filter the logs"
      placeholder="Filter"
      value={filter}
      onInput={({ currentTarget }) => setFilter(currentTarget.value)}
    />
  );
  return (
    <Panel title="Logs" aside={input}>
      <PartContent part={part} what="the logs">
        {(lines) => <Lines lines={lines} filter={filter.toLowerCase()} />}
      </PartContent>
    </Panel>
  );
}

/** Follows new lines while the user is at the end, and stays in place once the user has scrolled up. */
function Lines({ lines, filter }: { readonly lines: readonly LogLine[]; readonly filter: string }) {
  const box = useRef<HTMLDivElement>(null);
  const { scrollTop = 0, clientHeight = 0, scrollHeight = 0 } = box.current ?? {};
  const wasAtEnd = scrollHeight - scrollTop - clientHeight < 4;
  useLayoutEffect(() => {
    if (wasAtEnd) box.current?.scrollTo({ top: box.current.scrollHeight });
  });
  if (lines.length === 0) return <p class="empty">No pod has logged a line about this job. New lines appear here.</p>;
  const shown = withKeys(lines).filter(({ pod, text }) => `${pod} ${text}`.toLowerCase().includes(filter));
  if (shown.length === 0) return <p class="empty">No line matches. Change or clear the filter.</p>;
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard can scroll the box only if it takes the focus.
    <div ref={box} class="logs" role="log" aria-live="off" aria-label="Log lines" tabIndex={0}>
      {shown.map(({ key, at, pod, text }) => (
        <p key={key}>
          <time dateTime={at} title={at}>
            {formatClock(at)}
          </time>
          <span class="log-pod">{pod}</span>
          <span>{text}</span>
        </p>
      ))}
    </div>
  );
}

/** A line keeps its key when older lines are dropped, which lets the browser keep it in view. */
function withKeys(lines: readonly LogLine[]) {
  const counts = new Map<string, number>();
  return lines.map((line) => {
    const id = `${line.at} ${line.pod}`;
    const count = (counts.get(id) ?? 0) + 1;
    counts.set(id, count);
    return { ...line, key: `${id} ${count}` };
  });
}

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Part } from "../../api-types.ts";
import type { LogLine } from "../../job-api-types.ts";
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

/** Each line already begins with its time, in the user's time zone. */
const engineTimestamp = /^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d,\d{3} /;

function Lines({ lines, filter }: { readonly lines: readonly LogLine[]; readonly filter: string }) {
  const { box, onScroll } = useFollowedEnd();
  if (lines.length === 0) return <p class="empty">No pod has logged a line about this job. New lines appear here.</p>;
  const shown = withKeys(lines).filter(({ pod, text }) => `${pod} ${text}`.toLowerCase().includes(filter));
  if (shown.length === 0) return <p class="empty">No line matches. Change or clear the filter.</p>;
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard can scroll the box only if it takes the focus.
    <div ref={box} class="logs" role="log" aria-live="off" aria-label="Log lines" tabIndex={0} onScroll={onScroll}>
      {shown.map(({ key, at, pod, text }) => (
        <p key={key}>
          <time dateTime={at} title={at}>
            {formatClock(at)}
          </time>
          <span class="log-pod">{pod}</span>
          <span class="log-text">{text.replace(engineTimestamp, "")}</span>
        </p>
      ))}
    </div>
  );
}

/** Keeps a box scrolled to its end, unless the user has scrolled up. */
function useFollowedEnd() {
  const box = useRef<HTMLDivElement>(null);
  const last = useRef({ isAtEnd: true, width: 0 });
  useLayoutEffect(() => {
    if (last.current.isAtEnd) box.current?.scrollTo({ top: box.current.scrollHeight });
    last.current.width = box.current?.clientWidth ?? 0;
  });
  const onScroll = () => {
    const { scrollTop = 0, scrollHeight = 0, clientHeight = 0, clientWidth: width = 0 } = box.current ?? {};
    // A new width wraps the lines differently, which also scrolls the box.
    const isAtEnd = width === last.current.width ? scrollHeight - scrollTop - clientHeight < 4 : last.current.isAtEnd;
    last.current = { isAtEnd, width };
  };
  return { box, onScroll };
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

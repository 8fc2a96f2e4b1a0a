import type { EventView, Part } from "../../api-types.ts";
import { Icon } from "./icon.tsx";
import { Panel } from "./panel.tsx";
import { PartContent } from "./part.tsx";
import { useShowMore } from "./show-more.tsx";
import { Ago } from "./time.tsx";

export function EventsPanel({ part }: { readonly part: Part<readonly EventView[]> | undefined }) {
  return (
    <Panel title="Events" aside="Newest first">
      <PartContent part={part} what="the events">
        {(events) => <Timeline events={events} />}
      </PartContent>
    </Panel>
  );
}

function Timeline({ events }: { readonly events: readonly EventView[] }) {
  const { limit, button } = useShowMore(events.length, 8);
  if (events.length === 0) {
    return <p class="empty">There are no recent events. Kubernetes keeps them for about an hour.</p>;
  }
  return (
    <>
      <ol class="timeline">
        {events.slice(0, limit).map(({ id, at, type, reason, message, count, object }) => (
          <li key={id} class={type === "Warning" ? "tone-warning" : undefined}>
            <span class="muted small">
              <Ago at={at} />
            </span>
            <span class="timeline-mark">{type === "Warning" && <Icon name="warning" />}</span>
            <div>
              <p class="timeline-title">
                {type === "Warning" && <span class="visually-hidden">Warning: </span>}
                <strong>{reason}</strong>
                <span class="muted small">{object}</span>
                {count > 1 && <span class="count">{count} times</span>}
              </p>
              <p class="secondary">{message}</p>
            </div>
          </li>
        ))}
      </ol>
      {button}
    </>
  );
}

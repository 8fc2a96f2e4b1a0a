import type { ComponentChildren } from "preact";
import type { Severity } from "../../api-types.ts";
import { Icon, type IconName } from "./icon.tsx";

interface NoticeProps {
  readonly tone: Severity | "neutral";
  /** Defaults to the icon of the tone. */
  readonly icon?: IconName;
  readonly title: ComponentChildren;
  readonly aside?: ComponentChildren;
  readonly children?: ComponentChildren;
}

/** A highlighted box that says what is the matter and what to do. */
export function Notice({ tone, icon = tone, title, aside, children }: NoticeProps) {
  return (
    <div class={`notice tone-${tone}`}>
      <Icon name={icon} />
      <div class="notice-body">
        <p class="notice-title">
          <strong>{title}</strong>
          {aside && <span class="muted">{aside}</span>}
        </p>
        {children}
      </div>
    </div>
  );
}

import { useRef, useState } from "preact/hooks";
import type { SuggestedCommand } from "../../api-types.ts";
import { Icon } from "./icon.tsx";
import { Panel } from "./panel.tsx";

/** A shell command with a button that copies it. */
export function Command({ text }: { readonly text: string }) {
  const code = useRef<HTMLElement>(null);
  const [label, setLabel] = useState<"Copy" | "Copied" | "Selected">("Copy");
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(text);
      setLabel("Copied");
    } catch {
      // The browser denies access to the clipboard, so the user has to copy the selection.
      if (code.current) getSelection()?.selectAllChildren(code.current);
      setLabel("Selected");
    }
    setTimeout(() => setLabel("Copy"), 2_000);
  };
  return (
    <div class="command">
      <code ref={code}>
        {/* Each word is a box, because a line break after the hyphen of a flag is misleading. */}
        {text.split(/(\s+)/).map((word, index) => (index % 2 === 0 ? <span key={index}>{word}</span> : word))}
      </code>
      <button type="button" aria-live="polite" onClick={() => void copy()}>
        <Icon name={label === "Copy" ? "copy" : "check"} />
        {label}
        <span class="visually-hidden"> the command</span>
      </button>
    </div>
  );
}

export function CommandsPanel({ commands }: { readonly commands: readonly SuggestedCommand[] }) {
  if (commands.length === 0) return null;
  return (
    <Panel title="Commands" aside="The dashboard only reads">
      <ul class="panel-body stack">
        {commands.map(({ title, command }) => (
          <li key={title}>
            <p class="command-title">{title}</p>
            <Command text={command} />
          </li>
        ))}
      </ul>
    </Panel>
  );
}

import type { Severity } from "../../api-types.ts";
import type { Connection } from "../state/use-stream.ts";
import { Command } from "./command.tsx";
import { Notice } from "./notice.tsx";

const statuses: Readonly<Record<Connection | "outdated", readonly [Severity, string]>> = {
  connecting: ["idle", "Connecting"],
  open: ["healthy", "Live"],
  outdated: ["warning", "Out of date"],
  lost: ["problem", "Disconnected"],
  "signed-out": ["problem", "Signed out"],
};

export function ConnectionStatus({ connection }: { readonly connection: keyof typeof statuses }) {
  const [severity, label] = statuses[connection];
  return (
    <span class={`connection tone-${severity}`} role="status">
      {label}
    </span>
  );
}

const failures: Partial<Record<Connection, { readonly title: string; readonly advice: string }>> = {
  lost: {
    title: "The dashboard's server does not respond",
    advice:
      "This page is out of date and keeps trying to reconnect. If the command has ended, run it again and open the link that it prints.",
  },
  "signed-out": {
    title: "This browser is not signed in",
    advice: "A sign-in link works only once. Run the command again and open the link that it prints.",
  },
};

export function ConnectionNotice({ connection }: { readonly connection: Connection }) {
  const failure = failures[connection];
  if (!failure) return null;
  return (
    <Notice tone="problem" title={failure.title}>
      <p>{failure.advice}</p>
      <Command text="kubectl jet dashboard" />
    </Notice>
  );
}

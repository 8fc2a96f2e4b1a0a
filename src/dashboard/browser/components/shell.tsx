import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";
import type { Part, SessionMessage } from "../../api-types.ts";
import type { Connection } from "../state/use-stream.ts";
import { ConnectionNotice, ConnectionStatus } from "./connection.tsx";
import { Icon } from "./icon.tsx";

interface ShellProps {
  readonly title: string;
  /** The pages above this one, apart from the overview. */
  readonly parents?: readonly { readonly label: string; readonly href: string }[];
  readonly session: SessionMessage | undefined;
  readonly connection: Connection;
  /** The main part of the page, which is out of date while the API server does not respond. */
  readonly source?: Part<unknown> | undefined;
  readonly children: ComponentChildren;
}

/** The frame of every page. */
export function Shell({ title, parents = [], session, connection, source, children }: ShellProps) {
  useEffect(() => {
    document.title = `${title} · Jet dashboard`;
  }, [title]);
  return (
    <>
      <a class="skip-link" href="#content">
        Skip to content
      </a>
      <header class="top-bar">
        <nav aria-label="Breadcrumb">
          <a class="brand" href="/" aria-label="Jet dashboard overview">
            <Icon name="logo" />
            Jet
          </a>
          {parents.map(({ label, href }) => (
            <a key={href} class="crumb" href={href}>
              {label}
            </a>
          ))}
          <span class="crumb" aria-current="page">
            {title}
          </span>
        </nav>
        {session && <span class="context wide-only">Context: {session.context}</span>}
        <ConnectionStatus
          connection={connection === "open" && source?.state === "disconnected" ? "outdated" : connection}
        />
      </header>
      <main id="content" class="page" tabIndex={-1}>
        <ConnectionNotice connection={connection} />
        {(session !== undefined || connection === "connecting" || connection === "open") && children}
      </main>
    </>
  );
}

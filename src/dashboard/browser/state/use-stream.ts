import { useEffect, useState } from "preact/hooks";
import type { PageKeyStorageName } from "../../api-types.ts";

/** `lost` is retried, while `signed-out` needs a new sign-in link. */
export type Connection = "connecting" | "open" | "lost" | "signed-out";

const keyStorageName: PageKeyStorageName = "jet-dashboard-key";
const retryMillis = 2_000;

/**
 * Follows a stream of the server while the tab is visible. The state survives a lost connection, so the page keeps
 * showing what it last knew. `reduce` must be the same function in every render.
 */
export function useStream<State, Message>(
  path: string,
  reduce: (state: State, message: Message) => State,
  initial: State,
): { readonly state: State; readonly connection: Connection } {
  const [state, setState] = useState(initial);
  const [connection, setConnection] = useState<Connection>("connecting");
  useEffect(() => {
    const onMessage = (data: string) => setState((before) => reduce(before, JSON.parse(data)));
    return whileVisible(() => follow(path, onMessage, setConnection));
  }, [path, reduce]);
  return { state, connection };
}

/** A browser opens only six connections to a server, so hidden tabs must not hold one. */
function whileVisible(start: () => () => void): () => void {
  let stop: (() => void) | undefined;
  const update = () => {
    stop?.();
    stop = document.hidden ? undefined : start();
  };
  update();
  document.addEventListener("visibilitychange", update);
  return () => {
    document.removeEventListener("visibilitychange", update);
    stop?.();
  };
}

/** Reconnects after each failure until the returned function is called or the session has ended. */
function follow(path: string, onMessage: (data: string) => void, report: (connection: Connection) => void): () => void {
  let source: EventSource | undefined;
  let retry: number | undefined;
  let isStopped = false;
  const recover = async () => {
    source?.close();
    const connection = await diagnoseFailure();
    if (isStopped) return;
    report(connection);
    if (connection === "lost") retry = setTimeout(connect, retryMillis);
  };
  const connect = () => {
    source = new EventSource(withKey(path));
    source.onopen = () => report("open");
    source.onmessage = ({ data }) => onMessage(data);
    source.onerror = () => void recover();
  };
  connect();
  return () => {
    isStopped = true;
    clearTimeout(retry);
    source?.close();
  };
}

/** `EventSource` hides the status code, so a second request finds out whether the session has ended. */
async function diagnoseFailure(): Promise<Connection> {
  const response = await fetch(withKey("/api/session"), { signal: AbortSignal.timeout(5_000) }).catch(() => undefined);
  return response?.status === 401 ? "signed-out" : "lost";
}

function withKey(path: string): string {
  return `${path}?key=${encodeURIComponent(localStorage.getItem(keyStorageName) ?? "")}`;
}

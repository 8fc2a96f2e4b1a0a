/** Folds the messages of a stream into the state of its page. */

import type { OverviewMessage, OverviewRow, Part } from "../../api-types.ts";

interface Message {
  readonly type: string;
  readonly part?: Part<unknown>;
}

/** The latest message of each type. */
export type Latest<Each extends Message> = { readonly [Type in Each["type"]]?: Extract<Each, { type: Type }> };

/**
 * Stores the message, unless it would replace content with a loading state. A stream that reconnects may start with
 * such states, and the page would collapse and lose its focus and scroll position.
 */
export function keepLatest<Each extends Message>(state: Latest<Each>, message: Each): Latest<Each> {
  if (message.part?.state === "loading" && message.type in state) return state;
  return { ...state, [message.type]: message };
}

export interface OverviewState extends Latest<Extract<OverviewMessage, { type: "session" | "sources" }>> {
  /** The rows by path. Absent until the first snapshot. */
  readonly rows?: ReadonlyMap<string, OverviewRow>;
}

export function updateOverview(state: OverviewState, message: OverviewMessage): OverviewState {
  switch (message.type) {
    case "session":
    case "sources":
      return { ...state, [message.type]: message };
    case "snapshot":
      return { ...state, rows: new Map(message.rows.map((row) => [row.path, row])) };
    case "delta": {
      const rows = new Map(state.rows);
      for (const path of message.removed) rows.delete(path);
      for (const row of message.changed) rows.set(row.path, row);
      return { ...state, rows };
    }
  }
}

/** Returns what was read, even if it is out of date. */
export function dataOf<Data>(part: Part<Data> | undefined): Data | undefined {
  return part?.state === "ready" || part?.state === "disconnected" ? part.data : undefined;
}

import type { MemberAddress } from "../addresses.ts";
import { connectionsToKeep } from "../open-files.ts";
import { type Conversation, type ConversationRequest, greet, lineTo } from "./connection.ts";
import { NoAnswerError } from "./errors.ts";
import type { Line } from "./line.ts";

/**
 * Longer than the interval between two requests in steady state, and shorter than the minute after which a member drops
 * a silent client.
 */
const idleMillis = 50_000;

/**
 * Keeps connections open between sessions. Opening the connection is most of the cost of a short session, and the
 * member logs each one.
 */
export interface KeptConversations {
  /**
   * Runs `action` on the pooled connection, opening it if necessary. `peer` dates from when the connection was opened,
   * and the byte limit applies to the connection's whole lifetime. Any failure closes the connection.
   */
  converse<T>(request: ConversationRequest, talk: (with_: Conversation) => Promise<T>): Promise<T>;
  has(address: MemberAddress): boolean;
  hangUp(address: MemberAddress): void;
}

interface Kept {
  readonly line: Line;
  readonly clusterName: string;
  readonly conversation: Promise<Conversation>;
  readonly idle: NodeJS.Timeout;
}

export function createKeptConversations(keptAtMost = connectionsToKeep().jobs): KeptConversations {
  const all = new Map<string, Kept>();
  const open = (request: ConversationRequest): Kept => {
    const { clusterName } = request;
    const [key, line] = [keyOf(request.address), lineTo(request)];
    const idle = setTimeout(close, idleMillis, line).unref();
    line.socket.unref().on("close", () => {
      clearTimeout(idle);
      if (all.get(key)?.line === line) all.delete(key);
    });
    const kept = { line, clusterName, idle, conversation: line.connected().then(() => greet(line, clusterName)) };
    close(all.get(key)?.line);
    all.set(key, kept);
    return kept;
  };
  return {
    async converse(request, talk) {
      const { address, clusterName, limits, signal } = request;
      if (signal.aborted) throw new NoAnswerError("given up by the asker");
      const found = all.get(keyOf(address));
      const isFit = found?.clusterName === clusterName && !found.line.socket.destroyed;
      const { line, conversation, idle } = isFit ? found : open(request);
      const timer = setTimeout(close, limits.totalMillis, line, `no complete answer within ${limits.totalMillis} ms`);
      const abandon = () => close(line, "given up by the asker");
      signal.addEventListener("abort", abandon);
      idle.refresh();
      line.wake();
      try {
        return await talk(await conversation);
      } catch (error) {
        close(line);
        throw error;
      } finally {
        clearTimeout(timer);
        signal.removeEventListener("abort", abandon);
        line.rest();
        if (!isFit && all.size > keptAtMost) close(line);
      }
    },
    has: (address) => all.has(keyOf(address)),
    hangUp: (address) => close(all.get(keyOf(address))?.line),
  };
}

const keyOf = ({ host, port }: MemberAddress) => `${host} ${port}`;

function close(line: Line | undefined, why = "the conversation is over"): void {
  line?.fail(new NoAnswerError(why));
}

import type { Duplex } from "node:stream";
import { port } from "../api/jetcluster/labels-annotations-and-names.ts";
import { authenticateSession, type ProtocolSession } from "../engine/protocol/authenticated-session.ts";
import { NoAnswerError } from "../engine/protocol/errors.ts";
import { MessageReader } from "../engine/protocol/frames.ts";
import { ProtocolSocket } from "../engine/protocol/socket.ts";
import type { PodPort } from "../kube/client/port-forward.ts";
import { systemClock } from "../kube/clock.ts";
import { createDeadline } from "../kube/deadline.ts";
import { sameJson } from "../lib/same-json.ts";

export type ForwardPort = (target: PodPort, signal: AbortSignal) => Promise<Duplex>;

export interface Member {
  readonly namespace: string;
  readonly pod: string;
  readonly clusterName: string;
}

/** One connection to a member through the API server. It stays open, because members log every new connection. */
export interface MemberTunnel {
  /**
   * Runs `action`, and connects first if necessary. Calls must not overlap. Any failure closes the connection.
   * @throws the errors of src/kube/errors.ts and of src/engine/protocol/errors.ts
   */
  use<T>(member: Member, action: (session: ProtocolSession) => Promise<T>): Promise<T>;
}

const timeoutMillis = 15_000;
const responseBytes = 32 * 1024 * 1024;

/** @param signal closes the tunnel */
export function createMemberTunnel(forward: ForwardPort, signal: AbortSignal): MemberTunnel {
  let connection: ProtocolSocket<Duplex> | undefined;
  let current: { readonly member: Member; readonly session: ProtocolSession } | undefined;
  const close = (reason = "the connection was closed") => {
    connection?.fail(new NoAnswerError(reason));
    current = undefined;
  };
  signal.addEventListener("abort", () => close(), { once: true });
  const connect = async (member: Member, until: AbortSignal) => {
    close();
    const stream = await forward({ namespace: member.namespace, pod: member.pod, port: port.member }, until);
    connection = new ProtocolSocket(
      (receive) => stream.on("data", receive),
      new MessageReader(responseBytes, "Message"),
    );
    if (until.aborted) close();
    current = { member, session: await authenticateSession(connection, member.clusterName) };
    return current.session;
  };
  return {
    async use(member, action) {
      const deadline = createDeadline(systemClock, timeoutMillis, `port-forward to ${member.pod}`, signal);
      deadline.signal.addEventListener("abort", () => close(`no response within ${timeoutMillis / 1_000} s`));
      try {
        const isReusable = sameJson(current?.member, member) && !connection?.socket.destroyed;
        return await action(current && isReusable ? current.session : await connect(member, deadline.signal));
      } catch (error) {
        close();
        throw error;
      } finally {
        deadline.clear();
      }
    },
  };
}

import { connect, type Socket } from "node:net";
import { createInterface } from "node:readline";
import type { ClusterState, Facts } from "./facts.ts";
import type { Hello } from "./recovery.ts";

/**
 * A request between fake members. The fake has its own member protocol, because the engine's is internal. Each request
 * uses a new connection: the header `FEM`, one line of JSON for the request, and one for the response.
 */
export type PeerRequest =
  | { readonly kind: "hello" }
  | { readonly kind: "join"; readonly joiner: Hello }
  /** The master's updated cluster state. */
  | { readonly kind: "facts"; readonly from: string; readonly facts: Facts }
  | { readonly kind: "ping"; readonly from: string }
  | { readonly kind: "leave"; readonly uuid: string }
  /** Checks whether the member agrees to a change of the cluster state. */
  | { readonly kind: "prepare"; readonly to: ClusterState }
  /** Requests the member's share of the job state, as read at its start. */
  | { readonly kind: "shares" }
  | { readonly kind: "command"; readonly command: Command }
  | { readonly kind: "shutdown" };

/** An operation that only the master executes. Other members forward it. */
export type Command =
  | { readonly kind: "changeState"; readonly to: ClusterState }
  | { readonly kind: "submit"; readonly job: Submission }
  | { readonly kind: "suspend"; readonly id: string }
  | { readonly kind: "resume"; readonly id: string }
  | { readonly kind: "protect"; readonly id: string; readonly protection: boolean };

export interface Submission {
  readonly name?: string | undefined;
  readonly guarantee: "NONE" | "AT_LEAST_ONCE" | "EXACTLY_ONCE";
  readonly protection: boolean;
  readonly intervalMillis: number;
}

/** An engine exception, identified by its Java class, or a member's rejection of a request. */
export class Refusal extends Error {
  readonly className: string;

  constructor(className: string, message: string) {
    super(message);
    this.className = className;
  }
}

/** Thrown when another member does not respond. `gone` means that nothing is listening at its address. */
export class PeerUnreachable extends Error {
  readonly gone: boolean;

  constructor(message: string, gone: boolean) {
    super(message);
    this.gone = gone;
  }
}

export const peerProtocolHeader = "FEM";

type Reply =
  { readonly answer: unknown } | { readonly refused: { readonly className: string; readonly message: string } };

/**
 * Sends a request to one member. It waits indefinitely if `timeoutMillis` is undefined.
 * @throws Refusal if the member rejects the request; `PeerUnreachable` if it does not respond
 */
export function sendToPeer(address: string, request: PeerRequest, timeoutMillis: number | undefined): Promise<unknown> {
  const { host, port } = parseMemberAddress(address);
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port });
    const timer =
      timeoutMillis === undefined ? undefined : setTimeout(() => end("no answer in time", false), timeoutMillis);
    const end = (why: string, gone: boolean) => {
      clearTimeout(timer);
      socket.destroy();
      reject(new PeerUnreachable(`${address}: ${why}`, gone));
    };
    socket.once("error", (error: NodeJS.ErrnoException) => end(error.message, isGone(error.code)));
    socket.once("connect", () => socket.write(`${peerProtocolHeader}${JSON.stringify(request)}\n`));
    const lines = createInterface({ input: socket });
    // The readline interface re-emits the socket's errors, which are handled above.
    lines.on("error", () => undefined);
    lines.once("line", (line) => {
      clearTimeout(timer);
      socket.destroy();
      const reply = JSON.parse(line) as Reply;
      if ("answer" in reply) resolve(reply.answer);
      else reject(new Refusal(reply.refused.className, reply.refused.message));
    });
    socket.once("close", () => end("closed without an answer", false));
  });
}

function isGone(code: string | undefined): boolean {
  return code === "ECONNREFUSED" || code === "EHOSTUNREACH" || code === "ECONNRESET";
}

/** Responds to the request on a connection whose protocol header has already been read. */
export function servePeer(socket: Socket, handle: (request: PeerRequest) => Promise<unknown>): void {
  const lines = createInterface({ input: socket });
  lines.on("error", () => undefined);
  lines.once("line", async (line) => {
    const reply = await replyTo(line, handle);
    if (!socket.destroyed) socket.end(`${JSON.stringify(reply)}\n`);
  });
}

async function replyTo(line: string, handle: (request: PeerRequest) => Promise<unknown>): Promise<Reply> {
  try {
    return { answer: (await handle(JSON.parse(line) as PeerRequest)) ?? null };
  } catch (error) {
    const className = error instanceof Refusal ? error.className : "java.lang.Exception";
    return { refused: { className, message: error instanceof Error ? error.message : String(error) } };
  }
}

/** Splits an address such as `[10.244.0.5]:5701` into host and port. */
export function parseMemberAddress(address: string): { host: string; port: number } {
  const [, host = "", port = "0"] = /^\[(.*)\]:(\d+)$/.exec(address) ?? [];
  return { host, port: Number(port) };
}

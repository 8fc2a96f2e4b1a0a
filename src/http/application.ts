import type { IncomingMessage, OutgoingHttpHeaders, RequestListener } from "node:http";

export interface Reply {
  readonly status: number;
  readonly body: string | readonly Uint8Array[];
  /** Default: plain text. */
  readonly headers?: OutgoingHttpHeaders;
}

export type Answer = () => Reply | Promise<Reply>;

const common = {
  "Content-Type": "text/plain; charset=utf-8",
  "Cache-Control": "no-store",
  "X-Content-Type-Options": "nosniff",
};

/**
 * Answers GET and HEAD of exactly these paths. Nothing is read from a body or a query, and no path reaches a file.
 * @param onFault told of errors of a handler; the client sees none of it.
 */
export function application(
  paths: Readonly<Record<string, Answer>>,
  onFault: (error: unknown) => void,
): RequestListener {
  const answers = new Map(Object.entries(paths));
  return (request, response) => {
    const replying = replyTo(request, answers).catch((error: unknown) => {
      onFault(error);
      return refusal(500, "internal error");
    });
    void replying.then(({ status, body, headers }) => {
      const parts = typeof body === "string" ? [Buffer.from(body)] : body;
      const length = parts.reduce((sum, part) => sum + part.length, 0);
      response.writeHead(status, { ...common, ...headers, "Content-Length": length });
      for (const part of parts) response.write(part);
      response.end();
    });
  };
}

async function replyTo({ method, url = "", headers }: IncomingMessage, answers: Map<string, Answer>): Promise<Reply> {
  // A body is never read: the connection ends with the answer, however much was announced.
  if (headers["transfer-encoding"] !== undefined || Number(headers["content-length"] ?? 0) > 0) {
    return refusal(413, "a request without a body is accepted", { Connection: "close" });
  }
  // A proxy may name the whole URL.
  const answer = answers.get(url.replace(/^https?:\/\/[^/]*|\?.*/g, ""));
  if (!answer) return refusal(404, `not found; ${[...answers.keys()].join(", ")} are served`);
  if (method === "GET" || method === "HEAD") return answer();
  return refusal(405, "only GET and HEAD are accepted", { Allow: "GET, HEAD" });
}

function refusal(status: number, text: string, headers: OutgoingHttpHeaders = {}): Reply {
  return { status, body: `${text}\n`, headers };
}

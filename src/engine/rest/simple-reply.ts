import type { HttpLimits, HttpReply } from "./http-exchange.ts";

const headPattern = /^HTTP\/1\.1 (200|503) [ -~]*((?:\r\n[A-Za-z-]+: [ -~]*)+)$/;
/** Headers that change how a reply is read, or what follows it. */
const unsupportedHeaders = ["transfer-encoding", "content-encoding", "upgrade"];

/**
 * Parses the only form of reply that an engine sends to a GET request: status 200 or 503, no repeated headers, a body
 * of the announced length, and nothing after it. Any other HTTP is left to Node's parser in
 * src/engine/rest/http-exchange.ts.
 * @param received all bytes received so far, as Latin-1
 */
export function parseSimpleReply(received: string, limits: HttpLimits): HttpReply | "Incomplete" | "NotPlain" {
  const end = received.indexOf("\r\n\r\n");
  if ((end < 0 ? received.length : end) > limits.headerBytes) return "NotPlain";
  if (end < 0) return "Incomplete";
  const [, status, lines = ""] = headPattern.exec(received.slice(0, end)) ?? [];
  const headers = new Map<string, string>();
  for (const line of lines.toLowerCase().split("\r\n").slice(1)) {
    const name = line.slice(0, line.indexOf(":"));
    if (headers.has(name) || unsupportedHeaders.includes(name)) return "NotPlain";
    headers.set(name, line.slice(name.length + 2));
  }
  const announced = headers.get("content-length") ?? "";
  const [body, length] = [received.slice(end + 4), Number(announced)];
  if (!/^\d+$/.test(announced) || length > limits.bodyBytes || body.length > length) return "NotPlain";
  if (body.length < length) return "Incomplete";
  return { status: Number(status), contentType: headers.get("content-type") ?? "", body: Buffer.from(body, "latin1") };
}

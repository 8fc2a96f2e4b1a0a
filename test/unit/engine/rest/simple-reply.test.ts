import { expect, test } from "vitest";
import { defaultLimits } from "../../../../src/engine/rest/client.ts";
import { parseSimpleReply } from "../../../../src/engine/rest/simple-reply.ts";

const read = (received: string) => parseSimpleReply(received, defaultLimits);
const reply = (headers: string, status = 200) => `HTTP/1.1 ${status} OK\r\n${headers}\r\n\r\n{}`;

test("parses a reply only once its last byte has arrived", () => {
  const whole = reply("Content-Type: application/json\r\nContent-Length: 2");
  for (let end = 0; end < whole.length; end++) expect(read(whole.slice(0, end))).toBe("Incomplete");
  expect(read(whole)).toEqual({ status: 200, contentType: "application/json", body: Buffer.from("{}") });
});

test.each([
  ["no length", reply("Content-Type: application/json")],
  ["two lengths", reply("Content-Length: 2\r\ncontent-length: 2")],
  ["a non-numeric length", reply("Content-Length: 0x2")],
  ["a body longer than its Content-Length", reply("Content-Length: 1")],
  ["a body above the limit", reply("Content-Length: 65537")],
  ["chunks", reply("Content-Length: 2\r\nTransfer-Encoding: chunked")],
  ["a folded header", reply("Content-Length: 2\r\n 0")],
  ["a redirect", reply("Content-Length: 2", 302)],
  ["endless headers", "x".repeat(8_193)],
])("%s is left to the full parser", (_, received) => {
  expect(read(received)).toBe("NotPlain");
});

import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { Readable } from "node:stream";
import { expect, onTestFinished, test } from "vitest";
import { readText, sendRequest } from "../../../../src/kube/client/http-request.ts";
import { splitStreamLines } from "../../../../src/kube/client/split-lines.ts";

const lines = ["Zürich", "", "東京 😀"];
const text = `${lines.join("\n")}\n`;
const inChunksOf = (size: number) => Readable.from(chunks(Buffer.from(text), size));

function* chunks(bytes: Buffer, size: number): Generator<Buffer> {
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
}

test.each([1, 2, 3, 100])("characters survive chunks of %i bytes", async (size) => {
  expect(await readText(inChunksOf(size) as IncomingMessage, 100)).toBe(text);
  expect(await Array.fromAsync(splitStreamLines(inChunksOf(size), 100))).toEqual(lines);
});

test.each(["", "plain", "Zürich", "東京 😀"])("the body %j and a header in Latin-1 arrive unchanged", async (body) => {
  const server = createServer(async (request, response) =>
    response.end(`${request.headers["user-agent"]} ${await readText(request, 100)}`),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  const { port } = server.address() as AddressInfo;
  const options = { host: "127.0.0.1", port, method: "DELETE", headers: { "user-agent": "José" } };
  expect(await readText(await sendRequest(options, body, new AbortController().signal), 100)).toBe(`José ${body}`);
});

import { Agent, createServer, get } from "node:http";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { proxyVariables } from "../../../../src/archive/object-storage/read-proxy-variables.ts";
import { listen } from "./network-fixture.ts";

const answering = (answer: string) =>
  listen(
    createServer((_, response) => response.end(answer)),
    "http",
  );

test.each([
  ["nexus.corp.test", "corp.test", "direct"],
  ["corp.test", "localhost, corp.test", "direct"],
  ["nexus.corp.test", ".corp.test", "direct"],
  ["othercorp.test", "corp.test", "proxied"],
  ["corp.test", "", "proxied"],
])("the connection to %s with NO_PROXY=%s is %s", async (host, exemptions, expected) => {
  await using server = await answering("direct");
  await using proxy = await answering("proxied");
  const agent = new Agent({
    proxyEnv: proxyVariables({ HTTP_PROXY: proxy.url, NO_PROXY: exemptions }),
    lookup: (_name, _options, found) => found(null, [{ address: "127.0.0.1", family: 4 }]),
  });
  const answer = new Promise((resolve, reject) => {
    get(server.url.replace("127.0.0.1", host), { agent }, (response) => resolve(text(response))).on("error", reject);
  });
  expect(await answer).toBe(expected);
});

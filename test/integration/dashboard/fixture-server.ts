import { once } from "node:events";
import type { AddressInfo } from "node:net";
import express, { type Response } from "express";
import type { ClusterMessage, OverviewMessage } from "../../../src/dashboard/api-types.ts";
import { buildAssets } from "../../../src/dashboard/build-assets.ts";
import { appDocument, contentSecurityPolicy } from "../../../src/dashboard/http/html-documents.ts";
import type { JobMessage } from "../../../src/dashboard/job-api-types.ts";

export type Message = OverviewMessage | ClusterMessage | JobMessage;

/** Serves the real browser code with messages that a test dictates, for states that are hard to produce for real. */
export interface FixtureServer {
  readonly origin: string;
  /** Sets the messages with which every stream begins. */
  replay(messages: readonly Message[]): void;
  /** Sends a message to the open streams. */
  send(message: Message): void;
  /** Ends the open streams, and answers API requests with this status. 200 restores the service. */
  answerWith(status: 200 | 401 | 503): void;
  close(): void;
}

const write = (stream: Response, message: Message) => stream.write(`data: ${JSON.stringify(message)}\n\n`);

export async function startFixtureServer(): Promise<FixtureServer> {
  const streams = new Set<Response>();
  let first: readonly Message[] = [];
  let status = 200;
  const app = await pagesApp((response) => {
    if (status !== 200) return void response.sendStatus(status);
    if (response.req.path === "/api/session") return void response.sendStatus(204);
    response.type("text/event-stream").flushHeaders();
    for (const message of first) write(response, message);
    streams.add(response.on("close", () => streams.delete(response)));
  });
  const server = app.listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    replay(messages) {
      first = messages;
    },
    send(message) {
      for (const stream of streams) write(stream, message);
    },
    answerWith(next) {
      status = next;
      for (const stream of streams) stream.end();
      streams.clear();
    },
    close: () => server.close().closeAllConnections(),
  };
}

async function pagesApp(answerApiRequest: (response: Response) => void) {
  const app = express();
  for (const [name, content] of (await buildAssets()).files) {
    app.get(`/assets/${name}`, (_, response) => void response.type(name).send(content));
  }
  app.get("/api/*path", (_, response) => answerApiRequest(response));
  app.use((_, response) => void response.set("Content-Security-Policy", contentSecurityPolicy).send(appDocument));
  return app;
}

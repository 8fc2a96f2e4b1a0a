/** The complete list of what the dashboard serves. No part of a request is passed on, other than validated names. */

import express, { type ErrorRequestHandler, type Express, type RequestHandler } from "express";
import { withoutSecrets } from "../../lib/mask-secrets.ts";
import { type PageAddress, parsePagePath } from "../views/page-paths.ts";
import { type Page, streamPage } from "./event-stream.ts";
import { appDocument, notFoundDocument, signedInDocument, signInNeededDocument } from "./html-documents.ts";
import { type Assets, assetNames } from "./load-assets.ts";
import { checkRequest } from "./request-checks.ts";
import type { SignIn } from "./sign-in.ts";

export interface AppOptions {
  readonly port: number;
  readonly signIn: SignIn;
  pages(address: PageAddress): Page;
  loadAssets(): Promise<Assets>;
  onError(message: string): void;
}

/** Each stream holds watches on the API server, so their number is limited. */
const maxStreams = 32;

export function createApp(options: AppOptions): Express {
  const { port, signIn, loadAssets } = options;
  const report = (error: unknown) =>
    options.onError(withoutSecrets(`A request failed: ${error instanceof Error ? error.stack : String(error)}`));
  const app = express()
    .disable("x-powered-by")
    .disable("etag")
    .enable("strict routing")
    .enable("case sensitive routing");
  app.use(checkRequest(port));
  app.get("/sign-in", redeemLink(signIn));
  app.use(requireSession(signIn));
  for (const name of assetNames) {
    app.get(`/assets/${name}`, async (_, response) => void response.type(name).send((await loadAssets()).get(name)));
  }
  app.get("/api/session", (_, response) => void response.status(204).end());
  app.use(serveStreams(options.pages, report));
  app.use(({ path }, response) => {
    if (parsePagePath(path.replace(/(.)\/$/, "$1"))) response.send(appDocument);
    else response.status(404).send(notFoundDocument);
  });
  // Express would send the stack trace to the browser.
  const handleError: ErrorRequestHandler = (error, _request, response, _next) => {
    report(error);
    if (response.headersSent) response.destroy();
    else response.status(500).type("text").send("The request failed. The dashboard's terminal shows why.\n");
  };
  return app.use(handleError);
}

function redeemLink(signIn: SignIn): RequestHandler {
  return ({ query, headers }, response) => {
    // A browser may load a pasted link in advance and discard the response, which must not use up the token.
    const granted = headers["sec-purpose"] === undefined ? signIn.redeem(query["token"]) : undefined;
    if (granted) response.set("Set-Cookie", granted.setCookie).send(signedInDocument(granted.pageKey));
    else if (signIn.hasCookie(headers.cookie)) response.redirect(303, "/");
    else response.status(401).send(signInNeededDocument);
  };
}

function requireSession(signIn: SignIn): RequestHandler {
  return ({ path, query, headers }, response, next) => {
    const lacksKey = path.startsWith("/api/") && !signIn.isPageKey(query["key"]);
    if (lacksKey || !signIn.hasCookie(headers.cookie)) response.status(401).send(signInNeededDocument);
    else next();
  };
}

function serveStreams(pages: AppOptions["pages"], report: (error: unknown) => void): RequestHandler {
  let openStreams = 0;
  return ({ path }, response, next) => {
    const pagePath = path === "/api/overview" ? "/" : /^\/api(\/.+)$/.exec(path)?.[1];
    const address = pagePath === undefined ? undefined : parsePagePath(pagePath);
    if (!address) return next();
    if (openStreams >= maxStreams) return void response.status(503).type("text").send("Too many pages are open.\n");
    openStreams += 1;
    response.type("text/event-stream").on("close", () => {
      openStreams -= 1;
    });
    streamPage(response, pages(address), report);
  };
}

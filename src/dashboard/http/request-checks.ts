/** The checks that keep other websites from using the dashboard through the user's browser. */

import type { Request, RequestHandler } from "express";
import { contentSecurityPolicy } from "./html-documents.ts";

const securityHeaders = {
  "Content-Security-Policy": contentSecurityPolicy,
  "Cache-Control": "no-store",
  "Cross-Origin-Opener-Policy": "same-origin",
  "Cross-Origin-Resource-Policy": "same-origin",
  "Referrer-Policy": "no-referrer",
  "X-Content-Type-Options": "nosniff",
};

export function checkRequest(port: number): RequestHandler {
  const hosts = [`127.0.0.1:${port}`, `localhost:${port}`];
  return (request, response, next) => {
    response.set(securityHeaders);
    const refusal = findRefusal(request, hosts);
    if (refusal !== undefined) response.status(403).type("text").send(`${refusal}\n`);
    else if (request.method !== "GET") response.status(405).set("Allow", "GET").type("text").send("Use GET.\n");
    else next();
  };
}

function findRefusal({ headers, path }: Request, hosts: readonly string[]): string | undefined {
  const { host = "", origin, "sec-fetch-site": site = "none", "sec-fetch-dest": destination } = headers;
  // A website can make its own name resolve to 127.0.0.1, but it cannot change the Host header.
  if (!hosts.includes(host)) return `The dashboard responds only at ${hosts.join(" and ")}.`;
  // A terminal that runs in a browser opens the link from its own site. The token protects that request.
  const opensLink = path === "/sign-in" && destination === "document";
  // `same-site` is refused too, because it includes every other port of this host.
  const isFromOtherSite = site !== "none" && site !== "same-origin" && !opensLink;
  if (isFromOtherSite || (origin !== undefined && origin !== `http://${host}`)) {
    return "The dashboard refuses requests from other sites. To open this page, enter its address in the address bar.";
  }
  return undefined;
}

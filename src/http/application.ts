import express, { type ErrorRequestHandler, type Express, type RequestHandler, type Response } from "express";

/**
 * Creates an Express application that serves GET and HEAD requests for exactly the given paths, in plain text by
 * default.
 * @param onError receives the errors of handlers. The client sees only status 500.
 */
export function application(
  routes: Readonly<Record<string, RequestHandler>>,
  onError: (error: unknown) => void,
): Express {
  const app = express();
  app.disable("x-powered-by").disable("etag").disable("query parser");
  app.enable("case sensitive routing").enable("strict routing");
  app.use(defaultHeaders, rejectBody);
  for (const [path, handler] of Object.entries(routes)) app.route(path).get(handler).all(rejectMethod);
  const paths = Object.keys(routes).join(", ");
  app.use((_request, response) => reject(response, 404, `not found; valid paths: ${paths}`));
  const reportError: ErrorRequestHandler = (error, _request, response, _next) => {
    onError(error);
    reject(response, 500, "internal error");
  };
  return app.use(reportError);
}

const defaultHeaders: RequestHandler = (_request, response, next) => {
  response.type("text/plain").set({ "Cache-Control": "no-store", "X-Content-Type-Options": "nosniff" });
  next();
};

/** No route reads a body, so the connection is closed instead of draining one of any size. */
const rejectBody: RequestHandler = ({ headers }, response, next) => {
  const hasBody = headers["transfer-encoding"] !== undefined || Number(headers["content-length"] ?? 0) > 0;
  if (hasBody) reject(response.set("Connection", "close"), 413, "requests must not have a body");
  else next();
};

const rejectMethod: RequestHandler = (_request, response) =>
  reject(response.set("Allow", "GET, HEAD"), 405, "only GET and HEAD are allowed");

function reject(response: Response, status: number, message: string): void {
  response.status(status).send(`${message}\n`);
}

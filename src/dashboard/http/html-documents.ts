/** The HTML that the server itself writes. None of it contains text from a request or from the cluster. */

import { createHash } from "node:crypto";
import type { PageKeyStorageName } from "../api-types.ts";

const storageName: PageKeyStorageName = "jet-dashboard-key";
const signInScript = `localStorage.setItem("${storageName}", document.body.dataset.key); location.replace("/");`;
const noticeStyle = "body { font: 16px/1.6 system-ui, sans-serif; max-width: 38rem; margin: 15vh auto; padding: 1rem }";

const hashSource = (text: string) => `'sha256-${createHash("sha256").update(text).digest("base64")}'`;

export const contentSecurityPolicy = [
  "default-src 'none'",
  `script-src 'self' ${hashSource(signInScript)}`,
  `style-src 'self' ${hashSource(noticeStyle)}`,
  "img-src data:",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join("; ");

const icon = encodeURIComponent(
  '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 16 16"><rect width="16" height="16" rx="4" ' +
    'fill="#2563eb"/><path d="M4 4l4 4-4 4m4-8l4 4-4 4" fill="none" stroke="#fff" stroke-width="1.6"/></svg>',
);

function htmlDocument(head: string, body: string): string {
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>Jet dashboard</title>
<link rel="icon" href="data:image/svg+xml,${icon}">
${head}
</head>
${body}
</html>
`;
}

export const appDocument = htmlDocument(
  '<link rel="stylesheet" href="/assets/app.css">\n<script type="module" src="/assets/app.js"></script>',
  '<body><noscript>The dashboard needs JavaScript.</noscript><div id="app"></div></body>',
);

export function signedInDocument(pageKey: string): string {
  const notice = "<noscript>The dashboard needs JavaScript.</noscript>";
  return htmlDocument("", `<body data-key="${pageKey}">${notice}<script>${signInScript}</script></body>`);
}

const notice = (title: string, text: string) =>
  htmlDocument(`<style>${noticeStyle}</style>`, `<body><main><h1>${title}</h1>${text}</main></body>`);

export const signInNeededDocument = notice(
  "Open a new link to sign in",
  `<p>This browser is not signed in. Each link works once, and a session ends when the dashboard stops.</p>
<p>Open the last link in the terminal where <code>kubectl jet dashboard</code> runs, or start that command again.
With the same <code>--port</code>, your bookmarks then work again.</p>`,
);

export const notFoundDocument = notice("There is no such page", '<p><a href="/">Go to the overview</a>.</p>');

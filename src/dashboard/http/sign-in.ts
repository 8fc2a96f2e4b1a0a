/**
 * Decides who may read the dashboard. Every local user can connect to its port, so a browser must first open a link
 * that only the user's terminal shows. It then receives two secrets. The cookie is hidden from scripts, but browsers
 * send it to every port of the host, so another local server could obtain it. The page key is kept in `localStorage`,
 * which is separate for each port. Reading data requires both.
 */

import { createHash, randomBytes, timingSafeEqual } from "node:crypto";

export interface SignIn {
  link(): string;
  /**
   * Uses up the token of the current link.
   * @returns undefined if the token is wrong or was already used
   */
  redeem(token: unknown): { readonly setCookie: string; readonly pageKey: string } | undefined;
  hasCookie(header: string | undefined): boolean;
  isPageKey(key: unknown): boolean;
}

const cookieSeconds = 7 * 24 * 3_600;

/** The secrets exist only in memory, so every session ends with the process. */
export function createSignIn(port: number, onRedeemed: (nextLink: string) => void): SignIn {
  // With the port in the name, several dashboards do not replace each other's cookies.
  const cookie = `jet-dashboard-${port}=${createSecret()}`;
  const pageKey = createSecret();
  let token = createSecret();
  const link = () => `http://127.0.0.1:${port}/sign-in?token=${token}`;
  return {
    link,
    redeem(given) {
      if (!matches(given, token)) return undefined;
      token = createSecret();
      onRedeemed(link());
      return { setCookie: `${cookie}; Path=/; Max-Age=${cookieSeconds}; HttpOnly; SameSite=Strict`, pageKey };
    },
    hasCookie: (header = "") => header.split(";").some((each) => matches(each.trim(), cookie)),
    isPageKey: (key) => matches(key, pageKey),
  };
}

const createSecret = () => randomBytes(32).toString("hex");

function matches(given: unknown, secret: string): boolean {
  const digest = (text: string) => createHash("sha256").update(text).digest();
  return typeof given === "string" && timingSafeEqual(digest(given), digest(secret));
}

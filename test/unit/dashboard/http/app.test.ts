import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import type { Dashboard } from "../../../../src/dashboard/start-dashboard.ts";
import { get, pathOf, signIn, testDashboard } from "../dashboard-client.ts";
import { fakeKubernetes } from "../fake-kubernetes.ts";

let kubernetes: Awaited<ReturnType<typeof fakeKubernetes>>;
let dashboard: Dashboard;
let browser: Awaited<ReturnType<typeof signIn>>;
let port: number;
const announced: string[] = [];

beforeAll(async () => {
  kubernetes = await fakeKubernetes();
  dashboard = await testDashboard({ config: kubernetes.config, onSignIn: (link) => announced.push(link) });
  browser = await signIn(dashboard.link());
  port = Number(new URL(dashboard.link()).port);
});
afterAll(async () => {
  await dashboard.close();
  kubernetes.stop();
});

describe("signing in", () => {
  test.each([
    "/",
    "/assets/app.js",
    "/clusters/shop/orders",
    "/api/overview",
    "/sign-in",
    "/sign-in?token=",
    "/sign-in?token=wrong",
    "/sign-in?token=a&token=b",
  ])("%s is refused without a session, and the page says how to get a link", async (path) => {
    const { status, headers, body } = await get(dashboard.link(), path);
    expect(status).toBe(401);
    expect(headers["set-cookie"]).toBeUndefined();
    expect(body).toContain("kubectl jet dashboard");
  });

  test("a link works once, and the next one is announced", async () => {
    const link = dashboard.link();
    const { headers } = await get(link, pathOf(link));
    expect(headers["set-cookie"]?.[0]).toMatch(
      new RegExp(`^jet-dashboard-${port}=\\w{64};.* HttpOnly; SameSite=Strict$`),
    );
    expect((await get(link, pathOf(link))).status).toBe(401);
    expect(announced.at(-1)).toBe(dashboard.link());
    expect(dashboard.link()).not.toBe(link);
  });

  test("a used link leads a signed-in browser to the overview without revealing the page key", async () => {
    const { status, headers, body } = await browser.get("/sign-in?token=used");
    expect([status, headers.location]).toEqual([303, "/"]);
    expect(body).not.toContain(browser.key);
  });

  test("a prefetch and a HEAD request do not use up the link", async () => {
    const link = dashboard.link();
    expect((await get(link, pathOf(link), { headers: { "sec-purpose": "prefetch" } })).status).toBe(401);
    expect((await get(link, pathOf(link), { method: "HEAD" })).status).toBe(405);
    expect(dashboard.link()).toBe(link);
  });

  test("the link can be opened from a terminal that runs on another site", async () => {
    const headers = { "sec-fetch-site": "cross-site", "sec-fetch-dest": "document" };
    expect((await get(dashboard.link(), pathOf(dashboard.link()), { headers })).status).toBe(200);
  });

  test("data needs both the cookie, which other local servers receive too, and the page key", async () => {
    expect((await browser.get(`/api/session?key=${browser.key}`)).status).toBe(204);
    expect((await browser.get("/api/session")).status).toBe(401);
    expect((await browser.get("/api/overview?key=wrong")).status).toBe(401);
    expect((await get(dashboard.link(), `/api/overview?key=${browser.key}`)).status).toBe(401);
    expect((await browser.get("/")).body).not.toContain(browser.key);
  });

  test("a cookie of the same name from another local server does not end the session", async () => {
    const cookie = `jet-dashboard-${port}=other; ${browser.cookie}`;
    expect((await browser.get("/", { headers: { cookie } })).status).toBe(200);
  });

  test("after a restart on the same port, a bookmark works once the new link was opened", async () => {
    const first = await testDashboard({ config: kubernetes.config });
    const before = await signIn(first.link());
    await first.close();
    const second = await testDashboard({ config: kubernetes.config, port: Number(new URL(first.link()).port) });
    expect((await before.get("/jetjobs/shop/fraud")).status).toBe(401);
    expect((await (await signIn(second.link())).get("/jetjobs/shop/fraud")).status).toBe(200);
    await second.close();
  });
});

describe("a signed-in browser", () => {
  test.each<[string, () => Record<string, string>]>([
    ["a foreign Host", () => ({ host: `example.com:${port}` })],
    ["a Host that only begins like ours", () => ({ host: `127.0.0.1:${port}.example.com` })],
    ["a foreign Origin", () => ({ origin: "https://example.com" })],
    ["the Origin of another port", () => ({ origin: `http://127.0.0.1:${port + 1}` })],
    ["an opaque Origin", () => ({ origin: "null" })],
    ["a cross-site request", () => ({ "sec-fetch-site": "cross-site", "sec-fetch-dest": "document" })],
    ["a same-site request", () => ({ "sec-fetch-site": "same-site" })],
  ])("is refused with %s", async (_, headers) => {
    for (const path of ["/", "/assets/app.js", "/api/session", "/api/overview"]) {
      expect((await browser.get(`${path}?key=${browser.key}`, { headers: headers() })).status).toBe(403);
    }
  });

  test("is served at localhost, from its own origin", async () => {
    const headers = { host: `localhost:${port}`, origin: `http://localhost:${port}`, "sec-fetch-site": "same-origin" };
    expect((await browser.get("/", { headers })).status).toBe(200);
  });

  test.each(["POST", "PUT", "PATCH", "DELETE", "OPTIONS", "HEAD", "TRACE"])("cannot send %s", async (method) => {
    const { status, headers } = await browser.get(`/api/overview?key=${browser.key}`, { method });
    expect([status, headers.allow]).toEqual([405, "GET"]);
  });

  test.each([
    "/assets/../package.json",
    "/assets/%2e%2e%2fpackage.json",
    "/assets/app.js/",
    "/api/v1/namespaces/shop/secrets",
    "/api/clusters/shop/..",
    "/api/clusters/shop/orders%2F..%2Fsecrets",
    "/api/clusters/shop/a,b=c",
    "/api/clusters/shop/%ff",
    "/api/clusters/shop/orders/jobs/1",
    "/API/overview",
    "//api/overview",
    "/api/",
  ])("gets nothing from %s, and no request reaches the API server", async (path) => {
    expect((await browser.get(`${path}?key=${browser.key}`)).status).toBe(404);
    expect(kubernetes.requests.filter((url) => !/\/(deployments|jetclusters|jetjobs)\?/.test(url))).toEqual([]);
  });

  test.each(["/clusters/shop/orders/", "/jetjobs/shop/fraud/"])(
    "gets the page at %s despite the trailing slash",
    async (path) => {
      expect(await browser.get(path)).toMatchObject({ status: 200, body: (await browser.get("/")).body });
    },
  );

  test("gets a content security policy that admits only the dashboard's own code", async () => {
    const { headers, body } = await browser.get("/clusters/shop/orders");
    expect(headers["content-security-policy"]).toMatch(/^default-src 'none';.*frame-ancestors 'none'$/);
    expect(headers["content-security-policy"]).not.toMatch(/unsafe|\*|https?:/);
    expect(headers).toMatchObject({ "cache-control": "no-store", "referrer-policy": "no-referrer" });
    expect(body).not.toMatch(/(src|href)="(https?:)?\/\//);
  });

  test("gets the browser code, which is built from source", async () => {
    const script = await browser.get("/assets/app.js");
    const styles = await browser.get("/assets/app.css");
    expect(script.headers["content-type"]).toContain("javascript");
    expect(script.body).toContain("EventSource");
    expect([styles.status, styles.headers["content-type"]]).toEqual([200, "text/css; charset=utf-8"]);
  });

  test("can open at most 32 streams at a time", async () => {
    const streams = await Promise.all(Array.from({ length: 33 }, () => browser.open("/overview")));
    expect(streams.filter(({ status }) => status === 503)).toHaveLength(1);
    for (const stream of streams) stream.close();
    await vi.waitFor(async () => expect((await browser.open("/overview")).status).toBe(200), { timeout: 30_000 });
  });
});

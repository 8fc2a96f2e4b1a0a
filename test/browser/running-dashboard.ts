import { delimiter, join } from "node:path";
import process from "node:process";
import type { Browser } from "playwright-core";
import { binary } from "../cluster/control-plane.ts";
import { until } from "../cluster/run.ts";
import { userShell } from "../integration/cli/user-shell.ts";
import { managedProcess } from "../integration/managed-process.ts";
import { openPage, type WatchedPage } from "./chromium.ts";

export interface RunningDashboard extends WatchedPage {
  /** Opens a page by its path, as a bookmark does. */
  open(path: string): Promise<void>;
  /** Returns the end of what the command has printed. */
  output(): string;
  stop(): Promise<void>;
}

interface DashboardOptions {
  readonly kubeconfig: string;
  readonly namespace: string;
  /** How long the page waits for an element. */
  readonly timeoutMillis: number;
}

/** Runs `kubectl jet dashboard` as a user would, and signs in with the link that it prints. */
export async function startDashboard(browser: Browser, options: DashboardOptions): Promise<RunningDashboard> {
  const { kubeconfig, namespace, timeoutMillis } = options;
  const shell = userShell(kubeconfig);
  const env = ["env", `PATH=${shell.directory}${delimiter}${process.env["PATH"]}`, `KUBECONFIG=${kubeconfig}`];
  const argv = [...env, binary("kubectl"), "jet", "dashboard", "--no-browser", "-n", namespace];
  const command = managedProcess(argv, join(shell.directory, "dashboard.log"));
  command.start();
  const readLink = async () => {
    const [link] = /http:\/\/127\.0\.0\.1:\S+/.exec(command.logTail()) ?? [];
    if (link === undefined) throw new Error(`the command printed: ${command.logTail()}`);
    return link;
  };
  const link = await until("the dashboard's link", readLink, { timeoutMillis: 120_000 });
  const { page, violations } = await openPage(browser, timeoutMillis);
  await page.goto(link, { waitUntil: "commit" });
  await page.getByRole("heading", { name: "Clusters and jobs" }).waitFor();
  return {
    page,
    violations,
    open: async (path) => void (await page.goto(new URL(path, link).href)),
    output: command.logTail,
    async stop() {
      await page.context().close();
      await command.stop();
      shell.end();
    },
  };
}

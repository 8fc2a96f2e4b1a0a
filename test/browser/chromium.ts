import { type Browser, chromium, type Locator, type Page } from "playwright-core";
import type { Progress } from "../cluster/binaries.ts";
import { ensurePackages } from "../cluster/prerequisites.ts";

const executablePath = "/usr/bin/chromium";

/** The dashboard uses these fonts where they are installed, so screenshots look the same on every machine. */
const packages = {
  chromium: executablePath,
  "fonts-inter": "/usr/share/fonts/opentype/inter",
  "fonts-jetbrains-mono": "/usr/share/fonts/truetype/jetbrains-mono",
};

export const viewports = { wide: { width: 1440, height: 900 }, narrow: { width: 380, height: 800 } } as const;

export function installChromium(progress: Progress): Promise<void> {
  return ensurePackages(progress, packages);
}

/** Starts Debian's Chromium without a window, and installs it first if it is missing. */
export async function launchChromium(): Promise<Browser> {
  await installChromium(console.log);
  return await chromium.launch({ executablePath, args: ["--disable-gpu"], timeout: 120_000 });
}

export interface WatchedPage {
  readonly page: Page;
  /** Uncaught errors, dialogs, violations of the content security policy and requests to other hosts. */
  readonly violations: readonly string[];
}

/** Opens a page in a new profile, without cookies or storage. */
export async function openPage(browser: Browser, timeoutMillis: number): Promise<WatchedPage> {
  const context = await browser.newContext({
    viewport: viewports.wide,
    permissions: ["clipboard-read", "clipboard-write"],
  });
  context.setDefaultTimeout(timeoutMillis);
  const page = await context.newPage();
  const violations: string[] = [];
  page.on("pageerror", (error) => violations.push(`error: ${error.stack}`));
  page.on("dialog", (dialog) => {
    violations.push(`dialog: ${dialog.message()}`);
    void dialog.dismiss();
  });
  page.on("console", (message) => {
    if (message.text().includes("Content Security Policy")) violations.push(message.text());
  });
  page.on("request", (request) => {
    if (new URL(request.url()).hostname !== "127.0.0.1") violations.push(`request: ${request.url()}`);
  });
  return { page, violations };
}

/** Finds a panel or another labeled section by its name. */
export function region(page: Page, name: string | RegExp): Locator {
  return page.getByRole("region", { name, exact: true });
}

/** Waits until the element is visible and contains the text. */
export async function waitForText(element: Locator, text: string | RegExp): Promise<void> {
  await element.filter({ hasText: text }).first().waitFor();
}

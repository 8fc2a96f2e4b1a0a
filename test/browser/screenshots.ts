import { join } from "node:path";
import process from "node:process";
import type { Page } from "playwright-core";
import { viewports } from "./chromium.ts";

/**
 * Saves the page in both themes, wide and narrow, if `JET_TEST_SCREENSHOTS` names a directory. No test compares the
 * pictures: they are for a developer to look at.
 */
export async function saveScreenshots(page: Page, name: string): Promise<void> {
  const directory = process.env["JET_TEST_SCREENSHOTS"];
  if (directory === undefined) return;
  for (const size of ["narrow", "wide"] as const) {
    await page.setViewportSize(viewports[size]);
    for (const colorScheme of ["dark", "light"] as const) {
      await page.emulateMedia({ colorScheme });
      await waitForLayout(page);
      await page.screenshot({ path: join(directory, `${name}-${size}-${colorScheme}.png`), fullPage: true });
    }
  }
}

/** The graph and the charts follow a change of size or theme a few frames later. */
export async function waitForLayout(page: Page): Promise<void> {
  for (let frame = 0; frame < 5; frame++) await page.evaluate("new Promise(requestAnimationFrame)");
}

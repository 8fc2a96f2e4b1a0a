/** Pictures for developers and for the README. No test compares them. */

import { join } from "node:path";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import type { Page } from "playwright-core";
import { viewports } from "./chromium.ts";

/** Where the pictures are saved. Without this variable, none is taken. */
const directory = process.env["JET_TEST_SCREENSHOTS"];

export const readmePictureName = "readme.png";

/** Saves the whole page in both themes, wide and narrow. */
export async function saveScreenshots(page: Page, name: string): Promise<void> {
  if (directory === undefined) return;
  for (const size of ["wide", "narrow"] as const) {
    await page.setViewportSize(viewports[size]);
    for (const colorScheme of ["light", "dark"] as const) {
      await page.emulateMedia({ colorScheme });
      await waitForLayout(page);
      await page.screenshot({ path: join(directory, `${name}-${size}-${colorScheme}.png`), fullPage: true });
    }
  }
  await page.setViewportSize(viewports.wide);
  await page.emulateMedia({ colorScheme: "light" });
}

/** Saves a job's page down to its charts, after they have had time to fill. */
export async function saveReadmePicture(page: Page): Promise<void> {
  if (directory === undefined) return;
  await sleep(60_000);
  const width = 1_200;
  await page.setViewportSize({ ...viewports.wide, width });
  await page.mouse.move(0, 0);
  await waitForLayout(page);
  const charts = (await page.getByRole("region", { name: "Load" }).boundingBox())!;
  const clip = { x: 0, y: 0, width, height: Math.round(charts.y + charts.height) + 15 };
  await page.screenshot({ path: join(directory, readmePictureName), clip, fullPage: true });
}

/** The graph and the charts follow a change of size or theme a few frames later. */
export async function waitForLayout(page: Page): Promise<void> {
  await page.evaluate("(async () => { for (let i = 0; i < 4; i++) await new Promise(requestAnimationFrame); })()");
}

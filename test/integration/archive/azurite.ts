/** Runs Azurite, Microsoft's emulator of Azure Blob Storage. It is large, so it is installed on first use. */

import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ContainerClient, StorageSharedKeyCredential } from "@azure/storage-blob";
import { run, until } from "../../cluster/run.ts";
import { cachedPath } from "../../images/image-cache.ts";
import { freePort } from "../free-port.ts";
import { managedProcess } from "../managed-process.ts";
import { loopbackLocation } from "./object-store.ts";

const version = "3.37.0";
export const azureAccount = { name: "shop", key: btoa("the key of the test account") };

export function installedAzurite(): Promise<string> {
  return cachedPath("azurite", version, "", async (target) => {
    mkdirSync(target);
    const options = ["--ignore-scripts", "--no-audit", "--no-fund", `--prefix=${target}`];
    await run(["npm", "install", ...options, `azurite@${version}`], { timeoutMillis: 600_000 });
  });
}

export type Azurite = Awaited<ReturnType<typeof startAzurite>>;

/** Starts a store with the empty container `backups`. */
export async function startAzurite({ address, within } = loopbackLocation) {
  const program = join(await installedAzurite(), "node_modules/azurite/dist/src/blob/main.js");
  const directory = mkdtempSync(join(tmpdir(), "jet-azurite-"));
  const port = await freePort();
  const { name, key } = azureAccount;
  const options = [
    `--blobHost=${address}`,
    `--blobPort=${port}`,
    `--location=${directory}`,
    "--silent",
    "--disableTelemetry",
    "--skipApiVersionCheck",
  ];
  const server = managedProcess(
    within(["env", `AZURITE_ACCOUNTS=${name}:${key}`, process.execPath, program, ...options]),
    join(directory, "log"),
  );
  server.start();
  const endpoint = `http://${address}:${port}/${name}`;
  const container = new ContainerClient(`${endpoint}/backups`, new StorageSharedKeyCredential(name, key), {
    retryOptions: { maxTries: 1 },
  });
  await until("Azurite to answer", () => container.createIfNotExists(), { timeoutMillis: 180_000 });
  return {
    endpoint,
    container,
    server,
    async [Symbol.asyncDispose]() {
      await server.stop("SIGKILL");
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

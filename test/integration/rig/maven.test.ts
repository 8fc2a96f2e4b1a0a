import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { runMaven } from "../../images/maven.ts";

const parent = "<groupId>example</groupId><artifactId>parent</artifactId><version>1</version>";
const pom = (content: string) =>
  `<project><modelVersion>4.0.0</modelVersion>${content}<packaging>pom</packaging></project>`;

const responses = {
  Complete: (response: ServerResponse) => response.end(pom(parent)),
  Silent: () => undefined,
  Partial: (response: ServerResponse) => response.write("<project>"),
  Missing: (response: ServerResponse) => response.writeHead(404).end(),
};

/** Starts a repository that answers the requests for a POM with the given responses, in order. */
async function startRepository(sequence: readonly (keyof typeof responses)[]) {
  let requests = 0;
  const server = createServer(({ url }, response) => {
    const next = url?.endsWith(".pom") ? sequence[requests++] : undefined;
    responses[next ?? "Missing"](response);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, requests: () => requests };
}

/** Validates a project, which makes Maven download its parent POM and nothing else. */
function downloadParent(url: string): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), "jet-maven-"));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const project = join(directory, "pom.xml");
  const settings = join(directory, "settings.xml");
  const mirror = `<mirror><id>test</id><mirrorOf>*</mirrorOf><url>${url}</url></mirror>`;
  writeFileSync(settings, `<settings><mirrors>${mirror}</mirrors></settings>`);
  writeFileSync(project, pom(`<parent>${parent}<relativePath/></parent><artifactId>child</artifactId>`));
  const isolation = ["-s", settings, "-gs", settings, `-Dmaven.repo.local=${join(directory, "repository")}`];
  return runMaven([...isolation, "-f", project, "validate"], 1_000);
}

test("retries a download that stalls before or during the response", async () => {
  const repository = await startRepository(["Silent", "Partial", "Complete"]);
  await downloadParent(repository.url);
  expect(repository.requests()).toBe(3);
});

test("fails with the artifact and the cause after three stalled attempts", async () => {
  const repository = await startRepository(["Silent", "Silent", "Silent", "Complete"]);
  await expect(downloadParent(repository.url)).rejects.toThrow(/example:parent.*Read timed out/s);
  expect(repository.requests()).toBe(3);
});

test("does not retry an artifact that the repository does not have", async () => {
  const repository = await startRepository(["Missing", "Complete"]);
  await expect(downloadParent(repository.url)).rejects.toThrow(/Could not find artifact example:parent/);
  expect(repository.requests()).toBe(1);
});

import { afterEach, expect, test, vi } from "vitest";
import { beginPortVariable, beginRequestPath } from "../../../../src/api/jetcluster/archive-pod-requests.ts";
import { unchangedExitCode } from "../../../../src/api/jetcluster/partial-restore-reports.ts";
import { serveHealth } from "../../../../src/archive/job/health-server.ts";
import { runPartialCommand } from "../../../../src/archive/partial/command.ts";
import { naming } from "../../../naming.ts";
import { temporaryVolume } from "../save-restore-fixture.ts";

const nonce = "a".repeat(16);
const replace = ["--part=map", "--replace"];
/** The volume is empty, so a restore that has begun fails before it connects. */
const begun = { code: unchangedExitCode, text: naming("generation") };

afterEach(() => vi.unstubAllEnvs());

async function setPort(): Promise<number> {
  await using free = await serveHealth(0);
  vi.stubEnv(beginPortVariable, String(free.port));
  return free.port;
}

async function restore(flags: readonly string[], recordWaitMillis = 600_000, signal = new AbortController().signal) {
  using volume = temporaryVolume();
  let text = "";
  const print = (line: string) => {
    text = line;
  };
  const source = [volume.path, "--generation=1", `--nonce=${nonce}`, `--digest=${"d".repeat(64)}`, "--name=stock"];
  const target = ["--cluster-name=orders", "--cluster-id=id", "--member=127.0.0.1:5701", "--target=stock"];
  const options = { output: { print, printError: print }, signal, terminationMessagePath: undefined, recordWaitMillis };
  return { code: await runPartialCommand(["restore-one", ...source, ...target, ...flags], options), text };
}

test("begins at the request for its own copy", async () => {
  const port = await setPort();
  const post = (copy: string) => fetch(`http://127.0.0.1:${port}${beginRequestPath(copy, [])}`, { method: "POST" });
  const outcome = restore(replace);
  await expect.poll(async () => (await post("other")).status, { timeout: 10_000 }).toBe(404);
  expect((await post(nonce)).status).toBe(200);
  expect(await outcome).toEqual(begun);
});

test("without a request, refuses only what would erase a map", async () => {
  await setPort();
  expect(await restore(replace, 1)).toEqual({ code: unchangedExitCode, text: naming("has not confirmed") });
  expect(await restore(["--part=map"], 1)).toEqual(begun);
  expect(await restore(["--part=job"])).toEqual(begun);
});

test("a deleted pod stops waiting", async () => {
  await setPort();
  const outcome = await restore(replace, undefined, AbortSignal.abort(new Error("SIGTERM")));
  expect(outcome).toEqual({ code: unchangedExitCode, text: naming("SIGTERM") });
});

test("does not wait for an earlier operator", async () => {
  expect(await restore(replace)).toEqual(begun);
});

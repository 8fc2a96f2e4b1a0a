import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { text } from "node:stream/consumers";
import { afterAll, expect, test } from "vitest";
import { startCommand } from "../../../src/jetcluster/core/desired/pod/member-start-script.ts";
import { extractTerminationCause } from "../../../src/jetcluster/core/messages/extract-termination-cause.ts";
import { terminationLog } from "../../../src/lib/pod-template-fragment.ts";
import { desiredContext, hotRestart } from "../../unit/jetcluster/core/desired/desired-fixture.ts";

const directory = mkdtempSync(join(tmpdir(), "jet-start-"));
afterAll(() => rmSync(directory, { recursive: true }));

/**
 * Runs a member's start command as PID 1, as in a container. The `engine` script replaces the engine's start script.
 */
function startAsPidOne(engine: string, context = desiredContext(), message = join(directory, "message")): ChildProcess {
  const own = startCommand(context).slice(0, 4);
  const command = [...own.map((part) => part.replaceAll(terminationLog, message)), "bash", "-c", engine];
  const env = { ...process.env, TMPDIR: mkdtempSync(join(directory, "tmp-")) };
  const [program = "", ...args] = ["unshare", "--pid", "--fork", "--kill-child", "--mount-proc", ...command];
  return spawn(program, args, { env, stdio: ["ignore", "pipe", "pipe"] });
}

/** Sends SIGTERM from outside the container, as the kubelet does. */
function terminate({ pid }: ChildProcess): void {
  process.kill(Number(readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8")), "SIGTERM");
}

test.each([
  ["without volumes", desiredContext()],
  ["with HotRestart", desiredContext({ spec: hotRestart })],
])("a member %s does not start if it receives SIGTERM before the JVM handles signals", async (_, context) => {
  const container = startAsPidOne("echo starting; exec sleep 300", context);
  await once(container.stdout!, "data");
  terminate(container);
  expect(await once(container, "exit")).toEqual([143, null]);
});

test("an engine that handles SIGTERM finishes its shutdown, and the container exits with its exit code", async () => {
  const gracefulShutdownScript = "trap 'sleep 1; exit 7' TERM; echo running; while :; do sleep 0.1; done";
  const container = startAsPidOne(gracefulShutdownScript);
  await once(container.stdout!, "data");
  terminate(container);
  expect(await once(container, "exit")).toEqual([7, null]);
  expect(await once(startAsPidOne("exit 3"), "exit")).toEqual([3, null]);
});

/** Imitates the 5.x start script when the engine rejects its configuration. */
const invalidConfigScript = `
echo 'extraneous key [mapp] is not permitted' >&2
for _ in {1..15}; do echo '	at com.hazelcast.internal.config.YamlConfigSchemaValidator.wrap(YamlConfigSchemaValidator.java:76)' >&2; done
echo 'Usage: hz start [-hV]' >&2
`;

test("writes the engine's last output to both the termination message and the log", async () => {
  const file = join(directory, "termination-log");
  writeFileSync(file, "");
  const container = startAsPidOne(invalidConfigScript, desiredContext(), file);
  const [log] = await Promise.all([text(container.stderr!), once(container, "exit")]);
  expect(log).toContain("mapp");
  expect(readFileSync(file, "utf8")).toBe(log);
  expect(extractTerminationCause(log)).toBe("extraneous key [mapp] is not permitted");
});

test("keeps the engine's log complete if the termination message cannot be written", async () => {
  const container = startAsPidOne(invalidConfigScript, desiredContext(), join(directory, "missing"));
  const [log] = await Promise.all([text(container.stderr!), once(container, "exit")]);
  expect(log.split("\n")).toHaveLength(18);
});

// The first step of every npm script. It must work in a fresh clone, and give a clear error on an older Node, so it is plain
// JavaScript without dependencies. It installs the npm packages and starts the task.
import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";

const root = join(dirname(fileURLToPath(import.meta.url)), "..");
const tasks = {
  demo: "scripts/demo.ts",
  cluster: "test/cluster/main.ts",
  chaos: "test/chaos/main.ts",
  compare: "test/comparison/main.ts",
  conformance: "test/conformance/main.ts",
  check: "scripts/check.ts",
  format: "scripts/format.ts",
  bench: "scripts/bench.ts",
  build: "scripts/build.ts",
  prepare: "scripts/build.ts",
  postpack: "scripts/postpack.ts",
  generate: "scripts/generate.ts",
  release: "scripts/release.ts",
  screenshot: "scripts/screenshot.ts",
  test: "scripts/test.ts",
  "test:cluster": "scripts/test.ts",
  "test:full": "scripts/test.ts",
  "test:unit": "scripts/test.ts",
  "test:sim": "scripts/test.ts",
  "test:integration": "scripts/test.ts",
  "test:e2e": "scripts/test.ts",
  "test:durations": "scripts/update-durations.ts",
  "test:mutation": "scripts/mutate-guards.ts",
};

function fail(message) {
  console.error(message);
  process.exit(2);
}

const readJson = (path) => JSON.parse(readFileSync(join(root, path), "utf8"));

/** A selected part of the tests may not need the cluster, so only a whole task counts. */
function startsCluster(name, [part]) {
  if (name === "cluster") return part === "up";
  if (name === "chaos" || name === "compare") return true;
  return ["demo", "screenshot", "test:cluster", "test:full", "test:e2e"].includes(name) && part === undefined;
}

/** Fails before the npm packages are installed. test/cluster/prerequisites.ts checks the programs' versions later. */
function requireClusterPrerequisites(command) {
  const needed = readJson("test/cluster/needed-programs.json");
  if (process.platform !== "linux" || process.arch !== "x64") fail(`This machine lacks:\n  - ${needed.platform}`);
  const directories = (process.env.PATH ?? "").split(delimiter);
  const isOnPath = (program) => directories.some((directory) => existsSync(join(directory, program)));
  const missing = needed.programs
    .filter(({ program, unless }) => !isOnPath(program) && !(unless && isOnPath(unless)))
    .map(({ program, what, how, commands = [] }) =>
      [`${what} (${program} not found in PATH), ${how}`, ...commands].join("\n      "),
    );
  if (process.getuid() !== 0) missing.unshift(needed.root.replace("COMMAND", command));
  if (missing.length > 0) fail(`This machine lacks:\n${missing.map((one) => `  - ${one}`).join("\n")}`);
}

async function installPackages() {
  const lock = createHash("sha256")
    .update(readFileSync(join(root, "package-lock.json")))
    .digest("hex");
  const mark = join(root, "node_modules", ".installed-from");
  if (existsSync(mark) && readFileSync(mark, "utf8") === lock) return;
  console.log("Installing npm packages …");
  const ticker = setInterval(() => console.log("Still installing npm packages …"), 15_000);
  // The options of the calling command, such as `npm pack --dry-run`, are inherited through the environment.
  const options = ["--no-dry-run", "--no-global", "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error"];
  const npm = spawn("npm", ["ci", ...options], { cwd: root, stdio: "inherit" });
  const [code] = await once(npm, "exit").catch((error) => fail(`npm could not be started: ${error.message}`));
  clearInterval(ticker);
  if (code !== 0) fail("npm ci failed: see above");
  writeFileSync(mark, lock);
}

const [name = "", ...rest] = process.argv.slice(2);
const task = tasks[name];
if (!task) fail(`unknown task "${name}"; valid tasks: ${Object.keys(tasks).join(", ")}`);
if (Number.parseInt(process.versions.node, 10) < 26) fail(`Node.js 26 or newer is needed; this is ${process.version}`);
if (process.platform === "win32") fail("Linux or macOS is needed; on Windows, use WSL");
const command = ["npm run", name, ...(rest.length > 0 ? ["--", ...rest] : [])].join(" ");
if (startsCluster(name, rest)) requireClusterPrerequisites(command);
// npm runs `prepare` at the end of its own installation, but also for `npm pack`, which installs nothing.
if (!["prepare", "postpack"].includes(name) || !existsSync(join(root, "node_modules"))) await installPackages();
const argv = task === "scripts/test.ts" ? [name, ...rest] : rest;
const child = spawn(process.execPath, [join(root, task), ...argv], {
  cwd: root,
  stdio: "inherit",
  env: {
    ...process.env,
    JET_COMMAND: command,
    PATH: [join(root, "node_modules", ".bin"), process.env.PATH].join(delimiter),
  },
});
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => child.kill(signal));
child.on("exit", (code, signal) => process.exit(signal ? 130 : (code ?? 1)));

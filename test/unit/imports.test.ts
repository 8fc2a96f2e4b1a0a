import { readdirSync, readFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { describe, expect, test } from "vitest";

const source = resolve(import.meta.dirname, "../../src");

/** Which part may import which. Every part may import `lib`; anything else must be listed here. */
const allowed: Record<string, readonly string[]> = {
  lib: [],
  jars: [],
  "kubectl-jet": ["cli"],
  "kubectl-complete-jet": ["cli"],
  main: ["operator", "config", "http", "observability"],
  operator: ["jetcluster/controller", "jetjob/controller", "runtime"],
  runtime: ["api", "config", "jars", "kube", "observability"],
  config: ["api"],
  hazelcast: [],
  api: ["hazelcast"],
  "jetcluster/core": ["api", "copies", "hazelcast", "jars"],
  "jetcluster/metrics": ["api", "hazelcast", "observability"],
  "jetcluster/controller": [
    "api",
    "config",
    "engine",
    "hazelcast",
    "jetcluster/core",
    "jetcluster/metrics",
    "kube",
    "observability",
    "runtime",
  ],
  "jetjob/core": ["hazelcast", "api", "jars", "jetcluster/core"],
  "jetjob/metrics": ["api", "observability"],
  "jetjob/controller": [
    "api",
    "config",
    "engine",
    "hazelcast",
    "jetcluster/controller",
    "jetcluster/core",
    "jetjob/core",
    "jetjob/metrics",
    "kube",
    "observability",
    "runtime",
  ],
  kube: [],
  engine: ["hazelcast"],
  copies: [],
  archive: ["api", "copies", "engine", "hazelcast", "terminal"],
  terminal: [],
  cli: [
    "api",
    "config",
    "dashboard",
    "engine",
    "hazelcast",
    "jars",
    "jetcluster/core",
    "jetjob/core",
    "kube",
    "observability",
    "terminal",
    "tunnel",
    "views",
  ],
  dashboard: ["api", "config", "engine", "hazelcast", "jetcluster/core", "jetjob/core", "kube", "tunnel", "views"],
  tunnel: ["api", "engine", "kube"],
  views: ["api", "hazelcast", "jetcluster/core", "jetjob/core"],
  http: ["observability"],
  observability: ["kube"],
};

const files = readdirSync(source, { recursive: true, encoding: "utf8" }).filter((file) => /\.tsx?$/.test(file));

function partForFile(file: string): string {
  return /^(?:jet(?:cluster|job)\/)?[^/.]+/.exec(file)?.[0] ?? "";
}

function readImports(file: string): { specifier: string; typeOnly: boolean }[] {
  const text = readFileSync(join(source, file), "utf8");
  const pattern = /^(import|export)\s+(type\s+)?(?:[^"';]*?\sfrom\s+)?"([^"]+)"/gm;
  return [...text.matchAll(pattern)].map((m) => ({ specifier: m[3] ?? "", typeOnly: m[2] !== undefined }));
}

test("only one file compares the lossless restart mode; all others use its derived properties", () => {
  const comparing = files.filter((file) =>
    /\bmode\s*[!=]==\s*"(Disabled|HotRestart|Archive)"/.test(readFileSync(join(source, file), "utf8")),
  );
  expect(comparing).toEqual(["api/jetcluster/spec/lossless-restart.ts"]);
});

const pureFiles = files.filter((file) =>
  ["jetcluster/core", "jetjob/core", "copies", "hazelcast", "lib", "views"].includes(partForFile(file)),
);

test("every listed part exists", () => {
  expect([...new Set(files.map(partForFile))].sort()).toEqual(Object.keys(allowed).sort());
});

test.each(["kube", "runtime"])("%s knows none of the operator's own kinds", (part) => {
  const inside = files.filter((file) => partForFile(file) === part);
  const specific = /jet-?cluster|jet-operator\.io|ordinal/i;
  expect(inside).not.toEqual([]);
  expect(inside.filter((file) => specific.test(readFileSync(join(source, file), "utf8")))).toEqual([]);
});

/** Whatever else both kinds need belongs in `runtime/`, `api/common/`, `hazelcast/` or `lib/`. */
const clusterModulesForJetJobs = [
  "jetcluster/controller/operator-settings.ts",
  "jetcluster/controller/tls/operator-credentials.ts",
  "jetcluster/controller/watch-jet-jobs.ts",
  "jetcluster/core/desired/archive/read-copy-for-jet-job.ts",
  "jetcluster/core/desired/desired-state-inputs.ts",
  "jetcluster/core/desired/helper-pod-settings.ts",
  "jetcluster/core/desired/helper-pod.ts",
  "jetcluster/core/messages/kubectl-commands.ts",
  "jetcluster/core/model/jobs/cluster-for-jet-jobs.ts",
  "jetcluster/core/model/pods/helper-pod-outcome.ts",
];

test("jetjob/ imports only the listed modules of jetcluster/", () => {
  const imported = files
    .filter((file) => file.startsWith("jetjob/"))
    .flatMap((file) => readImports(file).map(({ specifier }) => join(dirname(file), specifier)))
    .filter((target) => target.startsWith("jetcluster/"));
  expect([...new Set(imported)].sort()).toEqual(clusterModulesForJetJobs);
});

test("only the dashboard command imports from dashboard/", () => {
  const importing = files
    .filter((file) => partForFile(file) === "cli")
    .filter((file) => readImports(file).some(({ specifier }) => specifier.includes("/dashboard/")));
  expect(importing).toEqual(["cli/commands/dashboard.ts"]);
});

describe.each(["status", "plan/checks"])("core/%s", (folder) => {
  const core = join(source, "jetcluster/core");

  test("imports only checks/ and step/ from plan/, so that it does not depend on any rule", () => {
    const imported = files
      .filter((file) => file.startsWith(`jetcluster/core/${folder}/`))
      .flatMap((file) =>
        readImports(file).map(({ specifier }) => relative(core, resolve(source, dirname(file), specifier))),
      )
      .filter((target) => target.startsWith("plan/"));
    expect(imported).not.toEqual([]);
    expect(imported.filter((target) => !/^plan\/(checks|step)\//.test(target))).toEqual([]);
  });
});

describe("imports", () => {
  test.each(files)("%s imports only from the allowed parts", (file) => {
    const part = partForFile(file);
    expect(allowed, `src/${part} is not a known part`).toHaveProperty(part);
    const wrong = readImports(file)
      .filter(({ specifier }) => specifier.startsWith(".") && !specifier.endsWith(".json"))
      .map(({ specifier }) => partForFile(relative(source, resolve(dirname(join(source, file)), specifier))))
      .filter((target) => target !== part && target !== "lib" && !allowed[part]?.includes(target));
    expect(wrong).toEqual([]);
  });

  test.each(pureFiles)("%s is pure: no I/O, no clock, no randomness", (file) => {
    const text = readFileSync(join(source, file), "utf8");
    const runtime = readImports(file).filter((i) => !i.typeOnly && !i.specifier.startsWith("."));
    const pure = ["zod", "yaml", "node:crypto"];
    expect(runtime.map((i) => i.specifier).filter((s) => !pure.includes(s))).toEqual([]);
    expect(text).not.toMatch(/Date\.now\(|new Date\(\)|Math\.random\(|setTimeout\(|process\.\w/);
  });
});

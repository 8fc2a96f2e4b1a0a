import { describe, expect, test } from "vitest";
import { jetClusterSpec } from "../../../../src/api/jetcluster/jet-cluster.ts";
import { parseTask } from "../../../../src/archive/job/arguments.ts";
import { type ArchiveTask, archiveJob } from "../../../../src/jetcluster/core/desired/archive/archive-job.ts";
import { desiredContext } from "../../jetcluster/core/desired/desired-fixture.ts";

const nonce = "0123456789abcdef";
const digest = "ab".repeat(32);
const cluster = { clusterName: "orders", mapStores: { orders: true, "$(HOSTNAME)": false } };

function jobArguments(task: ArchiveTask, archive: object = {}): string[] {
  const losslessRestart = { mode: "Archive" as const, archive: { storage: { size: "1Gi" }, ...archive } };
  expect(jetClusterSpec.safeParse({ losslessRestart }).success).toBe(true);
  const job = archiveJob(desiredContext({ spec: { losslessRestart } }), task);
  // Unescape the arguments as Kubernetes does before it passes them to the container.
  return (job.spec?.template.spec?.containers[0]?.args ?? []).map((argument) => argument.replaceAll("$$", () => "$"));
}

describe("the arguments of the archive Job", () => {
  test("are parsed as the operator writes them for a save", () => {
    const task: ArchiveTask = { kind: "save", nonce, ...cluster, size: 3, members: ["10.0.0.1", "fd00::2"] };
    const [subcommand, ...rest] = jobArguments(task, { keep: 4, maps: { exclude: ["scratch", "tmp*"] } });
    expect(subcommand).toBe("save");
    expect(parseTask("save", rest)).toMatchObject({
      kind: "save",
      nonce,
      clusterName: "orders",
      size: 3,
      keep: 4,
      directory: "/archive",
      uid: "uid-of-orders",
      owner: { namespace: "shop", name: "orders" },
      members: [
        { host: "10.0.0.1", port: 5701 },
        { host: "fd00::2", port: 5701 },
      ],
      exclude: ["scratch", "tmp*"],
      mapStores: cluster.mapStores,
    });
  });

  test("are parsed as the operator writes them for a restore", () => {
    const task: ArchiveTask = {
      kind: "restore",
      nonce,
      ...cluster,
      size: 5,
      members: ["10.0.0.1"],
      generation: 7,
      digest,
    };
    const [subcommand, ...rest] = jobArguments(task);
    expect(subcommand).toBe("restore");
    expect(parseTask("restore", rest)).toMatchObject({ kind: "restore", nonce, generation: 7, digest, size: 5 });
    expect(parseTask("restore", rest)).not.toHaveProperty("mostQuorum");
    const [check, ...read] = jobArguments({ ...task, kind: "check", members: [] });
    expect(check).toBe("check");
    expect(parseTask("check", read)).toMatchObject({ kind: "check", nonce, generation: 7, digest, members: [] });
    const [, ...lowered] = jobArguments({ ...task, mostQuorum: 2 });
    expect(parseTask("restore", lowered)).toMatchObject({ kind: "restore", mostQuorum: 2 });
    expect(parseTask("restore", [...rest, "--jobs=AsSnapshots"])).toMatchObject({ jobs: "AsSnapshots" });
  });

  test("set the rate limit of a backup", () => {
    const [, ...save] = jobArguments({ kind: "save", nonce, ...cluster, size: 3, members: ["10.0.0.1"] });
    expect(parseTask("backup", save)).toMatchObject({ kind: "backup", nonce, size: 3, keep: 2 });
    expect(parseTask("backup", save)).not.toHaveProperty("bytesPerSecond");
    const limited = [...save, "--bytes-per-second=5000000"];
    expect(parseTask("backup", limited)).toMatchObject({ bytesPerSecond: 5_000_000 });
    expect(() => parseTask("backup", [...save, "--bytes-per-second=0"])).toThrow(/--bytes-per-second "0"/);
    expect(() => parseTask("save", limited)).toThrow(/bytes-per-second/);
  });

  test("give a restore the deadline that the user configured", () => {
    const losslessRestart = { mode: "Archive" as const, archive: { storage: { size: "1Gi" }, deadlineSeconds: 77 } };
    const task: ArchiveTask = {
      kind: "restore",
      nonce,
      ...cluster,
      size: 3,
      members: ["10.0.0.1"],
      generation: 7,
      digest,
    };
    expect(archiveJob(desiredContext({ spec: { losslessRestart } }), task).spec?.activeDeadlineSeconds).toBe(77);
  });

  const validArguments = jobArguments({
    kind: "restore",
    nonce,
    ...cluster,
    size: 3,
    members: ["10.0.0.1"],
    generation: 7,
    digest,
  }).slice(1);
  const withFlag = (name: string, value: string) =>
    validArguments.map((flag) => (flag.startsWith(`--${name}=`) ? `--${name}=${value}` : flag));

  test.each([
    ["an invalid nonce", withFlag("nonce", "x"), /--nonce "x"/],
    ["an invalid digest", withFlag("digest", "abc"), /--digest "abc"/],
    ["an invalid generation", withFlag("generation", "0"), /--generation "0"/],
    ["an invalid quorum", [...validArguments, "--most-quorum=0"], /--most-quorum "0"/],
    ["a member without a port", withFlag("member", "10.0.0.1"), /--member \["10.0.0.1"\]/],
    ["no member", validArguments.filter((flag) => !flag.startsWith("--member=")), /missing --member/],
    ["a flag of another task", [...validArguments, "--keep=2"], /keep/],
    ["an unknown flag", [...validArguments, "--colour=red"], /--colour/],
  ])("are rejected for %s, naming the flag and the value", (_, argv, message) => {
    expect(() => parseTask("restore", argv)).toThrow(message);
  });
});

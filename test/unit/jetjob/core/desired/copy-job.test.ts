import { describe, expect, test } from "vitest";
import { jetJobKind } from "../../../../../src/api/jetjob/labels-annotations-and-names.ts";
import { spec } from "../../../../../src/api/jetjob/spec.ts";
import { parseTask } from "../../../../../src/archive/job/arguments.ts";
import { copyJob } from "../../../../../src/jetjob/core/desired/copy-job.ts";
import { desiredContext } from "../../../jetcluster/core/desired/desired-fixture.ts";

const jobId = "0a1b-2c3d-4e5f-0001";
const built = copyJob(
  {
    job: {
      apiVersion: jetJobKind.apiVersion,
      kind: jetJobKind.kind,
      metadata: { name: "fraud", namespace: "shop", uid: "uid-of-fraud", resourceVersion: "3", generation: 1 },
      spec: spec.parse({ cluster: "orders", sql: { statement: "SINK INTO alerts SELECT * FROM payments" } }),
    },
    cluster: desiredContext({ spec: { backupCount: 2 } }),
    clusterName: "orders-$(HOSTNAME)",
  },
  { task: "copy", attempt: 4, jobId, snapshot: "fraud.r2" },
);
const pod = built.spec!.template.spec!;
const [command, ...args] = pod.containers[0]!.args!;

describe("the Job that copies a snapshot", () => {
  test("runs the archive program in the operator's image, without the archive volume and without a deadline", () => {
    expect(built.metadata?.name).toBe("fraud-copy-4");
    expect(pod.containers).toMatchObject([
      { name: "main", image: "example/jet-operator:1.2.3", command: expect.arrayContaining(["/app/archive.mjs"]) },
    ]);
    expect(pod.volumes).toEqual([{ name: "tmp", emptyDir: {} }]);
    expect(built.spec).not.toHaveProperty("activeDeadlineSeconds");
  });

  test("passes arguments that the program parses, escaped so that Kubernetes expands no variable", () => {
    expect(command).toBe("copy-snapshot");
    expect(parseTask("copy-snapshot", args)).toEqual({
      kind: "copy-snapshot",
      clusterName: "orders-$$(HOSTNAME)",
      members: [],
      membersOf: { name: expect.stringMatching(/^orders-/), port: 5701 },
      backupCount: 2,
      jobId,
      snapshot: "fraud.r2",
      reportKey: "uid-of-fraud/4",
    });
  });

  test.each([
    ["--job-id=7", /--job-id "7": must be four groups/],
    ["--snapshot=", /--snapshot "": must not be empty/],
    ["--backup-count=7", /--backup-count "7": must be between 0 and 6/],
    ["--directory=/archive", /--directory cannot be used with copy-snapshot/],
  ])("is rejected by the program with %s", (argument, message) => {
    expect(() => parseTask("copy-snapshot", [...args, argument])).toThrow(message);
  });

  test("is rejected by the program without members", () => {
    const others = args.filter((argument) => !argument.startsWith("--members-of"));
    expect(() => parseTask("copy-snapshot", others)).toThrow(/copy-snapshot: missing --members-of/);
  });
});

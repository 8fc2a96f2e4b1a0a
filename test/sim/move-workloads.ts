import type { JetClusterSpecInput } from "../../src/api/jet-cluster.ts";
import { volumeActs } from "./archive-person.ts";
import { followUpgrade } from "./move-person.ts";
import { type Act, edit, rests, submit, suspendJob, works } from "./person.ts";
import type { Workload } from "./workloads.ts";
import type { World } from "./world.ts";

const archived: JetClusterSpecInput = {
  replicas: 3,
  losslessRestart: { mode: "Archive", archive: { storage: { size: "10Gi" }, keep: 1 } },
};
const restored = { ...archived, replicas: 5, restoreFrom: { s3: { bucket: "backups", prefix: "shop/old" } } };
const restoredOrEmpty: JetClusterSpecInput = {
  ...archived,
  restoreFrom: { ...restored.restoreFrom, ifNoBackup: "StartEmpty" },
};

const atOnce = (says: string, act: Act["act"]): Act => ({ says, act, when: () => true, pause: [0, 0] });
const follows = atOnce("follows what status says", followUpgrade);
const jobs = [
  submit("protected", { protected: true }, { when: rests }),
  submit("fixed", { protected: false, autoScaling: false }),
  submit("stateless", { protected: false, guaranteed: false }),
  volumeActs.writers(),
  follows,
];
const upgrade = edit({ version: "5.7.0" }, { when: works });
const starts = ({ ledger }: World) => ledger?.operation?.kind === "Start";
const hasBackup = (rested: readonly string[]) =>
  atOnce("has a backup of 5.5.0 in a bucket", ({ archiveTruth, bucket, timeline }) =>
    archiveTruth.beginsWith(bucket.fill("5.5.0", rested, timeline.now - 3_600_000)),
  );
const bucketRefuses = (refuses: boolean) =>
  atOnce(refuses ? "has wrong credentials" : "corrects the credentials", ({ bucket }) => {
    bucket.refuses = refuses;
  });

/** State moves to another minor version of the engine, or from a bucket to a new cluster. */
export const moveWorkloads: readonly Workload[] = [
  { name: "bucket: a new cluster of another size", spec: restored, acts: [hasBackup(["mine"]), volumeActs.writers()] },
  {
    name: "bucket: it refuses at first, and the cluster has a newer engine",
    spec: { ...restored, replicas: 3, version: "5.7.0" },
    acts: [hasBackup([]), bucketRefuses(true), follows, { ...bucketRefuses(false), pause: [20_000, 50_000] }],
  },
  {
    name: "bucket: an empty bucket starts an empty cluster",
    spec: restoredOrEmpty,
    acts: [submit("protected", { protected: true }, { when: rests }), volumeActs.writers()],
  },
  {
    name: "bucket: wrong credentials do not count as an empty bucket",
    spec: restoredOrEmpty,
    acts: [hasBackup([]), bucketRefuses(true), { ...bucketRefuses(false), pause: [20_000, 50_000] }],
  },
  { name: "upgrade: from 5.5", spec: { ...archived, version: "5.5.0" }, acts: [...jobs, upgrade] },
  { name: "upgrade: from 4.5", spec: { ...archived, version: "4.5.4" }, acts: [...jobs, upgrade] },
  {
    name: "upgrade: the new version does not come up, and is taken back",
    spec: { ...archived, version: "5.5.0" },
    acts: [
      ...jobs,
      suspendJob("protected", { when: works }),
      atOnce("has no image of 5.7.0", ({ kubelet }) => {
        kubelet.unavailable = "5.7.0";
      }),
      edit({ version: "5.7.0" }),
      edit({ version: "5.5.0" }, { when: starts, pause: [10_000, 60_000] }),
    ],
  },
];

import type { JetClusterSpecInput } from "../../src/api/jetcluster/jet-cluster.ts";
import { archiveActions } from "./archive-user-actions.ts";
import { acceptResume, followUpgrade } from "./move-user-actions.ts";
import { allJobsRun, edit, isSteady, submit, suspendJob, type UserAction } from "./user-actions.ts";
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

const immediateAction = (message: string, act: UserAction["act"]): UserAction => ({
  message,
  act,
  when: () => true,
  pause: [0, 0],
});
const followStatusInstructions = immediateAction("follows what status says", followUpgrade);
const jobs = [
  submit("protected", { protected: true }, { when: isSteady }),
  submit("fixed", { protected: false, autoScaling: false }),
  submit("stateless", { protected: false, guaranteed: false }),
  archiveActions.writers(),
  followStatusInstructions,
];
const upgrade = edit({ version: "5.7.0" }, { when: allJobsRun });
const isStarting = ({ ledger }: World) => ledger?.operation?.kind === "Start";
const isRefusedAs =
  (check: string) =>
  ({ cluster }: World) =>
    cluster?.status?.blockedBy?.[0]?.check === check;
const hasBackup = (rested: readonly string[]) =>
  immediateAction("has a backup of 5.5.0 in a bucket", ({ archiveTruth, bucket, timeline }) =>
    archiveTruth.beginsWith(bucket.fill("5.5.0", rested, timeline.now - 3_600_000)),
  );
const setBucketAccessDenied = (refuses: boolean) =>
  immediateAction(refuses ? "has wrong credentials" : "corrects the credentials", ({ bucket }) => {
    bucket.refuses = refuses;
  });

const migrated = { ...archived, suspend: true, restoreFrom: { cluster: { address: "old", clusterName: "dev" } } };
const startAfterCopy = edit({ suspend: false }, { when: ({ cluster }) => cluster?.status?.migration !== undefined });
const letJobsRun: UserAction = {
  ...immediateAction("lets the jobs run", acceptResume),
  when: isSteady,
  pause: [60_000, 120_000],
};

/** Workloads that move state to another minor version of the engine, or from a bucket or an unmanaged cluster to a new cluster. */
export const moveWorkloads: readonly Workload[] = [
  {
    name: "bucket: a new cluster of another size",
    spec: restored,
    acts: [hasBackup(["mine"]), archiveActions.writers(), letJobsRun],
  },
  {
    name: "bucket: jobs stay suspended through a rolling update, until the user resumes them",
    spec: {
      ...archived,
      restoreFrom: { azure: { account: "shop", container: "backups" }, name: "latest", suspendJobs: true },
    },
    acts: [hasBackup(["mine"]), edit({ jvm: { heapPercent: 50 } }, { when: isSteady }), letJobsRun],
  },
  {
    name: "bucket: access is denied at first, and the cluster has a newer engine",
    spec: { ...archived, version: "5.7.0", restoreFrom: { ...restored.restoreFrom, suspendJobs: false } },
    acts: [
      hasBackup([]),
      setBucketAccessDenied(true),
      followStatusInstructions,
      { ...setBucketAccessDenied(false), pause: [20_000, 50_000] },
    ],
  },
  {
    name: "bucket: an empty bucket starts an empty cluster",
    spec: restoredOrEmpty,
    acts: [submit("protected", { protected: true }, { when: isSteady }), archiveActions.writers()],
  },
  {
    name: "bucket: wrong credentials do not count as an empty bucket",
    spec: restoredOrEmpty,
    acts: [
      hasBackup([]),
      setBucketAccessDenied(true),
      { ...setBucketAccessDenied(false), pause: [20_000, 50_000] },
      letJobsRun,
    ],
  },
  { name: "upgrade: from 5.5", spec: { ...archived, version: "5.5.0" }, acts: [...jobs, upgrade] },
  { name: "upgrade: from 4.5", spec: { ...archived, version: "4.5.4" }, acts: [...jobs, upgrade] },
  {
    name: "upgrade: a version without an image is refused, and is corrected",
    spec: { ...archived, version: "5.5.0" },
    acts: [
      immediateAction("has no image of 5.9.0", ({ kubelet, archivePods }) => {
        kubelet.unavailable = "5.9.0";
        archivePods.missingVersion = "5.9.0";
      }),
      ...jobs,
      edit({ version: "5.9.0" }, { when: allJobsRun }),
      edit({ allowUntestedVersion: "5.9", tls: { mode: "Required" } }, { when: isRefusedAs("UntestedVersion") }),
      edit({ version: "5.7.0" }, { when: isRefusedAs("RestartWaits") }),
    ],
  },
  {
    name: "upgrade: the new version does not start, and is reverted",
    spec: { ...archived, version: "5.5.0" },
    acts: [
      ...jobs,
      suspendJob("protected", { when: allJobsRun }),
      immediateAction("has no room for members of 5.7.0", ({ kubelet }) => {
        kubelet.unavailable = "5.7.0";
      }),
      edit({ version: "5.7.0" }),
      edit({ version: "5.5.0" }, { when: isStarting, pause: [10_000, 60_000] }),
    ],
  },
  {
    name: "migration: jobs stay suspended until the user resumes them",
    spec: migrated,
    acts: [hasBackup(["mine"]), startAfterCopy, letJobsRun],
  },
  {
    name: "migration: the source cannot be reached at first, and the cluster has a newer engine",
    spec: { ...migrated, version: "5.7.0" },
    acts: [
      hasBackup([]),
      setBucketAccessDenied(true),
      { ...setBucketAccessDenied(false), pause: [20_000, 50_000] },
      followStatusInstructions,
      startAfterCopy,
      letJobsRun,
    ],
  },
];

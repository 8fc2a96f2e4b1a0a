import type { JobBlockReason } from "../../../../src/api/reasons/job-reasons.ts";
import type { JobFlow } from "../../../../src/hazelcast/job-flow.ts";
import type { JobObservation } from "../../../../src/jetjob/core/model/observation.ts";
import { canceled, created, edit, failed, runningJob, sql, unavailable } from "./job-fixture.ts";
import { runUntil, settle } from "./run-planner.ts";
import {
  canceling,
  copying,
  edited,
  firstJobId,
  prepared,
  preparing,
  rolledBack,
  sent,
  stable,
  verifying,
} from "./situations.ts";

const suspended = edit(stable, { job: { status: "SUSPENDED" } });
const doubt = (state: "Incomplete" | "Unchecked") => ({ cluster: { doubtfulSnapshots: { [firstJobId]: state } } });
const sqlUpgrade = runUntil("wait WaitingForLock", settle(created, { spec: sql("alerts") }), { spec: sql("alarms") });
const unloadable = { ...canceled, wasCanceled: false, error: "ClassNotFoundException" };

const futureRecords = { occasion: "", at: 0, lines: ["9999999999999 offset 7 in partition 2 of topic pay"] };
const droppingAll: JobFlow = {
  ...{ executionId: "e", collectedAt: 0, sampledMillis: 0, quietMillis: 0, itemsIn: 10, itemsOut: 0 },
  ...{ stages: [], waitingAt: undefined, stuckMillis: 0 },
  futureWatermark: { stage: "window", received: 10, dropped: 10, droppedInRow: 10 },
};

/** For each reason, an observation that has it, and the names that its explanation must contain. */
export const blockedSituations: Record<JobBlockReason, readonly [JobObservation, ...names: string[]]> = {
  AwaitingTurn: [
    edit(stable, {
      spec: { suspend: true },
      cluster: { ...unavailable("Busy"), isChanging: true, givesTurns: true },
      engine: { problem: "2 of 3 members are connected", isMajority: true },
    }),
    "2 of 3",
  ],
  Canceling: [edit(canceling, { job: { status: "COMPLETING" } }), "COMPLETING"],
  ClusterBusy: [edit(edited, { cluster: unavailable("Busy") }), "orders"],
  ClusterNotFound: [edit(stable, { observation: { cluster: undefined } }), "spec.cluster", "orders", "shop"],
  ClusterStateLost: [edit(edited, { cluster: unavailable("StateLost") }), "orders"],
  ClusterStopped: [edit(stable, { cluster: unavailable("Stopped"), engine: { jobs: [] } }), "orders"],
  ClusterUnavailable: [edit(stable, { observation: { engine: { known: false, reason: "timeout" } } }), "timeout"],
  CopyFailed: [settle(copying, { helperFailure: "out of heap" }), "out of heap"],
  CopyUnavailable: [
    settle(stable, {
      spec: { startFrom: { token: "1", copy: { cluster: "staging", original: "Gone" } } },
      observation: { sourceVolume: "NotAllowed" },
    }),
    "staging",
    "spec.jobs.allowJetJobs",
  ],
  Copying: [copying, "fraud.r2"],
  EngineUpgradePending: [edit(edited, { cluster: { pendingVersion: "5.8.0" } }), "5.7.0", "5.8.0"],
  FindingNotAccepted: [
    settle(prepared, { preparation: { risks: [{ stage: "it's a list", kind: "RepeatedItems" }] } }),
    "RepeatedItems:it's a list",
    "spec.acceptFindings",
  ],
  HeldByCluster: [edit(suspended, { cluster: { clusterResumedJobs: [firstJobId] } }), "spec.jobs.resume"],
  JetJobsNotAllowed: [edit(stable, { cluster: { allowsJetJobs: false } }), "spec.jobs.allowJetJobs", "orders"],
  JobFailed: [settle(stable, { job: failed("boom") }), "boom"],
  JobNotRunning: [edit(stable, { job: { status: "STARTING" } }), "STARTING"],
  LedgerNameTaken: [edit(stable, { observation: { ledger: { kind: "foreign" } } }), "fraud-job-ledger"],
  LedgerTooNew: [edit(stable, { observation: { ledger: { kind: "tooNew", version: 7 } } }), "7"],
  NameInUse: [settle(created, { engine: { jobs: [runningJob("foreign")] } }), "foreign", "spec.adopt"],
  NoGuarantee: [settle(prepared, { preparation: { guarantee: "NONE" } }), "spec.config.processingGuarantee"],
  OperatorImageUnknown: [settle(prepared, { cluster: { hasOperatorImage: false } }), "--archive-image"],
  PreparationFailed: [settle(preparing, { helperFailure: "main threw" }), "main threw"],
  Preparing: [preparing, "fraud-prepare-"],
  RequestRejected: [
    edit(edited, { observation: { rejectedRequests: [{ object: "JetJob/fraud", message: "exceeded quota" }] } }),
    "exceeded quota",
  ],
  RolledBack: [rolledBack, "revision 2", "revision 1", "boom"],
  SkipsUnconfirmed: [
    settle(created, { spec: { kafka: { skip: [{ topic: "pay", partition: 0, offset: 3 }] } } }),
    "spec.kafka.skip",
    "offset 3",
  ],
  SnapshotDamaged: [settle(stable, { job: failed("State for job 'fraud' is corrupted") }), "spec.startFrom"],
  SnapshotIncomplete: [settle(prepared, doubt("Incomplete")), "lose-snapshot-entries:2"],
  SnapshotNotFound: [
    settle(stable, { spec: { startFrom: { snapshot: "typo", token: "1" } } }),
    "typo",
    "spec.startFrom",
  ],
  SnapshotsOverdue: [edit(stable, { details: { snapshotsOverdueSince: stable.now } }), "12:00:00"],
  SnapshotUnchecked: [edit(stable, doubt("Unchecked"), { spec: { suspend: true } }), "lose-snapshot-entries:1"],
  SqlNotSupported: [settle(created, { spec: sql("alerts"), cluster: { version: "4.5.4" } }), "spec.sql", "4.5.4"],
  SqlStateUnverified: [settle(sqlUpgrade, { preparation: { sqlState: ["KeyedWindow"] } }), "keep-sql-state:2"],
  StageBlocked: [
    edit(stable, {
      details: { takesSnapshots: false },
      status: { jobId: firstJobId, flow: { blocked: { since: "2026-01-01T12:00:00Z", stage: "audit" } } },
    }),
    "audit",
  ],
  StagesAmbiguous: [
    settle(prepared, { engine: { statefulVertices: ["count"] }, preparation: { vertices: ["count", "count-2"] } }),
    "count-2",
  ],
  StartNotPossible: [
    settle(stable, { spec: { startFrom: { time: "2999-01-01T00:00:00Z", token: "1" } } }),
    "2999-01-01T00:00:00Z",
  ],
  StateLost: [edit(stable, { job: canceled }), firstJobId, "spec.startFrom"],
  StateWouldBeDropped: [settle(prepared, { engine: { statefulVertices: ["sum"] } }), "sum", "spec.upgrade.dropStateOf"],
  SubmissionFailed: [settle(runUntil("wait Verifying", created), { job: unloadable }), "ClassNotFoundException"],
  Submitting: [sent, "revision 2"],
  Suspending: [edit(copying, { job: { status: "COMPLETING" } }), "COMPLETING"],
  TooManyJetJobs: [settle(created, { cluster: { olderJetJobs: 100 } }), "100"],
  Verifying: [verifying, "RUNNING"],
  ViewSettling: [edit(suspended, { engine: { stableSince: stable.now } }), "spec.splitBrain.settleSeconds"],
  WaitingForLock: [edit(prepared, { cluster: { lock: { name: "billing", uid: "other", token: "1" } } }), "billing"],
  WatermarkInFuture: [
    edit(stable, { observation: { flow: droppingAll }, details: { kafka: { futureRecords } } }),
    "window",
    "offset 7 in partition 2",
    "--reset-watermark",
  ],
};

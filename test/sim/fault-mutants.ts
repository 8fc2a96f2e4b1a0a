import type { Observation } from "../../src/jetcluster/core/model/observation.ts";
import { waitFor } from "../../src/jetcluster/core/plan/step/step.ts";
import type { JsonPatchOperation, KubeClient } from "../../src/kube/client/client.ts";
import { apiError, ForbiddenError } from "../../src/kube/errors.ts";
import type { KubeObject } from "../../src/kube/resource-types.ts";
import { type Mutant, mutateEffect, mutateObservation, observedLedger, withoutLastCheck } from "./mutants.ts";
import type { Planner } from "./operator.ts";
import { edit, isSteady, type UserAction } from "./user-actions.ts";

const shutDownNodeDuringLeave: UserAction = {
  message: "shuts down the node of pod 1",
  when: ({ engine }) => engine.joined.some(({ phase }) => phase === "leaving"),
  pause: [0, 0],
  act: ({ kubelet, pods }) => kubelet.shutDownNodeOf(pods[1]!),
};

/**
 * Mutants that mishandle interference: a command from another client, a network split, a manual edit or a rejected
 * write.
 */
export const faultMutants: readonly Mutant[] = [
  {
    name: "a scale-down lets all members leave at once",
    caughtBy: "noLossCausedByOperator",
    plan: mutateEffect((effect) => (effect.kind === "Scale" && effect.to === 4 ? { ...effect, to: 0 } : effect)),
    workloads: [
      {
        name: "shrink without an archive",
        spec: { replicas: 5, losslessRestart: { mode: "Disabled" } },
        acts: [edit({ replicas: 3 }, { when: isSteady })],
        without: { holdsMembers: "The agent would keep the members until the operator notices its mistake." },
      },
    ],
  },
  {
    name: "a rolling update kills a member while another one hands its data over by itself",
    caughtBy: "noLossCausedByOperator",
    client: killLastPod,
    faults: [],
    workloads: [
      {
        name: "a node shuts down during a rolling update without backups",
        spec: { replicas: 5, backupCount: 0 },
        acts: [edit({ jvm: { heapPercent: 50 } }, { when: isSteady }), shutDownNodeDuringLeave],
        without: { holdsMembers: "The members must leave at once, so that their handovers overlap." },
      },
    ],
  },
  {
    name: "a stop does not recheck the cluster state before it ends",
    caughtBy: "stopOnlyWhenPassive",
    plan: mutateEffect(withoutLastCheck),
    workloads: ["ACTIVE right before"],
  },
  {
    name: "a start ends while a PASSIVE request may still take effect",
    caughtBy: "finishOnlyWhenComplete",
    plan: mutateObservation(nothingCompletes),
    workloads: ["ledger removed while it stops"],
  },
  {
    name: "a rejected PASSIVE request is assumed to have had no effect",
    caughtBy: "endStateIsCorrect",
    plan: mutateObservation(asIfChanged),
    workloads: ["on the way to PASSIVE", "when PASSIVE is requested"],
  },
  {
    name: "the operator waits for a PASSIVE side of a split",
    caughtBy: "converges",
    plan: waitForPassiveSide,
    workloads: ["side stays PASSIVE"],
  },
  {
    name: "manual edits of the pod template are not reverted",
    caughtBy: "endStateIsCorrect",
    client: withoutDriftRepair,
    workloads: ["pod template edited manually"],
  },
  {
    name: "a rejected request is treated as an outage",
    caughtBy: "rejectionsAreReported",
    client: rejectionAsOutage,
    faults: ["writes fail"],
    workloads: ["grow", "stop and"],
  },
];

/** Pretends that the cluster state changed and came back, although it was ACTIVE all the time. */
function asIfChanged(observation: Observation): Observation {
  const { members } = observation;
  const active = members.every((member) => member.known && member.clusterState === "ACTIVE");
  if (!active || observedLedger(observation)?.operation?.step !== "Reactivating") return observation;
  return { ...observation, members: members.map((member) => ({ ...member, clusterState: "NO_MIGRATION" as const })) };
}

function nothingCompletes(observation: Observation): Observation {
  const { jobs, statefulSet } = observation;
  const starting = statefulSet?.ledger.kind === "ledger" && statefulSet.ledger.ledger.operation?.kind === "Start";
  if (!jobs?.known || !starting) return observation;
  const running = jobs.jobs.map((job) => (job.status === "COMPLETING" ? { ...job, status: "RUNNING" as const } : job));
  return { ...observation, jobs: { ...jobs, jobs: running } };
}

function waitForPassiveSide(plan: Planner): Planner {
  return (observation) => {
    const step = plan(observation);
    const side = step.kind === "blocked" ? step.by.find(({ check }) => check === "PassiveSide") : undefined;
    return side ? waitFor(side) : step;
  };
}

/** Drops the writes that revert drift. They are the only writes that change the template without the ledger. */
function withoutDriftRepair(client: KubeClient): KubeClient {
  return {
    ...client,
    jsonPatch: async <T>(...call: Parameters<KubeClient["jsonPatch"]>) => {
      const [ref, operations] = call;
      const template = (operations as readonly JsonPatchOperation[]).some(({ path }) => path === "/spec/template");
      const ledger = (operations as readonly JsonPatchOperation[]).some(({ path }) => path.includes("ledger"));
      return template && !ledger ? ((await client.get<KubeObject>(ref)) as T) : client.jsonPatch<T>(...call);
    },
  };
}

function rejectionAsOutage(client: KubeClient): KubeClient {
  const outage = async <T>(call: Promise<T>): Promise<T> => {
    try {
      return await call;
    } catch (error) {
      if (error instanceof ForbiddenError) throw apiError("a write", 503, { reason: "ServiceUnavailable" });
      throw error;
    }
  };
  return {
    ...client,
    apply: (...call) => outage(client.apply(...call)),
    create: (...call) => outage(client.create(...call)),
    jsonPatch: (...call) => outage(client.jsonPatch(...call)),
    delete: (...call) => outage(client.delete(...call)),
  };
}

/** Gives the first pod that a rolling update of five members replaces no time for its handover. */
function killLastPod(client: KubeClient): KubeClient {
  const hurried = { graceMillis: 600 };
  return {
    ...client,
    delete: (ref, how, ...rest) => client.delete(ref, ref.name.endsWith("-4") ? { ...how, ...hurried } : how, ...rest),
  };
}

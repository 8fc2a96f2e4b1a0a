import { restartCommand } from "../evidence/commands.ts";
import type { Observation, PodFacts } from "../evidence/observation.ts";
import { addressText, inUse, reachedAt } from "../evidence/placement.ts";
import { desiredReplicas } from "../evidence/sizes.ts";
import { addressesGiven } from "../plan/placement.ts";
import { type Assessment, explain, ofStopped, type Verdict } from "./assessment.ts";

const type = "ExternalAccessReady";

/**
 * Applies only with `externalAccess`. True if each member advertises the address of its Service, and some range of
 * client addresses is admitted.
 */
export function externalAccessReady(a: Assessment): Verdict {
  return ofStopped(a, type) ?? { type, ...verdictOf(a.observation) };
}

function verdictOf(observation: Observation): Omit<Verdict, "type"> {
  const { cluster, pods } = observation;
  const pending = addressesGiven(observation, desiredReplicas(cluster.spec));
  if (pending) return { status: "False", reason: pending.check, message: explain(pending) };
  if (pods.length === 0 || pods.some((pod) => inUse(pod, "public-address") === undefined)) {
    return {
      status: "False",
      reason: "AddressNotInUse",
      message: "Not every member has been started with its public address yet.",
    };
  }
  const moved = pods.filter((pod) => hasMoved(observation, pod)).map(({ name }) => name);
  if (moved.length > 0) {
    const message = `The Service of ${moved.join(", ")} has another address than the member gives to clients. Unless members are being replaced already: ${restartCommand(cluster.metadata)}`;
    return { status: "False", reason: "AddressChanged", message };
  }
  const { policy, clients } = cluster.spec.network;
  if (policy === "Restricted" && !clients.some(({ ipBlock }) => ipBlock)) {
    const message = "No client outside Kubernetes is admitted: add its addresses to spec.network.clients as ipBlock.";
    return { status: "False", reason: "NoRangeAdmitted", message };
  }
  return {
    status: "True",
    reason: "AddressesInUse",
    message: "Each member gives clients its address in status.members[].publicAddress.",
  };
}

function hasMoved(observation: Observation, pod: PodFacts): boolean {
  const [now, given] = [reachedAt(observation, pod.ordinal), inUse(pod, "public-address")];
  if (!now) return false;
  return now.host === undefined ? !given?.endsWith(`:${now.port}`) : given !== addressText(now.host, now.port);
}

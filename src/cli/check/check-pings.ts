/** Finds out whether the members can tell a dead node from a paused JVM. */

import type { V1Pod } from "@kubernetes/client-node";
import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import { port } from "../../api/jetcluster/labels-annotations-and-names.ts";
import {
  hasOwnDetector,
  pingDetectorOptions,
  usesPings,
} from "../../jetcluster/core/desired/engine-config/ping-detector.ts";
import { execInPod } from "../../kube/client/exec-in-pod.ts";
import { ForbiddenError } from "../../kube/errors.ts";
import type { Session } from "../api-server-session.ts";
import { Refused } from "../errors.ts";
import { listReadyMembers } from "./check-member-port.ts";
import type { Finding } from "./checklist.ts";

/** Connects to port `$0` of the address `$1`, as Java's ping does. Nothing listens there, so the right answer is a refusal. */
export const pingScript = `
export LC_ALL=C
exec 4< <(exec 2>&1; exec 3<>"/dev/tcp/$1/$0" && echo connected)
read -r -t 5 -d '' output <&4
kill $! 2>/dev/null
case "$output" in
  *refused*) echo refused ;;
  connected*) echo connected ;;
  *) echo blocked ;;
esac`;

const price =
  "With Ping, a network outage of 10 s can destroy jobs, undo acknowledged writes and bring deleted entries back. " +
  "Remove spec.network.failureDetection unless all data can be rebuilt.";

interface Ping {
  readonly route: string;
  readonly outcome: string;
}

/**
 * Working pings pass, because they suit data that can be rebuilt. Every result states their price.
 * @throws an error of the API server if there is no certain answer
 */
export async function checkPings(session: Session, cluster: JetCluster): Promise<Finding> {
  const { spec } = cluster;
  if (hasOwnDetector(spec))
    return {
      result: "Skipped",
      message: "spec.config.hazelcast.network.failure-detector configures your own detector.",
    };
  if (!usesPings(spec))
    return { result: "Skipped", message: "The cluster uses the default failure detector, which sends no pings." };
  const { result, message } = await pingFromEachMember(session, cluster).catch((error: unknown): Finding => {
    if (error instanceof Refused) return { result: "Unknown", message: error.message };
    throw error;
  });
  return { result, message: `${message} ${price}` };
}

/** The pings begin in the members' own containers, because an egress policy or a mesh would treat any other pod differently. */
async function pingFromEachMember(session: Session, cluster: JetCluster): Promise<Finding> {
  const { spec } = cluster;
  const members = await listReadyMembers(session, cluster);
  if (members.length < 2) return { result: "Skipped", message: "A ping needs two ready members." };
  const outdated = members.find(
    (pod) => !JSON.stringify(pod.spec?.containers).includes(pingDetectorOptions(spec)[0] ?? ""),
  );
  if (outdated)
    throw new Refused(
      `The pod ${outdated.metadata?.name} has not been replaced since spec.network.failureDetection was set.`,
    );
  const pings = members.map((from, index) => ping(session, cluster, from, members.at(index - 1) ?? from));
  return assessPings(await Promise.all(pings));
}

async function ping({ config, namespace }: Session, { spec }: JetCluster, from: V1Pod, to: V1Pod): Promise<Ping> {
  const pod = from.metadata?.name ?? "";
  const address = to.status?.podIPs?.find(({ ip }) => ip.includes(":") === (spec.network.ipFamily === "IPv6"))?.ip;
  if (address === undefined)
    throw new Refused(`The pod ${to.metadata?.name} has no address in the cluster's IP family.`);
  const command = ["bash", "-c", pingScript, String(port.ping), address];
  try {
    const output = await execInPod(
      config,
      { namespace, pod, container: "engine", command },
      AbortSignal.timeout(30_000),
    );
    return { route: `from ${pod} to ${to.metadata?.name}`, outcome: output.trim() };
  } catch (error) {
    throw error instanceof ForbiddenError
      ? new Refused("The test needs the permission to get and create pods/exec.")
      : error;
  }
}

export function assessPings(pings: readonly Ping[]): Finding {
  const blocked = pings.find(({ outcome }) => outcome === "blocked");
  if (blocked) {
    const remedy = `Pings need TCP port ${port.ping} between the members, in NetworkPolicies and in the nodes' firewalls or security groups.`;
    return {
      result: "Failed",
      message: `A ping ${blocked.route} got no answer, so a member that pauses for 10 s splits the cluster. ${remedy}`,
    };
  }
  const proxied = pings.find(({ outcome }) => outcome === "connected");
  if (proxied) {
    const remedy = `Pings need outbound port ${port.ping} excluded from the service mesh, which Istio's ambient mode cannot do.`;
    return {
      result: "Failed",
      message: `A proxy accepted the ping ${proxied.route}, and may also answer for a dead node. ${remedy}`,
    };
  }
  const unclear = pings.find(({ outcome }) => outcome !== "refused");
  if (unclear) return { result: "Unknown", message: `The ping ${unclear.route} could not be sent. Try again.` };
  return { result: "Passed", message: "Each ready member has answered a ping from another one." };
}

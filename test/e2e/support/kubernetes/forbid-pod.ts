import { clusterHost } from "../../../cluster/cluster.ts";
import { until } from "../../../cluster/run.ts";
import type { TestedCluster } from "../members/jet-clusters.ts";

/**
 * Deletes a member's pod gracefully, and makes the API server refuse its replacement. Unlike a quota, this leaves room for
 * the operator's helper pods.
 * @returns a function that admits the pod again
 */
export async function forbidPod(cluster: TestedCluster, ordinal: number): Promise<() => Promise<unknown>> {
  const pod = `${cluster.name}-${ordinal}`;
  const message = "this pod has no room";
  const header = { apiVersion: "admissionregistration.k8s.io/v1", metadata: { name: `${cluster.namespace}-${pod}` } };
  const resourceRules = [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] }];
  const expression = `request.namespace != '${cluster.namespace}' || object.metadata.name != '${pod}'`;
  const policy = { matchConstraints: { resourceRules }, validations: [{ expression, message }] };
  const binding = { policyName: header.metadata.name, validationActions: ["Deny"] };
  const items = [
    { ...header, kind: "ValidatingAdmissionPolicy", spec: policy },
    { ...header, kind: "ValidatingAdmissionPolicyBinding", spec: binding },
  ];
  const input = JSON.stringify({ apiVersion: "v1", kind: "List", items });
  await clusterHost.kubectl(["apply", "-f", "-"], { input });
  const { spec } = (await cluster.api.request("GET", cluster.at("pods", pod))) as { spec: object };
  const copy = JSON.stringify({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: pod, namespace: cluster.namespace },
    spec,
  });
  const isRefused = async () => {
    const output = await clusterHost.kubectl(["create", "--dry-run=server", "-f", "-"], { input: copy }).catch(String);
    return output.includes(message) || undefined;
  };
  await until("the policy to take effect", isRefused, { timeoutMillis: 60_000 });
  await cluster.kubectl("delete", "pod", pod);
  return () => clusterHost.kubectl(["delete", "-f", "-"], { input });
}

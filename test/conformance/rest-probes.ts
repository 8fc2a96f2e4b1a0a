import { type Behavior, httpCall, masked, memberAt, type Target } from "./target.ts";

const management = "/hazelcast/rest/management/cluster";

/**
 * Requests to which 5.x responds identically with and without a license. For a disabled path or endpoint group, the
 * engine closes the connection.
 */
function restRequests(clusterName: string): readonly (readonly [method: string, path: string, body?: string])[] {
  const post = (path: string, body: string) => ["POST", `${management}/${path}`, body] as const;
  return [
    ...[
      "",
      "/node-state",
      "/cluster-state",
      "/cluster-safe",
      "/migration-queue-size",
      "/cluster-size",
      "/ready",
      "/bogus",
    ].map((part) => ["GET", `/hazelcast/health${part}`] as const),
    ["HEAD", "/hazelcast/health"],
    ["HEAD", "/hazelcast/health/node-state"],
    ["GET", "/hazelcast/rest/cluster"],
    ["GET", "/hazelcast/rest/instance"],
    ["GET", "/hazelcast/rest/log-level"],
    ["GET", `${management}/version`],
    ["GET", `${management}/state`],
    ["GET", "/hazelcast/rest/bogus"],
    ["GET", "/hazelcast/rest/maps/out/1"],
    ["GET", "/"],
    post("state", `${clusterName}&`),
    post("state", `${clusterName}&whatever`),
    post("state", "another&"),
    post("state", clusterName),
    post("state", ""),
    post("nodes", `${clusterName}&`),
    post("nodes", "another&"),
    post("changeState", `${clusterName}&&bogus`),
    post("changeState", `${clusterName}&&active`),
    post("changeState", `${clusterName}&`),
    post("changeState", "another&&frozen"),
    post("memberShutdown", "another&"),
    post("clusterShutdown", "another&"),
    post("bogus", `${clusterName}&`),
    ["POST", "/hazelcast/rest/maps/out/1", "x"],
  ];
}

/** Sends the REST requests. None of them changes the cluster. */
export async function queryRest(target: Target): Promise<Behavior> {
  const member = memberAt(target.members, 0);
  const answers: [string, string][] = [];
  for (const [method, path, body] of restRequests(target.clusterName)) {
    const response = await httpCall(member, { method, path, ...(body !== undefined && { body }) });
    answers.push([
      masked(`${method} ${path}${body === undefined ? "" : ` "${body}"`}`, target),
      masked(response, target),
    ]);
  }
  return Object.fromEntries(answers);
}

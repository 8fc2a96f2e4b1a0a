import {
  type Behavior,
  eventually,
  findJob,
  httpCall,
  jobs,
  masked,
  memberAt,
  memberTarget,
  signal,
  type Target,
  unwrap,
  view,
  waitForJobStatus,
} from "./target.ts";

/**
 * Takes the cluster through every state and records what it accepts in each. It ends in ACTIVE with the job running.
 */
export async function queryStates(target: Target): Promise<Behavior> {
  return {
    ...(await queryInState(target, "no_migration")),
    ...(await queryInState(target, "frozen")),
    ...(await queryInState(target, "passive")),
    ...(await commandsInPassive(target)),
    "PASSIVE again": await requestStateChange(target, "passive", 0),
    ...(await queryInState(target, "active")),
    "the job after PASSIVE": await waitForJobStatus(target, "RUNNING"),
  };
}

async function queryInState(target: Target, state: string): Promise<Behavior> {
  const answer = await requestStateChange(target, state, -1);
  const health = await Promise.all(target.members.map((_, index) => waitForSafeHealth(target, index)));
  return {
    [`changing to ${state}`]: answer,
    [`health in ${state}`]: [...new Set(health)].join(" and "),
    [`ready in ${state}`]: await httpCall(memberAt(target.members, 0), {
      method: "GET",
      path: "/hazelcast/health/ready",
    }),
    [`state by the client protocol in ${state}`]: unwrap(await jobs.metadata(memberTarget(target), signal)).state,
    ...(state === "active" ? {} : { [`the job in ${state}`]: (await findJob(target)).status }),
  };
}

/** Waits for a safe health response, because a member may be briefly unsafe after a state change. */
function waitForSafeHealth(target: Target, index: number): Promise<string> {
  const path = "/hazelcast/health";
  return eventually(
    async () => masked(await httpCall(memberAt(target.members, index), { method: "GET", path }), target),
    (health) => health.includes('"clusterSafe":true'),
    30_000,
  );
}

async function requestStateChange(target: Target, state: string, index: number): Promise<string> {
  const path = "/hazelcast/rest/management/cluster/changeState";
  const body = `${target.clusterName}&&${state}`;
  return httpCall(memberAt(target.members, index), { method: "POST", path, body });
}

/** Records only the type of each rejection, because the messages name internal operations of the engine. */
async function commandsInPassive(target: Target): Promise<Behavior> {
  const { id } = await findJob(target);
  const member = memberTarget(target, -1);
  const kind = (answer: { readonly known: boolean; readonly reason?: string }) =>
    answer.known ? "taken" : (/^Refused: \w+/.exec(answer.reason ?? "")?.[0] ?? answer.reason ?? "");
  return {
    "suspending in PASSIVE": kind(await jobs.suspend(member, id, signal)),
    "resuming in PASSIVE": kind(await jobs.resume(member, id, signal)),
    "details in PASSIVE": kind(await jobs.details(member, [id], signal)),
    "the job after commands in PASSIVE": (await findJob(target)).status,
  };
}

/** Makes the last member leave gracefully. It does not come back. */
export async function queryMemberLeave(target: Target): Promise<Behavior> {
  const last = memberAt(target.members, -1);
  const path = "/hazelcast/rest/management/cluster/memberShutdown";
  const size = target.members.length - 1;
  const answer = await httpCall(last, { method: "POST", path, body: `${target.clusterName}&` });
  const left = { ...target, members: target.members.slice(0, -1) };
  const gone = async () => String((await view(left)).known && unwrap(await view(left)).members.length === size);
  return {
    "a member is requested to shut down": answer,
    "the others are one less": await eventually(gone, (is) => is === "true"),
    "and safe": await waitForSafeHealth(left, 0),
    "the one that left": await eventually(
      () => httpCall(last, { method: "GET", path: "/hazelcast/health" }),
      (response) => response === "ECONNREFUSED",
    ),
    "its job": await waitForJobStatus(left, "RUNNING"),
  };
}

/**
 * Records the cluster's behavior after a full stop in PASSIVE and a restart. This needs persistence, and therefore a
 * licensed engine.
 */
export async function queryRestart(target: Target, restart: () => Promise<void>): Promise<Behavior> {
  const before = unwrap(await view(target)).members.map(({ uuid }) => uuid);
  const { clusterId } = unwrap(await jobs.list(memberTarget(target), signal));
  await requestStateChange(target, "passive", 0);
  await restart();
  const whole = async () => String(unwrap(await view(target)).members.length);
  const size = await eventually(whole, (count) => count === String(before.length), 1_200_000);
  const ready = () => httpCall(memberAt(target.members, 0), { method: "GET", path: "/hazelcast/health/ready" });
  const answers = {
    "members after the start": size === String(before.length) ? "all" : size,
    "ready after the start": await eventually(ready, (response) => response.startsWith("200"), 1_200_000),
    "who they are": compareIds(
      before,
      unwrap(await view(target)).members.map(({ uuid }) => uuid),
    ),
    "the cluster's id": compareIds([clusterId], [unwrap(await jobs.list(memberTarget(target), signal)).clusterId]),
    "health after the start": await waitForSafeHealth(target, 0),
    "the job before ACTIVE": (await findJob(target)).status,
    "ACTIVE after the start": await requestStateChange(target, "active", 0),
    "the job after ACTIVE": await waitForJobStatus(target, "RUNNING"),
  };
  return Object.fromEntries(Object.entries(answers).map(([name, response]) => [name, masked(response, target)]));
}

function compareIds(before: readonly string[], after: readonly string[]): string {
  return [...before].sort().join() === [...after].sort().join() ? "the same" : "others";
}

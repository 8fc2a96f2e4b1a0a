/**
 * Tests in the background whether a member's metrics port answers the operator, which the cluster's NetworkPolicy does
 * not admit there (docs/design/tls.md#network-test).
 */

import { findCondition } from "../../../api/common/condition-and-blocker-entries.ts";
import { childNames } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { splitKey } from "../../../kube/resource-types.ts";
import { mayAdmitClients, type NetworkVerdict } from "../../core/model/network/policy-evidence.ts";
import type { Observation } from "../../core/model/observation.ts";
import { observedLedger } from "../../core/model/observed-ledger.ts";
import { memberAddress } from "../../core/model/pods/ip-families.ts";
import { podSpecChanged } from "../../core/model/spec/stop-or-restart-needed.ts";
import { isTlsByDefault } from "../../core/model/tls/default-tls.ts";
import type { WorkOwner } from "../observe/background-work-abort-signal.ts";
import { isAnswerUnexplained, listUserPolicies, type NetworkTestDependencies } from "./probe-port.ts";

/** Some plugins apply a policy several seconds after a pod has started, so a single answer is no evidence. */
const confirmationMillis = 30_000;

const retestMillis: Record<NetworkVerdict, number> = {
  Testing: 2_000,
  Open: 120_000,
  Closed: 600_000,
  Inconclusive: 600_000,
  Untested: 5_000,
};

export interface MemberPortState extends WorkOwner {
  /** Whether the last reconcile needs any verdict, and not only that the network is open. */
  awaitsNetworkVerdict?: boolean;
  /** Whether the user's own NetworkPolicies decide if clients are expected. */
  needsClientPolicies?: boolean;
  /** Whether the members refuse clients without TLS because of an earlier test. `Closed` then admits those. */
  wasFoundOpen?: boolean;
  memberPortTest?: MemberPortTest | undefined;
}

interface MemberPortTest {
  readonly pod: string;
  readonly podUid: string;
  readonly port: number;
  readonly policy: string;
  verdict: NetworkVerdict;
  /** Infinite while a probe runs. */
  dueAt: number;
  answeredSince?: number | undefined;
  silentSince?: number | undefined;
  hasMissedAnswer?: boolean;
  hasClientPolicy?: boolean;
}

export interface MemberPortTester {
  /** Returns the current verdict, and starts a probe if one is due. */
  observe(state: MemberPortState, observation: Observation): NetworkVerdict;
  /** Starts a probe if one is due between two reconciles. */
  refresh(state: MemberPortState): void;
}

interface Dependencies extends NetworkTestDependencies {
  readonly onChange: (key: string) => void;
}

/** For a caller that comes before `observe`. A member that has died during its test looks like a closed port. */
export function verdictOfAnsweringMember(
  { memberPortTest: test }: MemberPortState,
  { members }: Pick<Observation, "members">,
): NetworkVerdict | undefined {
  return members.some(({ known, podUid }) => known && podUid === test?.podUid) ? test?.verdict : undefined;
}

export function createMemberPortTester(deps: Dependencies): MemberPortTester {
  const refresh = (state: MemberPortState) => {
    const test = state.memberPortTest;
    if (test && deps.elapsed() >= test.dueAt) void runProbe(deps, state, test);
  };
  return {
    refresh,
    observe(state, observation) {
      const isReported = findCondition(observation.cluster, "Ready")?.reason === "PolicyNotEnforced";
      const { spec } = observation.cluster;
      const isUndecided = isTlsByDefault(spec) && observation.tls?.record?.networkTest?.result !== "Passed";
      state.awaitsNetworkVerdict = isReported || isUndecided || observedLedger(observation)?.networkTest !== undefined;
      state.needsClientPolicies = isTlsByDefault(spec) && spec.network.clients.length === 0;
      state.wasFoundOpen = observation.tls?.record?.networkTest?.result === "Open";
      const isPostponed = state.wasFoundOpen && areMembersChanging(observation);
      state.memberPortTest = isPostponed ? undefined : currentTest(state.memberPortTest, observation);
      refresh(state);
      return state.memberPortTest?.verdict ?? "Untested";
    },
  };
}

/** Such a member can be silent because it is ending, or because it has another metrics port than the spec. */
function areMembersChanging(observation: Observation): boolean {
  return observedLedger(observation)?.operation !== undefined || podSpecChanged(observation);
}

/** A verdict belongs to one member that answers on its own port, because the silence of any other proves nothing. */
function currentTest(before: MemberPortTest | undefined, observation: Observation): MemberPortTest | undefined {
  const { metadata, spec } = observation.cluster;
  const answering = spec.network.policy === "None" ? [] : observation.members.filter(({ known }) => known);
  if (answering.some(({ podUid }) => podUid === before?.podUid)) return before;
  const [member] = answering;
  if (!member) return undefined;
  return {
    pod: member.pod,
    podUid: member.podUid,
    port: spec.monitoring.engineMetricsPort,
    policy: childNames(metadata.name).networkPolicy,
    verdict: "Testing",
    dueAt: Number.NEGATIVE_INFINITY,
  };
}

async function runProbe(deps: Dependencies, state: MemberPortState, test: MemberPortTest): Promise<void> {
  const { verdict: before, hasClientPolicy = false } = test;
  test.dueAt = Number.POSITIVE_INFINITY;
  test.verdict = await judge(deps, state, test).catch((error: unknown) => {
    deps.onError(state.key, error);
    const mayRetry = deps.elapsed() - (test.answeredSince ?? 0) < 2 * confirmationMillis;
    return mayRetry || before === "Open" ? before : "Untested";
  });
  // A single silence may be a lost probe, so the test continues until the port has stayed silent.
  const pace = test.verdict === "Closed" && !hasStayedSilent(deps, test) ? "Testing" : test.verdict;
  test.dueAt = deps.elapsed() + (test.hasMissedAnswer ? 0 : retestMillis[pace]);
  const matters = state.awaitsNetworkVerdict || test.verdict === "Open";
  const hasChanged = (test.verdict !== before && matters) || (test.hasClientPolicy ?? false) !== hasClientPolicy;
  if (hasChanged && !state.lifetime.aborted) deps.onChange(state.key);
}

function hasStayedSilent({ elapsed }: Dependencies, { silentSince }: MemberPortTest): boolean {
  return silentSince !== undefined && elapsed() - silentSince >= confirmationMillis;
}

async function judge(deps: Dependencies, state: MemberPortState, test: MemberPortTest): Promise<NetworkVerdict> {
  const [namespace] = splitKey(state.key);
  const pod = deps.caches.pods.get(namespace, test.pod);
  const host = pod && memberAddress(pod);
  if (!pod || host === undefined || !deps.caches.networkPolicies.get(namespace, test.policy)) return "Untested";
  if ((await deps.probe({ host, port: test.port }, state.lifetime)) === "NoAnswer") {
    // A member that has answered may only be busy, so it gets a second chance.
    test.hasMissedAnswer = test.answeredSince !== undefined && !test.hasMissedAnswer;
    if (test.hasMissedAnswer) return test.verdict;
    test.answeredSince = undefined;
    test.silentSince ??= deps.elapsed();
    const isCertain = hasStayedSilent(deps, test);
    if (state.wasFoundOpen && !isCertain) return "Testing";
    if (state.needsClientPolicies && (isCertain || test.hasClientPolicy === undefined))
      test.hasClientPolicy = mayAdmitClients(await listUserPolicies(deps, namespace, state.lifetime), { ...test, pod });
    return "Closed";
  }
  test.hasMissedAnswer = false;
  test.silentSince = undefined;
  test.answeredSince ??= deps.elapsed();
  const isConfirmed = deps.elapsed() - test.answeredSince >= confirmationMillis;
  if (await isAnswerUnexplained(deps, { ...test, pod }, state.lifetime)) return isConfirmed ? "Open" : "Testing";
  test.answeredSince = undefined;
  return "Inconclusive";
}

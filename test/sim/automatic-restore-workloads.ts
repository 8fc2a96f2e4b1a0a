import type { JetClusterSpecInput } from "../../src/api/jetcluster/jet-cluster.ts";
import { resources } from "../../src/kube/resource-types.ts";
import { archiveActions } from "./archive-user-actions.ts";
import { backupActions } from "./backup-user-actions.ts";
import { edit, isStateLost, isSteady, submit, type UserAction } from "./user-actions.ts";
import type { Workload } from "./workloads.ts";
import type { World } from "./world.ts";

const { backedUp, crashAll } = backupActions;

const policySpec = (maxAgeSeconds: number): JetClusterSpecInput => ({
  replicas: 3,
  losslessRestart: { mode: "Archive", archive: { storage: { size: "10Gi" }, keep: 1 } },
  backup: { schedule: "* * * * *", keep: 2, autoRestore: { maxAgeSeconds } },
});
const jobs = [submit("protected", { protected: true }, { when: isSteady }), archiveActions.writers()];
const totalLoss = crashAll({ when: backedUp, pause: [0, 90_000] });
const acceptRestore = archiveActions.goBackFromNothing({ when: isStateLost, pause: [30_000, 60_000] });
const isRestored = (world: World) => world.ledger?.restored !== undefined && isSteady(world);

const forceDeleteUnreachablePods: UserAction = {
  message: "force-deletes all pods, whose members keep running on unreachable nodes",
  when: backedUp,
  pause: [0, 30_000],
  act({ api, engine }) {
    engine.network.split([engine.joined.map(({ address }) => address)]);
    for (const { address, pod } of engine.joined) {
      engine.network.silence(address);
      api.remove("person", resources.pods, pod);
    }
  },
};

const powerOffNodes: UserAction = {
  message: "powers the unreachable nodes off",
  when: isStateLost,
  pause: [120_000, 300_000],
  act({ engine }) {
    const { network } = engine;
    for (const member of engine.joined.filter(({ address }) => !network.reachedByOperator(address)))
      engine.crash(member);
    network.heal();
    network.hearAll();
  },
};

/** Total losses that `spec.backup.autoRestore` repairs without the user. */
export const unattendedWorkloads: readonly Workload[] = [
  { name: "policy: one loss", spec: policySpec(3_600), acts: [...jobs, totalLoss] },
  {
    name: "policy: a loss after every pod was replaced",
    spec: policySpec(3_600),
    acts: [
      ...jobs,
      edit({ jvm: { heapPercent: 50 } }, { when: backedUp }),
      crashAll({ when: ({ ledger }) => ledger?.lastOperation?.kind === "Roll", pause: [5_000, 60_000] }),
    ],
  },
];

/** Total losses of clusters whose members admit clients. */
export const clientGateWorkloads: readonly Workload[] = [
  {
    name: "policy: a loss with named clients on an open network",
    plugin: "ignores",
    without: { noDataOnOpenNetwork: "It is about clusters without TLS, and this spec requires TLS." },
    spec: { ...policySpec(3_600), tls: { mode: "Required", clients: [{ name: "web" }] } },
    acts: [...jobs, totalLoss],
  },
  {
    name: "policy: a loss with plain clients behind a NetworkPolicy",
    plugin: "drops",
    spec: { ...policySpec(3_600), network: { clients: [{ podSelector: { matchLabels: { app: "web" } } }] } },
    acts: [...jobs, totalLoss],
  },
];

/** Total losses in which the policy must leave the decision to the user. */
export const declinedWorkloads: readonly Workload[] = [
  { name: "policy: the backup is too old", spec: policySpec(1), acts: [...jobs, totalLoss, acceptRestore] },
  {
    name: "policy: the restored cluster dies again",
    spec: policySpec(3_600),
    acts: [...jobs, totalLoss, crashAll({ when: isRestored, pause: [0, 200_000] }), acceptRestore],
  },
];

export const orphanedMembersWorkload: Workload = {
  name: "policy: the old members outlive their pods",
  spec: policySpec(3_600),
  acts: [...jobs, forceDeleteUnreachablePods, powerOffNodes, acceptRestore],
};

/** Edits of the settings that can change in place. Only a spec with a `map` section gets a ConfigMap in the simulation. */

import type { JetClusterSpecInput } from "../../src/api/jetcluster/jet-cluster.ts";
import { archiveActions } from "./archive-user-actions.ts";
import { specialEntries } from "./model/settings-agents.ts";
import { allJobsRun, crash, edit, isSteady, isStopped, restart, submit } from "./user-actions.ts";
import type { Workload } from "./workloads.ts";
import type { World } from "./world.ts";

export const withMaps = (seconds: number, ...more: readonly string[]) =>
  ({
    config: {
      hazelcast: {
        map: {
          sessions: { "time-to-live-seconds": seconds },
          ...Object.fromEntries(more.map((name) => [name, { "backup-count": 2 }])),
        },
      },
    },
  }) satisfies JetClusterSpecInput;

const spec = { replicas: 3, losslessRestart: { mode: "Archive" }, ...withMaps(60) } as const;
const job = submit("protected", { protected: true }, { when: isSteady });
const whenJobsRun = { when: allJobsRun, pause: [0, 5_000] } as const;
const soon = { pause: [0, 4_000] } as const;
const matchesSpec = ({ cluster }: World) =>
  cluster?.status?.observedGeneration === cluster?.metadata.generation &&
  cluster?.status?.conditions?.some(({ reason }) => reason === "Settled") === true;

export const isRefused = ({ cluster }: World) =>
  cluster?.status?.blockedBy?.some(({ check }) => check === "InvalidSettings") === true;

export const settingsWorkloads: readonly Workload[] = [
  {
    name: "settings change while a member crashes",
    spec,
    acts: [
      job,
      edit(withMaps(30), whenJobsRun),
      crash(1, soon),
      edit({ ...withMaps(20, "orders"), logLevel: "WARN" }, soon),
      edit(withMaps(60), soon),
    ],
  },
  {
    name: "settings change around a stop",
    spec,
    acts: [
      job,
      edit(withMaps(30, "orders"), whenJobsRun),
      edit({ suspend: true }, soon),
      edit(withMaps(60), { when: isStopped }),
      edit({ suspend: false }, soon),
      edit(withMaps(10), soon),
    ],
  },
  {
    name: "settings change before a loss and a restore",
    spec,
    acts: [
      job,
      edit({ suspend: true }, whenJobsRun),
      edit({ suspend: false }, { when: isStopped }),
      edit(withMaps(30), { when: isSteady, pause: [30_000, 60_000] }),
      archiveActions.crashTwo(soon),
      archiveActions.goBack({ when: archiveActions.partLost }),
    ],
  },
  {
    name: "settings are reverted when only a restart can do that",
    spec,
    acts: [job, edit(withMaps(60, specialEntries.inUse), whenJobsRun), edit(withMaps(60), { when: matchesSpec })],
  },
  {
    name: "settings fail on the members after a corrected mistake",
    spec,
    acts: [
      job,
      edit(withMaps(60, specialEntries.invalid), whenJobsRun),
      edit(withMaps(60, specialEntries.usedMeanwhile), soon),
    ],
  },
  {
    name: "settings stay refused through a stop and a requested restart",
    spec,
    acts: [
      job,
      edit(withMaps(60, specialEntries.invalid), whenJobsRun),
      edit({ suspend: true }, { when: isRefused }),
      edit({ suspend: false }, { when: isStopped }),
      restart({ when: isRefused }),
      edit(withMaps(60), { pause: [20_000, 40_000] }),
    ],
  },
];

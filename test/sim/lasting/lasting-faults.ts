/** Faults that are never repaired. Each leaves a connected majority. */

import { resources } from "../../../src/kube/resource-types.ts";
import type { StoredObject } from "../model/api-server.ts";
import { podOrdinal } from "../model/stateful-set-controller.ts";
import type { World } from "../world.ts";

export const lastingFaults = {
  "a dead node"(world: World) {
    const pod = victim(world);
    world.kubelet.noRoomFor = podOrdinal(pod);
    world.kubelet.loseNodeOf(pod);
  },
  "no room for a replacement"(world: World) {
    const pod = victim(world);
    world.kubelet.noRoomFor = podOrdinal(pod);
    world.api.delete("eviction", resources.pods, pod.metadata.name);
  },
  "no room for more pods"({ kubelet, truth }: World) {
    kubelet.noRoomFrom = truth.settledSize;
  },
  "a quota"(world: World) {
    world.statefulSetController.quota = world.pods.length - 1;
    world.api.delete("eviction", resources.pods, victim(world).metadata.name);
  },
  "a full volume"(world: World) {
    for (const { metadata } of world.api.list(resources.persistentVolumeClaims))
      world.volumeOf(metadata.uid ?? "").disk.full = true;
  },
  "a stuck job"({ engine }: World) {
    const job = engine.largest?.jobs.named("bystander");
    if (job) job.sinkOutage = "Retrying";
  },
};

export type LastingFault = keyof typeof lastingFaults;

function victim({ pods, random, truth }: World): StoredObject {
  return random.pick(pods.filter(({ metadata }) => truth.memberIn(metadata.uid) && !metadata.deletionTimestamp));
}

/**
 * Gives a member its zone and public address. The operator writes them to the pod's metadata, a downward API volume
 * exposes them as files, and an init container waits until those files have content.
 */

import type { JetClusterSpec } from "../../../../api/jetcluster/jet-cluster.ts";
import { annotation, label, operatorNamePrefix } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import { type PodPart, partsDirectory, shellCommand } from "../../../../lib/pod-template-fragment.ts";
import type { Placement } from "../../model/pods/pod-facts.ts";
import type { DesiredContext } from "../desired-state-inputs.ts";

/** Returns the placement details (zone, public address) that a member needs before it starts (docs/design/members.md#zones). */
export function requiredPlacements({ zoneAware, externalAccess }: JetClusterSpec): Placement[] {
  return [...(zoneAware ? ["zone" as const] : []), ...(externalAccess ? ["public-address" as const] : [])];
}

const placementDirectory = `${partsDirectory}/placement`;

export const placementFile = (placement: Placement) => `${placementDirectory}/${placement}`;

const fieldPaths: Record<Placement, string> = {
  zone: `metadata.labels['${label.zone}']`,
  "public-address": `metadata.annotations['${annotation.publicAddress}']`,
};

const waitForFilesScript = `
for file; do
  [ -s "$file" ] || echo "Waiting for this pod's \${file##*/}: the status of its JetCluster says what is missing."
  until [ -s "$file" ]; do sleep 0.5; done
done`;

/**
 * Returns the source of the members' public addresses. The other fields of `externalAccess` only affect the Services.
 */
export function addressSource({ externalAccess }: JetClusterSpec): string | undefined {
  if (externalAccess?.type !== "NodePort") return externalAccess?.type;
  return externalAccess.nodeAddress ?? "InternalIP";
}

export function placementPart({ cluster: { spec } }: DesiredContext): PodPart | undefined {
  const required = requiredPlacements(spec);
  if (required.length === 0) return undefined;
  const name = `${operatorNamePrefix}placement`;
  const mount = { name, mountPath: placementDirectory, readOnly: true };
  const source = addressSource(spec);
  return {
    annotations: { [annotation.waitsFor]: required.join(), ...(source && { [annotation.addressSource]: source }) },
    volumes: [
      { name, downwardAPI: { items: required.map((path) => ({ path, fieldRef: { fieldPath: fieldPaths[path] } })) } },
    ],
    mounts: [mount],
    initContainers: [
      { name, command: shellCommand(waitForFilesScript, ...required.map(placementFile)), volumeMounts: [mount] },
    ],
  };
}

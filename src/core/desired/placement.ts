import type { JetClusterSpec } from "../../api/jet-cluster.ts";
import { annotation, label, ownPrefix } from "../../api/names.ts";
import type { Placement } from "../evidence/observation.ts";
import type { DesiredContext } from "./context.ts";
import { type PodPart, partsDirectory, shellCommand } from "./pod-part.ts";

/** Returns the placement details (zone, public address) that a member needs before it starts (docs/decisions/0050). */
export function placementWanted({ zoneAware, externalAccess }: JetClusterSpec): Placement[] {
  return [...(zoneAware ? ["zone" as const] : []), ...(externalAccess ? ["public-address" as const] : [])];
}

const directory = `${partsDirectory}/placement`;

export const placementFile = (what: Placement) => `${directory}/${what}`;

const fieldPaths: Record<Placement, string> = {
  zone: `metadata.labels['${label.zone}']`,
  "public-address": `metadata.annotations['${annotation.publicAddress}']`,
};

const waitForFiles = `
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
  const wanted = placementWanted(spec);
  if (wanted.length === 0) return undefined;
  const name = `${ownPrefix}placement`;
  const mount = { name, mountPath: directory, readOnly: true };
  const source = addressSource(spec);
  return {
    annotations: { [annotation.waitsFor]: wanted.join(), ...(source && { [annotation.addressSource]: source }) },
    volumes: [
      { name, downwardAPI: { items: wanted.map((path) => ({ path, fieldRef: { fieldPath: fieldPaths[path] } })) } },
    ],
    mounts: [mount],
    initContainers: [
      { name, command: shellCommand(waitForFiles, ...wanted.map(placementFile)), volumeMounts: [mount] },
    ],
  };
}

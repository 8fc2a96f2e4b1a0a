import { clusterHost } from "../../../cluster/cluster.ts";
import { ensureImage } from "../../../images/images.ts";

export const knownEngines = ["5.7.0", "5.5.0", "4.5.4"] as const;
export type EngineVersion = (typeof knownEngines)[number];

export const newestEngine: EngineVersion = "5.7.0";

const imageNames = {
  "5.7.0": "hazelcast-5.7.0",
  "5.5.0": "hazelcast-5.5.0",
  "4.5.4": "hazelcast-jet-4.5.4",
} as const;

const { JET_TEST_ENGINES: listed = "5.7.0" } = process.env;

/**
 * The engine versions that all tests run on. The other versions only have to form a cluster. `JET_TEST_ENGINES` lists
 * them and defaults to the newest.
 */
export const testedEngines: readonly EngineVersion[] = parseEngineList(listed);

function parseEngineList(list: string): readonly EngineVersion[] {
  return list.split(",").map((name) => {
    const known = knownEngines.find((version) => version === name.trim());
    if (!known) throw new Error(`JET_TEST_ENGINES has "${name}"; accepted are ${knownEngines.join(", ")}`);
    return known;
  });
}

/**
 * Builds the engine image if necessary and imports it into the nodes.
 * @returns the image reference.
 */
export async function importEngineImage(version: EngineVersion): Promise<string> {
  const image = await ensureImage(imageNames[version], console.log);
  await clusterHost.importImage(image.tar);
  return image.reference;
}

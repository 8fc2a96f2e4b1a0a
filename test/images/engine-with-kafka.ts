import { copyFileSync } from "node:fs";
import { basename, join } from "node:path";
import { platformRecipe } from "./engine-5.ts";
import type { Recipe } from "./image-cache.ts";
import { contentKey } from "./image-writer.ts";
import { mavenArtifact } from "./maven.ts";

/** The value of `spec.image.repository` that selects these images. */
export const engineWithKafkaRepository = "jet.local/hazelcast-with-kafka";

/** Maven Central does not have the connector of 5.7.0, so that engine gets the newest connector that it has. */
const connectorVersions = { "5.5.0": "5.5.0", "5.7.0": "5.6.0" } as const;

/**
 * Adds the Kafka connector to the engine's lib/, where the public image has it. This is a separate image, so that the
 * other tests and the demo do not download the connector.
 */
export async function engineWithKafkaRecipe(version: keyof typeof connectorVersions): Promise<Recipe> {
  const engine = await platformRecipe(version);
  const connector = `com.hazelcast.jet:hazelcast-jet-kafka:${connectorVersions[version]}:jar:jar-with-dependencies`;
  return {
    reference: `${engineWithKafkaRepository}:${version}`,
    key: contentKey([engine.key], [import.meta.filename]),
    async build(root, work, progress) {
      const made = await engine.build(root, work, progress);
      const jar = await mavenArtifact(connector, progress);
      copyFileSync(jar, join(root, "opt/hazelcast/lib", basename(jar)));
      return made;
    },
  };
}

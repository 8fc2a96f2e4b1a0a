import process from "node:process";
import type { Progress } from "../cluster/binaries.ts";
import { busyboxRecipe } from "./busybox.ts";
import { withClassArchive } from "./class-archive/engine-with-class-archive.ts";
import { debianNodeRecipe } from "./debian-node.ts";
import { jetRecipe } from "./engine-4.ts";
import { platformRecipe } from "./engine-5.ts";
import { engineWithKafkaRecipe } from "./engine-with-kafka.ts";
import { fakeEnterpriseRecipe } from "./fake-enterprise.ts";
import { cachedImage, type Image, type Recipe } from "./image-cache.ts";
import { kafkaBrokerRecipe } from "./kafka-broker.ts";
import { meshProxyRecipe } from "./mesh-proxy.ts";
import { nodeClientRecipe } from "./node-client.ts";
import { nextOperatorRecipe, operatorRecipe } from "./operator.ts";
import { pauseRecipe } from "./pause.ts";
import { engineWithCdcRecipe, postgresRecipe } from "./postgres.ts";

async function newestEngineRecipe(): Promise<Recipe> {
  const engine = await platformRecipe("5.7.0");
  return process.env["JET_TEST_CLASS_ARCHIVE"] === "1" ? withClassArchive(engine) : engine;
}

const recipes = {
  busybox: busyboxRecipe,
  "debian-node": debianNodeRecipe,
  pause: pauseRecipe,
  "hazelcast-5.7.0": newestEngineRecipe,
  "hazelcast-5.5.0": () => platformRecipe("5.5.0"),
  "hazelcast-jet-4.5.4": jetRecipe,
  "hazelcast-with-kafka-5.7.0": () => engineWithKafkaRecipe("5.7.0"),
  "hazelcast-with-kafka-5.5.0": () => engineWithKafkaRecipe("5.5.0"),
  kafka: kafkaBrokerRecipe,
  "hazelcast-with-cdc-5.5.0": engineWithCdcRecipe,
  postgres: postgresRecipe,
  "fake-enterprise": fakeEnterpriseRecipe,
  "mesh-proxy": meshProxyRecipe,
  "node-client": nodeClientRecipe,
  operator: operatorRecipe,
  "operator-next": nextOperatorRecipe,
} satisfies Record<string, () => Recipe | Promise<Recipe>>;

export type ImageName = keyof typeof recipes;

/**
 * Returns an image for the test cluster, building it unless it is cached.
 * @throws Error if a build tool fails
 */
export async function ensureImage(name: ImageName, progress: Progress): Promise<Image> {
  return cachedImage(await recipes[name](), progress);
}

import * as z from "zod";
import { maxKafkaSources } from "../../hazelcast/kafka/kafka-lag.ts";
import { atomic } from "./reusable-field-schemas.ts";
import { amount, name } from "./shared-status-schemas.ts";

export const kafkaLagStatus = () =>
  z
    .array(
      z.object({
        source: name().describe("Name of the stage."),
        records: amount()
          .describe("Records that it has yet to fetch. Absent if the brokers do not answer.")
          .exactOptional(),
      }),
    )
    .max(maxKafkaSources)
    .meta({ ...atomic, description: "The lag of each Kafka source." });

import { join } from "node:path";
import { kafkaExampleJar } from "../../../images/job-images.ts";

export const recordsJobJar = () =>
  kafkaExampleJar(console.log, [join(import.meta.dirname, "java/totals/RecordsJob.java")]);

/** The job reads the topic `payments` and writes to `totals`. */
export const recordsJobSpec = (label: string, brokers: string) => ({
  jar: { configMap: { name: "records", key: "job.jar" }, mainClass: "totals.RecordsJob", arguments: [label] },
  pod: { env: [{ name: "KAFKA_BOOTSTRAP_SERVERS", value: brokers }] },
});

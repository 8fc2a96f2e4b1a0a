import type { Job } from "./cases.ts";

/** The settings of a job's Kafka source, for pipelines and SQL alike. `latest` is Kafka's default, and stays unset. */
export function consumerSettings({ consumer }: Job, group: string): Record<string, string> {
  return {
    "bootstrap.servers": "localhost:9092",
    "fetch.max.wait.ms": "50",
    "metadata.max.age.ms": "1000",
    "interceptor.classes": "restarts.Topic$Thrower",
    ...(consumer?.offsetReset !== "latest" && { "auto.offset.reset": "earliest" }),
    ...(consumer?.hasGroup && { "group.id": group }),
  };
}

import { findCondition } from "../../api/common/condition-and-blocker-entries.ts";
import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import { bucketBehindPhrase } from "../../jetcluster/core/messages/recognized-phrases.ts";

/** Repeats what the bucket would return, while it does not know the last stop or restore. */
export function describeBucketBehind(cluster: JetCluster): string[] {
  const sentence = new RegExp(`${bucketBehindPhrase} .*?\\.(?= |$)`).exec(
    findCondition(cluster, "BackedUp")?.message ?? "",
  );
  return sentence ? [`${sentence[0]} See the condition BackedUp.`] : [];
}

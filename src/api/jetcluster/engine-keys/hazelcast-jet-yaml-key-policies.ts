import { fullRestart, type KeyTable, owned, rollingRestart, section } from "./key-change-policy-types.ts";
import { sameAsHotRestartMode, sameAsSpec } from "./managed-key-accepted-values.ts";

/** The keys of `hazelcast-jet.yaml` in standalone Jet 4.x, below the root key `hazelcast-jet`. */
export const hazelcastJetKeys: KeyTable = {
  instance: section({
    "backup-count": owned("integer", "use spec.backupCount", { acceptsIf: sameAsSpec("backupCount") }),
    "lossless-restart-enabled": owned("boolean", "use spec.losslessRestart", { acceptsIf: sameAsHotRestartMode }),
    "cooperative-thread-count": rollingRestart,
    "flow-control-period": rollingRestart,
    "scale-up-delay-millis": rollingRestart,
  }),
  "edge-defaults": section({
    "queue-size": rollingRestart,
    "packet-size-limit": rollingRestart,
    "receive-window-multiplier": rollingRestart,
  }),
  "config-replacers": fullRestart("a replacer can change the value of any other key"),
  properties: owned("object", "move its entries to spec.config.properties, and put true and false in quotes"),
  import: owned("object", "copy the content of the imported files here"),
  "hazelcast-jet": owned("object", "remove this root key and move its content up one level"),
};

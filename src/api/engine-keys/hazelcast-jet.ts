import { sameAsHotRestartMode, sameAsSpec } from "./agreement.ts";
import { type Keys, oneByOne, owned, section, together } from "./decision.ts";

/** The keys of `hazelcast-jet.yaml` in standalone Jet 4.x, below the root key `hazelcast-jet`. */
export const hazelcastJetKeys: Keys = {
  instance: section({
    "backup-count": owned("integer", "use spec.backupCount", { acceptsIf: sameAsSpec("backupCount") }),
    "lossless-restart-enabled": owned("boolean", "use spec.losslessRestart", { acceptsIf: sameAsHotRestartMode }),
    "cooperative-thread-count": oneByOne,
    "flow-control-period": oneByOne,
    "scale-up-delay-millis": oneByOne,
  }),
  "edge-defaults": section({
    "queue-size": oneByOne,
    "packet-size-limit": oneByOne,
    "receive-window-multiplier": oneByOne,
  }),
  "config-replacers": together("a replacer can change the value of any other key"),
  properties: owned("object", "move its entries to spec.config.properties, and put true and false in quotes"),
  import: owned("object", "copy the content of the imported files here"),
  "hazelcast-jet": owned("object", "remove this root key and move its content up one level"),
};

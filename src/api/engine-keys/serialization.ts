import { equal } from "./agreement.ts";
import { type Keys, losesState, oneByOne, owned, section, together } from "./decision.ts";

const byteOrder = "remove it, because the operator can only read data in the default byte order";
/**
 * Saved state stays readable, because existing data keeps the type that it was written with and is deserialized by that
 * type.
 */
const types = together("members with different serializers cannot read each other's data");

/**
 * The `serialization` section of `hazelcast.yaml`. It determines the format of all data that members exchange, hold and
 * save.
 */
export const serialization: Keys = {
  "byte-order": owned("string", byteOrder, { accepts: equal("BIG_ENDIAN") }),
  "use-native-byte-order": owned("boolean", byteOrder, { accepts: equal(false) }),
  "enable-compression": losesState(
    "jobs and Java-serialized objects can only be read with the setting that wrote them",
    "false",
  ),
  "global-serializer": section({
    "class-name": { ...types, state: "KeptAtFirst" },
    "override-java-serialization": { ...types, standard: "false" },
  }),
  "allow-override-default-serializers": types,
  serializers: types,
  "compact-serialization": types,
  "data-serializable-factories": types,
  "portable-factories": types,
  "portable-version": oneByOne,
  "enable-shared-object": together(
    "objects with circular references can only be read with the setting that wrote them",
    "false",
  ),
  "allow-unsafe": oneByOne,
  "check-class-def-errors": oneByOne,
  "java-serialization-filter": oneByOne,
};

import type { KindDescriptor } from "./common/descriptor.ts";
import { jetClusterDescriptor } from "./jetcluster/descriptor.ts";

/** Every kind that the operator serves. The generators in scripts/generate loop over this list. */
export const kindDescriptors: readonly KindDescriptor[] = [jetClusterDescriptor];

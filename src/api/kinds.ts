import type { KindDescriptor } from "./common/kind-descriptor-types.ts";
import { jetClusterDescriptor } from "./jetcluster/crd-descriptor.ts";
import { jetJobDescriptor } from "./jetjob/crd-descriptor.ts";

/** Every kind that the operator serves. The generators in scripts/generate loop over this list. */
export const kindDescriptors: readonly KindDescriptor[] = [jetClusterDescriptor, jetJobDescriptor];

import type { z } from "zod";
import type { ObjectMeta } from "../common/object-meta.ts";
import type { spec } from "./spec.ts";
import type { status } from "./status.ts";

export type JetJobSpec = z.output<typeof spec>;
export type JetJobSpecInput = z.input<typeof spec>;
export type JetJobStatus = z.output<typeof status>;

/** A JetJob as the API server returns it, with defaults applied. */
export interface JetJob {
  apiVersion: string;
  kind: string;
  metadata: ObjectMeta;
  spec: JetJobSpec;
  status?: JetJobStatus;
}

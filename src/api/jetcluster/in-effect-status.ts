import * as z from "zod";
import { name } from "../common/shared-status-schemas.ts";

const quantities = (description: string) =>
  z.record(z.string(), name()).meta({ maxProperties: 16, description }).exactOptional();

export const inEffectStatus = z
  .object({
    backupSchedule: name()
      .describe("When backups are taken, or `Never`. Absent unless the mode is `Archive`.")
      .exactOptional(),
    resources: z
      .object({
        requests: quantities("Resources reserved for each member."),
        limits: quantities("Resource limits of each member."),
      })
      .describe("Compute resources in the members' pod template. A LimitRange may add to them.")
      .exactOptional(),
  })
  .describe("The values in effect for settings whose defaults the operator chooses.");

export type MemberResources = NonNullable<z.output<typeof inEffectStatus>["resources"]>;

import type {
  V1ConfigMap,
  V1CronJob,
  V1PodDisruptionBudget,
  V1Service,
  V1ServiceAccount,
} from "@kubernetes/client-node";
import { childNames } from "../../../api/jetcluster/labels-annotations-and-names.ts";
import { backupCronJob } from "./archive/backup-cron-job.ts";
import { configMap } from "./config-map.ts";
import { type DesiredContext, needsArchiveVolume } from "./desired-state-inputs.ts";
import { archivePolicy, type NetworkPolicy, networkPolicy } from "./network-policy.ts";
import { memberServices } from "./per-member-external-services.ts";
import { templateHash } from "./pod/pod-template.ts";
import { podDisruptionBudget } from "./pod-disruption-budget.ts";
import { serviceAccount } from "./service-account.ts";
import { clientService, headlessService } from "./services.ts";

/**
 * A child object that can be written at any time without disrupting members. This is every child except the
 * StatefulSet.
 */
export interface Child {
  readonly resource:
    | "serviceAccounts"
    | "services"
    | "configMaps"
    | "podDisruptionBudgets"
    | "networkPolicies"
    | "cronJobs";
  readonly object: V1ServiceAccount | V1Service | V1ConfigMap | V1PodDisruptionBudget | NetworkPolicy | V1CronJob;
  /**
   * Paths of the maps and lists that the operator owns entirely, so that an entry added by a user counts as drift. Only
   * atomic fields, which server-side apply replaces as a whole, may be listed. Otherwise the drift could never be
   * reverted.
   */
  readonly ownedWhole: readonly (readonly string[])[];
}

/** A child object that the spec no longer requires, but that may still exist. */
export interface AbsentChild {
  readonly resource: Child["resource"];
  readonly name: string;
}

/**
 * The part of the live StatefulSet that shows whether a pod template is pending, which means that the desired template
 * has not been written to the StatefulSet yet.
 */
export interface LiveTemplate {
  readonly templateHash: string | undefined;
}

/**
 * Returns all children except the StatefulSet, in the order in which they must be applied. They are applied before the
 * StatefulSet. The NetworkPolicy precedes the Services, so that unauthorized clients can never reach a member.
 *
 * The ConfigMap is tied to the pod template. It is included only if the StatefulSet does not exist yet or already has
 * the desired template. While a template is pending, the ConfigMap is left unchanged. Otherwise a member that restarts
 * for another reason would read a different configuration than its peers. When a new template is written,
 * `templateChildren` provides the ConfigMap.
 * @param live Undefined if the StatefulSet does not exist.
 * @param desired The hash of the desired template, for callers that have already computed it.
 */
export function nonDisruptiveChildren(
  context: DesiredContext,
  live: LiveTemplate | undefined,
  desired = templateHash(context),
): Child[] {
  const isTemplateCurrent = live === undefined || live.templateHash === desired;
  return [
    { resource: "serviceAccounts", object: serviceAccount(context), ownedWhole: [] },
    ...(isRestricted(context) ? policies(context) : []),
    ...(isTemplateCurrent ? templateChildren(context) : []),
    { resource: "services", object: headlessService(context), ownedWhole: [selectorPath] },
    { resource: "services", object: clientService(context), ownedWhole: [selectorPath] },
    ...memberServices(context).map((object) => ({ resource: "services" as const, object, ownedWhole: [selectorPath] })),
    { resource: "podDisruptionBudgets", object: podDisruptionBudget(context), ownedWhole: [selectorPath] },
    ...(context.backups
      ? [{ resource: "cronJobs" as const, object: backupCronJob(context, context.backups), ownedWhole: [] }]
      : []),
  ];
}

/** Returns the children that are applied immediately before a pod template is written, and never without one. */
export function templateChildren(context: DesiredContext): Child[] {
  return [{ resource: "configMaps", object: configMap(context), ownedWhole: [] }];
}

/** Returns the children to delete, if they exist and the JetCluster owns them. */
export function absentChildren(context: DesiredContext): AbsentChild[] {
  const names = childNames(context.cluster.metadata.name);
  const desired = isRestricted(context)
    ? [names.networkPolicy, needsArchiveVolume(context) && names.archivePolicy]
    : [];
  const unusedPolicies = [names.networkPolicy, names.archivePolicy]
    .filter((name) => !desired.includes(name))
    .map((name) => ({ resource: "networkPolicies" as const, name }));
  return context.backups ? unusedPolicies : [...unusedPolicies, { resource: "cronJobs", name: names.backupCronJob }];
}

const isRestricted = ({ cluster }: DesiredContext) => cluster.spec.network.policy === "Restricted";

const selectorPath = ["spec", "selector"];

function policies(context: DesiredContext): Child[] {
  const ownedWhole = [
    ["spec", "podSelector"],
    ["spec", "ingress"],
    ["spec", "policyTypes"],
  ];
  const objects = [networkPolicy(context), ...(needsArchiveVolume(context) ? [archivePolicy(context)] : [])];
  return objects.map((object) => ({ resource: "networkPolicies", object, ownedWhole }));
}

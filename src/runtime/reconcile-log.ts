import type { ReconcileResult } from "../kube/queue/reconcile-workers.ts";
import { forReconcile, type Logger } from "../observability/logger.ts";
import type { PlannedStep } from "./planned-step.ts";

/** What a reconcile reports about its progress. */
export interface ReconcileLog {
  skipped(cause: `${string}Deleted` | "CacheStale" | "NoCertificate"): void;
  planned(step: PlannedStep): void;
  /** Reports that the effect was executed. This is logged immediately, at the info level. */
  effectExecuted(effect: string, description: string): void;
}

interface Summary {
  readonly step: string;
  readonly blockedBy?: readonly string[];
  readonly postponed?: string | undefined;
}

/**
 * Ends every reconcile with one debug line that has its step, its blockers and when the object is reconciled again.
 */
export function withReconcileLog<R extends ReconcileResult & { readonly resyncAfterMillis?: number | undefined }>(
  parent: Logger | undefined,
  controller: string,
  reconcile: (key: string, signal: AbortSignal, log: ReconcileLog) => Promise<R>,
) {
  return async (key: string, signal: AbortSignal): Promise<R> => {
    const logger = parent && forReconcile(parent, controller, key);
    let summary: Summary = { step: "Observe" };
    const log: ReconcileLog = {
      skipped(cause) {
        summary = { step: cause };
      },
      planned(step) {
        summary = summarizeStep(step);
      },
      effectExecuted: (effect, description) => logger?.info(description, { key, effect }),
    };
    try {
      const result = await reconcile(key, signal, log);
      // An idle object may only be polled until its next resync.
      const requeueAfterMillis = result.resyncAfterMillis ?? result.requeueAfterMillis;
      logger?.debug("reconcile finished", { ...summary, requeueAfterMillis });
      return result;
    } catch (error) {
      logger?.debug("reconcile failed", { ...summary, error });
      throw error;
    }
  };
}

function summarizeStep(step: PlannedStep): Summary {
  switch (step.kind) {
    case "effect":
      return { step: step.effect.kind };
    case "wait":
      return { step: "Wait", blockedBy: [blockerText(step.for)] };
    case "blocked":
      return { step: "Blocked", blockedBy: step.by.map(blockerText) };
    case "done":
      return { step: "Done", postponed: step.postponed?.change };
    default:
      return step satisfies never;
  }
}

const blockerText = ({ check, observed }: Record<"check" | "observed", string>) => `${check}: ${observed}`;

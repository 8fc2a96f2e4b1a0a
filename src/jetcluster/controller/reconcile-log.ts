import { forReconcile, type Logger } from "../../observability/logger.ts";
import type { Blocker, Step } from "../core/plan/step/step.ts";
import type { ClusterReconcileResult } from "./health-poller.ts";

/** What a reconcile reports about its progress. */
export interface ReconcileLog {
  skipped(cause: "ClusterDeleted" | "CacheStale"): void;
  planned(step: Step): void;
  /** Reports that the effect was executed. This is logged immediately, at the info level. */
  effectExecuted(effect: string, description: string): void;
}

interface Summary {
  readonly step: string;
  readonly blockedBy?: readonly string[];
  readonly postponed?: string | undefined;
}

/**
 * Ends every reconcile with one debug line that has its step, its blockers and when the cluster is reconciled again.
 */
export function withReconcileLog(
  parent: Logger | undefined,
  reconcile: (key: string, signal: AbortSignal, log: ReconcileLog) => Promise<ClusterReconcileResult>,
) {
  return async (key: string, signal: AbortSignal): Promise<ClusterReconcileResult> => {
    const logger = parent && forReconcile(parent, "jetcluster", key);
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
      // An idle cluster is only polled until its next resync.
      const requeueAfterMillis = result.resyncAfterMillis ?? result.requeueAfterMillis;
      logger?.debug("reconcile finished", { ...summary, requeueAfterMillis });
      return result;
    } catch (error) {
      logger?.debug("reconcile failed", { ...summary, error });
      throw error;
    }
  };
}

function summarizeStep(step: Step): Summary {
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

const blockerText = ({ check, observed }: Blocker) => `${check}: ${observed}`;

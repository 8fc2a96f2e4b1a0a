import type { ReflectorObserver } from "../kube/cache/reflector.ts";
import { ApiError, ForbiddenError, NotFoundError } from "../kube/errors.ts";
import type { Logger } from "./logger.ts";

/**
 * Logs once, with a remedy, when a resource cannot be listed or watched, and once more when it recovers. Without this,
 * an operator that lacks list permission or its CustomResourceDefinition would wait silently.
 */
export function logReflectors(
  logger: Logger,
): Required<Pick<ReflectorObserver, "watchStarted" | "watchIdle" | "failed">> {
  const failing = new Map<string, string>();
  return {
    failed(resource, error, _, namespace = "") {
      const key = `${namespace}/${resource}`;
      const kind = error instanceof ApiError ? String(error.status) : errorName(error);
      if (failing.get(key) === kind) return;
      failing.set(key, kind);
      logger.warn("list or watch failed, retrying", { resource, namespace, error, ...suggestRemedy(resource, error) });
    },
    watchIdle(resource, namespace = "") {
      logger.debug("watch was idle; reopening", { resource, namespace });
    },
    watchStarted(resource, namespace = "") {
      if (failing.delete(`${namespace}/${resource}`)) logger.info("list and watch recovered", { resource, namespace });
    },
  };
}

function errorName(error: unknown): string {
  return error instanceof Error ? error.name : typeof error;
}

function suggestRemedy(resource: string, error: unknown): { readonly remedy?: string } {
  if (error instanceof NotFoundError) {
    return { remedy: `install the CustomResourceDefinition of ${resource} with Helm, or run kubectl apply -f crds/` };
  }
  if (error instanceof ForbiddenError) {
    return {
      remedy: "grant the operator's ServiceAccount the permissions of the chart's Roles in every watched namespace",
    };
  }
  return {};
}

/**
 * An upgraded operator may lack the CRD or the permissions of a kind that its previous version did not have. That is an
 * incomplete installation rather than a failure: the other kinds are managed as before, so it must raise no alert.
 */
import type { ReflectorObserver } from "../kube/cache/reflector.ts";
import { ForbiddenError, NotFoundError } from "../kube/errors.ts";
import type { Resource } from "../kube/resource-types.ts";
import type { Logger } from "../observability/logger.ts";

interface InstallHint {
  /** What is missing, and what that means for the user. */
  readonly message: string;
  /** The command that installs it. */
  readonly remedy: string;
}

export interface OptionalKind {
  readonly resource: Pick<Resource, "plural">;
  readonly whenNotInstalled: InstallHint;
  readonly whenForbidden: InstallHint;
}

/** The hint is repeated, so that it is still there after the log has been rotated. */
const reminderMillis = 3_600_000;

/**
 * Logs the hint for an optional kind that cannot be listed, and passes all other events on. Losing the permissions for
 * a kind that was already watched remains a failure, because its objects exist and are no longer managed.
 * @param now Returns milliseconds on a monotonic clock.
 */
export function withOptionalKinds(
  observer: ReflectorObserver,
  kinds: readonly OptionalKind[],
  { logger, now }: { readonly logger: Logger; readonly now: () => number },
): ReflectorObserver {
  const watched = new Set<string>();
  const logged = new Map<string, { readonly hint: InstallHint; readonly at: number }>();
  const remind = (hint: InstallHint, resource: string, namespace: string, error: unknown) => {
    const last = logged.get(`${namespace}/${resource}`);
    if (last?.hint === hint && now() - last.at < reminderMillis) return;
    logged.set(`${namespace}/${resource}`, { hint, at: now() });
    logger.warn(hint.message, { resource, namespace, remedy: hint.remedy, error });
  };
  return {
    ...observer,
    failed(resource, error, retryMillis, namespace) {
      const kind = kinds.find((each) => each.resource.plural === resource);
      // A CRD is missing in all namespaces at once, so it is reported only once.
      if (kind && error instanceof NotFoundError) return remind(kind.whenNotInstalled, resource, "", error);
      if (kind && error instanceof ForbiddenError && !watched.has(`${namespace}/${resource}`))
        return remind(kind.whenForbidden, resource, namespace ?? "", error);
      observer.failed?.(resource, error, retryMillis, namespace);
    },
    watchStarted(resource, namespace) {
      watched.add(`${namespace}/${resource}`);
      if (logged.delete(`${namespace ?? ""}/${resource}`) || logged.delete(`/${resource}`))
        logger.info("the resource is now available", { resource, namespace: namespace ?? "" });
      observer.watchStarted?.(resource, namespace);
    },
  };
}

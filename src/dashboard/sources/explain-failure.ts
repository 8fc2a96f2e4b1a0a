import { ApiError, ForbiddenError, NotFoundError, TransportError, UnauthorizedError } from "../../kube/errors.ts";
import { withoutSecrets } from "../../lib/mask-secrets.ts";
import type { CommandFormatter } from "../../views/suggested-commands.ts";
import type { Part } from "../api-types.ts";

/** A part that has no current data. */
export type Failure = Exclude<Part<never>, { readonly state: "ready" | "loading" }>;

/** The permission that a request needs. */
export interface Access {
  readonly verbs: readonly string[];
  /** For example `pods/log` or `jetjobs.jet-operator.io`. */
  readonly resource: string;
  /** Undefined for all namespaces. */
  readonly namespace: string | undefined;
}

/** Tells the user why a request to the API server failed, and what to do about it. */
export function explainFailure(error: unknown, access: Access, { kubectl }: CommandFormatter): Failure {
  if (error instanceof ForbiddenError) return forbidden(access, kubectl);
  if (error instanceof UnauthorizedError) {
    return {
      state: "disconnected",
      message: "The API server does not accept your credentials.",
      remedy: "Log in to Kubernetes again. If that changes your kubeconfig, restart the dashboard.",
      command: kubectl("kubectl auth whoami"),
    };
  }
  if (error instanceof NotFoundError && access.resource.includes(".")) {
    return {
      state: "unavailable",
      message: `The CustomResourceDefinition ${access.resource} is not installed.`,
      remedy: "Install the operator's CRDs, or select another Kubernetes cluster with --context.",
    };
  }
  return {
    state: "disconnected",
    message: `The request to the API server failed: ${describeError(error)}`,
    remedy: "Check your connection to Kubernetes. The dashboard keeps trying.",
    command: kubectl("kubectl get --raw=/readyz"),
  };
}

/** Other errors are not quoted, because that of a credential plugin can contain its output. */
function describeError(error: unknown): string {
  const isQuotable = error instanceof ApiError || (error instanceof TransportError && error.code !== "");
  return isQuotable ? withoutSecrets(error.message) : "the connection was lost, or the login failed";
}

function forbidden({ verbs, resource, namespace }: Access, kubectl: CommandFormatter["kubectl"]): Failure {
  const where = namespace === undefined ? "all namespaces" : `namespace ${namespace}`;
  const right = `${verbs.join(" and ")} ${resource} in ${where}`;
  const target = resource.replace("/", " --subresource=");
  return {
    state: "forbidden",
    right,
    message: `You may not ${right}.`,
    remedy: "Ask an administrator for this permission. The page updates once you have it.",
    command: kubectl(`kubectl auth can-i ${verbs[0]} ${target} ${namespace === undefined ? "-A" : `-n ${namespace}`}`),
  };
}

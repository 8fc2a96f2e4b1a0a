/** Applies and prunes manifests with Flux's own library, as a Kustomization with `prune: true` does. */

import { builtFlux } from "./binaries.ts";
import { run } from "./run.ts";

type Action = "created" | "configured" | "unchanged" | "deleted" | "skipped";

export interface Kustomization {
  /**
   * Reconciles a new commit.
   * @param manifests objects, or YAML documents
   * @returns what happened to each `KIND/NAMESPACE/NAME`
   * @throws CommandFailed if the API server rejects one of them. None is applied then.
   */
  commit(...manifests: readonly (object | string)[]): Promise<Record<string, Action>>;
  /** Reconciles the last commit again, and returns the objects that had drifted. */
  correctDrift(): Promise<string[]>;
}

export function kustomization(kubeconfig: string, name: string): Kustomization {
  let previous = "";
  async function reconcile(manifests: string): Promise<Record<string, Action>> {
    const input = JSON.stringify({ kubeconfig, name, manifests, previous });
    const actions = JSON.parse(await run([await builtFlux(console.log)], { input }));
    previous = manifests;
    return actions;
  }
  // The reader takes a text that begins with a brace for a single JSON document.
  const toDocument = (each: object | string) => `---\n${typeof each === "string" ? each : JSON.stringify(each)}\n`;
  return {
    commit: (...manifests) => reconcile(manifests.map(toDocument).join("")),
    async correctDrift() {
      return Object.entries(await reconcile(previous)).flatMap(([object, action]) =>
        action === "unchanged" ? [] : object,
      );
    },
  };
}

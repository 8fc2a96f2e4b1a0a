import { resources } from "../../../src/kube/resource-types.ts";
import type { Commit } from "../model/api-server.ts";
import { storedLedger } from "../stored-cluster.ts";
import { byOperator, type Invariant } from "./invariant.ts";

const ledgersOf = (commit: Commit) =>
  byOperator(commit) && commit.resource === resources.statefulSets
    ? [commit.before, commit.object].map(storedLedger)
    : [];

const noDataOnOpenNetwork: Invariant = {
  name: "noDataOnOpenNetwork",
  message:
    "a new cluster without TLS admits no clients and restores nothing while the network ignores its NetworkPolicy",
  committed({ plugin, tls }, commit) {
    // noPlainTextOnOpenNetwork covers the clusters that have TLS by default.
    if (plugin?.behavior !== "ignores" || plugin.wasSafeOrAccepted || tls.wasDefaulted) return undefined;
    const [before, after] = ledgersOf(commit);
    const continues = !after?.operation || after.operation.step === "Loading";
    return before?.operation?.step === "Joining" && continues ? "the members are put to use" : undefined;
  },
};

const heldOnlyOnEvidence: Invariant = {
  name: "heldOnlyOnEvidence",
  message: "members are stopped for the NetworkPolicy only if they are empty and their closed port keeps answering",
  committed({ plugin, engine, options }, commit) {
    const [before, after] = ledgersOf(commit);
    if (after?.networkTest !== "Failed" || before?.networkTest === "Failed") return undefined;
    if (options.plugin !== "ignores" && options.plugin !== "overruled") return `the plugin ${plugin?.behavior}`;
    return engine.largest?.jobs.all().length ? "the members have jobs" : undefined;
  },
};

export const networkInvariants: readonly Invariant[] = [noDataOnOpenNetwork, heldOnlyOnEvidence];

import { resources } from "../../../src/kube/resource-types.ts";
import { hasTls } from "../model/tls.ts";
import { byOperator, type Invariant } from "./invariant.ts";

const noPlainTextOnOpenNetwork: Invariant = {
  name: "noPlainTextOnOpenNetwork",
  message: "a cluster with TLS by default admits no plain text on a network that has never enforced its NetworkPolicy",
  holds({ plugin, tls }) {
    if (plugin?.behavior !== "ignores" || plugin.wasSafeOrAccepted || !tls.wasDefaulted) return undefined;
    const [member] = tls.membersAdmittingPlainText;
    return member && `${member.pod} admits plain text`;
  },
};

const defaultTlsStays: Invariant = {
  name: "defaultTlsStays",
  message: "a cluster that has had TLS by default loses it only through spec.tls",
  committed({ tls }, commit) {
    if (!byOperator(commit) || commit.resource !== resources.statefulSets) return undefined;
    return tls.wasDefaulted && !hasTls(commit.object.spec?.template) ? "the template has no TLS" : undefined;
  },
};

export const defaultTlsInvariants: readonly Invariant[] = [noPlainTextOnOpenNetwork, defaultTlsStays];

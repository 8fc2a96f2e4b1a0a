import type { JetCluster } from "../../api/jetcluster/jet-cluster.ts";
import type { JetJob } from "../../api/jetjob/jet-job.ts";
import { jetJobResource } from "../../api/jetjob/labels-annotations-and-names.ts";
import { printableText } from "../../terminal/escape-control-characters.ts";
import { summarizeEncryption, summarizeTls } from "../../views/security-summary.ts";
import { createCommandRewriter } from "../../views/suggested-commands.ts";
import type { Session } from "../api-server-session.ts";
import { checkNamespace, parseDurationFlag } from "../arguments.ts";
import { ignoreNotFound } from "../backup/helper-kubernetes-job.ts";
import { checkArchiveImage } from "../check/check-archive-image.ts";
import { checkMemberPort, type ProbeOptions } from "../check/check-member-port.ts";
import { checkOperator } from "../check/check-operator.ts";
import { checkPings } from "../check/check-pings.ts";
import { checkStorageClass } from "../check/check-storage-class.ts";
import { checkClusterItem, checkJetJobs, checkProtection, clusterItems, type Finding } from "../check/checklist.ts";
import { defineCommand } from "../command-definition.ts";
import { Refused, UsageError } from "../errors.ts";
import { apiErrorMessage, readCluster } from "../fetch-clusters.ts";
import { verifyStatus } from "../incident/verify-status.ts";
import { coloredCell, formatJson, formatTable } from "../terminal-output-formatting.ts";

const itemNames = [
  "network",
  "tls",
  "encryption",
  "pings",
  ...(Object.keys(clusterItems) as (keyof typeof clusterItems)[]),
  "image",
  "jetjobs",
  "operator",
] as const;
const colors = { Passed: "green", Failed: "red", Unknown: "yellow", Skipped: "dim" } as const;
const skipped: Finding = { result: "Skipped", message: "" };

export const check = defineCommand({
  name: "check",
  description: "tests whether the members are protected, and goes through the production checklist",
  details: `Tries the members' port from a short-lived pod that is not an allowed client, sends a ping from each member,
pulls the operator's image in another pod, and changes nothing else.
The items are ${itemNames.join(", ")}.`,
  positionals: [{ name: "CLUSTER", required: true }],
  options: {
    skip: { type: "string", multiple: true, value: "ITEMS", description: "items to leave out, separated by commas" },
    "from-namespace": {
      type: "string",
      value: "NAMESPACE",
      description: "where the pod runs; default: the cluster's namespace",
    },
    "storage-class": {
      type: "string",
      value: "CLASS",
      description: "tests only whether the archive PVC can be replaced by one of this class",
    },
    timeout: { type: "string", value: "TIME", description: "how long to wait for the pod; default: 3m" },
  },
  examples: ["kubectl jet check orders", "kubectl jet check orders --skip=zones --from-namespace=default"],
  accepts: { json: true },
  async run({ positionals: [word = ""], optionValues, terminal, json, now, connect }) {
    const skip = parseSkippedItems(optionValues.skip ?? []);
    checkNamespace("from-namespace", optionValues["from-namespace"]);
    const timeoutMillis = parseDurationFlag("timeout", optionValues.timeout ?? "3m");
    const session = connect();
    const began = performance.now();
    const readVerified = async () => {
      const stored = await readCluster(session, word);
      const readAt = now + Math.round(performance.now() - began);
      return (await verifyStatus(session, { clusters: [stored], jobs: [] }, readAt)).clusters[0] ?? stored;
    };
    const cluster = await readVerified();
    const { namespace, name } = cluster.metadata;
    const { "storage-class": className, "from-namespace": from = namespace } = optionValues;
    if (className !== undefined)
      terminal.printError(`Checking a change to the StorageClass ${printableText(className)}.\n`);
    else if (!skip.includes("network")) terminal.printError(`Trying the members' port from the namespace ${from}.\n`);
    const report = async (item: string, finding: Promise<Finding> | undefined) => {
      const { result, message } = (await finding?.catch(toUnknown)) ?? skipped;
      return { item, result, message: createCommandRewriter(session, cluster)(message) };
    };
    const probe = { namespace: from, timeoutMillis, now };
    const items = await Promise.all(
      className === undefined
        ? itemNames.map((item) =>
            report(item, skip.includes(item) ? undefined : checkItem(item, session, cluster, probe)),
          )
        : [report("storage-class", checkStorageClass(session, readVerified, { className, timeoutMillis }))],
    );
    const passed = items.every(({ result }) => result === "Passed" || result === "Skipped");
    const rows = items.map(({ item, result, message }) => [
      item,
      coloredCell(terminal, colors[result], result),
      printableText(message),
    ]);
    await terminal.print(
      json
        ? formatJson({ namespace, name, passed, items })
        : formatTable(terminal, [["ITEM", "RESULT", "DETAILS"], ...rows]),
    );
    return passed ? 0 : 3;
  },
});

function parseSkippedItems(values: readonly string[]): string[] {
  const items = values.flatMap((value) => value.split(",")).map((item) => item.trim());
  const unknown = items.find((item) => !itemNames.some((name) => name === item));
  if (unknown !== undefined) throw new UsageError(`invalid --skip "${unknown}"; valid items: ${itemNames.join(", ")}`);
  return items;
}

async function checkItem(
  item: (typeof itemNames)[number],
  session: Session,
  cluster: JetCluster,
  { now, ...probe }: ProbeOptions & { readonly now: number },
): Promise<Finding> {
  if (item === "network") return checkMemberPort(session, cluster, probe);
  if (item === "tls") return checkProtection(summarizeTls(cluster));
  if (item === "encryption") return checkProtection(summarizeEncryption(cluster));
  if (item === "operator") return checkOperator(session, now).catch(toSkipped);
  if (item === "pings") return checkPings(session, cluster);
  if (item === "image") return checkArchiveImage(session, cluster, probe.timeoutMillis).catch(toSkipped);
  if (item !== "jetjobs") return checkClusterItem(cluster, clusterItems[item]);
  const jobs = await ignoreNotFound(session.client.list<JetJob>(jetJobResource, { namespace: session.namespace }));
  return checkJetJobs(jobs?.items.filter(({ spec }) => spec.cluster === cluster.metadata.name) ?? []);
}

/**
 * An item that cannot be checked, for example for lack of a permission, does not keep the others from being shown.
 * @anyText
 */
function toUnknown(error: unknown): Finding {
  const message = error instanceof Refused ? error.message : apiErrorMessage(error);
  if (message === undefined) throw error;
  return { result: "Unknown", message: message.replace(/^./, (first) => first.toUpperCase()) };
}

/** The items about the operator need permissions that the owner of a healthy cluster may not have. */
function toSkipped(error: unknown): Finding {
  return { ...toUnknown(error), result: "Skipped" };
}

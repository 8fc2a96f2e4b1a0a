import { acceptedVersions, versionPattern } from "../../api/common/validation-limits.ts";
import { newestVersion } from "../../jetcluster/core/model/spec/engine-capabilities.ts";
import { printableText } from "../../terminal/escape-control-characters.ts";
import { parseClusterName } from "../arguments.ts";
import { defineCommand } from "../command-definition.ts";
import { Refused, UsageError } from "../errors.ts";
import type { Note } from "../import/draft-spec-with-notes.ts";
import { readInput } from "../read-file-or-stdin.ts";

const defaultName = "hazelcast";
const maxMebibytes = 1;

export const importCommand = defineCommand({
  name: "import",
  description: "converts a hazelcast.yaml or the values of Hazelcast's Helm chart to a JetCluster",
  details: `Prints the JetCluster on standard output, and explains every moved or dropped key on standard error.
If the file has errors, it lists all of them and prints no JetCluster. It does not contact Kubernetes.
FILE can have up to ${maxMebibytes} MiB; - reads standard input.`,
  positionals: [{ name: "FILE", required: true }],
  options: {
    name: { type: "string", value: "NAME", description: `name of the JetCluster; default: ${defaultName}` },
    "engine-version": {
      type: "string",
      value: "VERSION",
      description: `Hazelcast version to check against and to run; default: the chart's image tag, or ${newestVersion}`,
    },
    "license-secret": {
      type: "string",
      value: "SECRET",
      description: 'Secret that has a Hazelcast Enterprise license in its key "key"',
    },
  },
  examples: [
    "kubectl jet import hazelcast.yaml --name=orders > orders.yaml",
    "helm get values my-release -o yaml | kubectl jet import - --name=orders",
  ],
  accepts: { target: false },
  async run({ positionals: [file = ""], optionValues, terminal }) {
    const options = {
      name: parseClusterName(optionValues.name ?? defaultName),
      version: checkedVersion(optionValues["engine-version"]),
      licenseSecret: optionValues["license-secret"],
    };
    const input = await readInput(file, terminal, maxMebibytes);
    // Load the converter lazily, because the schemas and their validator would slow down the start of every other
    // command.
    const { convert } = await import("../import/convert-to-jetcluster.ts");
    const { manifest, notes } = convert(input, options);
    terminal.printError(notes.map(formatNote).join(""));
    if (manifest === undefined) throw new Refused(`${input.source} was not converted; correct the errors above`);
    await terminal.print(manifest);
    return 0;
  },
});

function checkedVersion(version: string | undefined): string | undefined {
  if (version === undefined || new RegExp(versionPattern).test(version)) return version;
  throw new UsageError(`invalid --engine-version "${version}": expected ${acceptedVersions}, as X.Y.Z`);
}

const formatNote = ({ kind, key, text }: Note) => `${kind.padEnd(7)} ${printableText(`${key}: ${text}`)}\n`;

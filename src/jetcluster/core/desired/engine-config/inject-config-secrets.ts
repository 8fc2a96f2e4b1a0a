/**
 * Implements `spec.config.secrets`. The kubelet mounts the secret values as files in the member's pod, and nothing
 * outside the pod has access to them (docs/design/members.md#secrets).
 */

import type { JetClusterSpec } from "../../../../api/jetcluster/jet-cluster.ts";
import { secretsContainerName } from "../../../../api/jetcluster/labels-annotations-and-names.ts";
import { at, type Tree } from "../../../../hazelcast/config-tree.ts";
import { isPlainObject } from "../../../../lib/hash.ts";
import { type PodPart, partsDirectory, shellCommand } from "../../../../lib/pod-template-fragment.ts";
import type { DesiredContext } from "../desired-state-inputs.ts";

const directory = `${partsDirectory}/secrets`;
const secretReplacerClass = "jetoperator.SecretReplacer";
const replacersSection = "config-replacers";

/**
 * A sidecar script that exits when a mounted secret changes. The operator may not read Secrets, so it detects a change
 * from the container's exit and reads the changed names from its termination message.
 */
const exitOnChangeScript = `
cd ${directory} || exit
declare -A first
for name in *; do first[$name]=$(<"$name"); done
while [ -z "$changed" ]; do
  sleep 5 & wait $!
  for name in *; do [ "\${first[$name]}" = "$(<"$name")" ] || changed="$changed $name"; done
done
echo $changed >/dev/termination-log`;

/** Used for both requests and limits, so that a pod in the Guaranteed QoS class stays in it. */
const sidecarResources = { cpu: "50m", memory: "32Mi" };

export function secretsPart({ cluster }: DesiredContext): PodPart | undefined {
  const { secrets = [] } = cluster.spec.config ?? {};
  if (secrets.length === 0) return undefined;
  const name = secretsContainerName;
  const mount = { name, mountPath: directory, readOnly: true };
  const sources = secrets.map(({ name: path, secretKeyRef }) => ({
    secret: { name: secretKeyRef.name, items: [{ key: secretKeyRef.key, path }] },
  }));
  const resources = { requests: sidecarResources, limits: sidecarResources };
  return {
    volumes: [{ name, projected: { sources, defaultMode: 0o440 } }],
    mounts: [mount],
    sidecars: [{ name, command: shellCommand(exitOnChangeScript), volumeMounts: [mount], resources }],
  };
}

/**
 * Defines the shell function `masked`, which copies its input with the secret values masked. This is needed because the
 * engine quotes a value that it rejects, and drivers log their connection URLs.
 *
 * The longest value is masked first, because one value may contain another. Values shorter than four characters are not
 * masked, because they occur in every log anyway. Quotes, backslashes and non-ASCII characters may be printed in
 * another form, so the parts between them are also masked.
 */
export const maskFunctionScript = `
masked() {
  local LC_ALL=C IFS=$' \\t\\r\\n' by_length=() values=() rewritten='[^ !#-~]' file line value parts
  for file in ${directory}/*; do
    value=$(<"$file") parts=\${value//\\\\/\\"}
    while read -r line; do
      [ \${#line} -lt 4 ] || by_length[2000000 - \${#line}]+="$line"$'\\n'
    done < <(printf '%s\\n' "$value" "\${parts//$rewritten/$'\\n'}")
  done
  mapfile -t values < <(printf %s "\${by_length[@]}")
  while IFS= read -r line || [ -n "$line" ]; do
    for value in "\${values[@]}"; do line=\${line//"$value"/***}; done
    printf '%s\\n' "$line"
  done
}`.trim();

/**
 * Adds the replacer that resolves `$SECRET{name}` to the user's configuration. It is added last, so that no other
 * replacer sees a secret value.
 */
export function withSecretReplacer(user: Tree, { config }: JetClusterSpec): Tree {
  if (!config?.secrets?.length) return user;
  const secretReplacer = {
    "class-name": secretReplacerClass,
    properties: { directory, names: config.secrets.map(({ name }) => name).join() },
  };
  // Without this section, the engine leaves unresolved placeholders unchanged. With it, the engine fails to start
  // unless this flag is false.
  const userSection = isPlainObject(user[replacersSection])
    ? user[replacersSection]
    : { "fail-if-value-missing": false };
  return { ...user, [replacersSection]: { ...userSection, replacers: [...listReplacers(user), secretReplacer] } };
}

/**
 * Reverses `withSecretReplacer`, so that configurations can be compared. The operator's replacer need not be the same
 * on all members, so a change to it must not cause a full restart. A change to a user's replacer does cause one,
 * because a replacer can change any key.
 */
export function withoutSecretReplacer(tree: Tree): Tree {
  const others = listReplacers(tree).filter((each) => at(each, ["class-name"]) !== secretReplacerClass);
  if (others.length === listReplacers(tree).length) return tree;
  const { [replacersSection]: userSection, ...rest } = tree;
  return others.length === 0 ? rest : { ...rest, [replacersSection]: { ...Object(userSection), replacers: others } };
}

function listReplacers(tree: Tree): unknown[] {
  const replacers = at(tree, [replacersSection, "replacers"]);
  return Array.isArray(replacers) ? replacers : [];
}

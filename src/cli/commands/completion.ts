import { defineCommand } from "../command-definition.ts";

export const completion = defineCommand({
  name: "completion",
  description: "prints the bash completion script for kubectl-jet",
  details: `kubectl jet does not need the script, because kubectl calls kubectl_complete-jet, which is installed with this plugin.
To use the script in zsh, first run: autoload -U +X bashcompinit && bashcompinit`,
  positionals: [],
  options: {},
  examples: ["source <(kubectl jet completion)"],
  accepts: { target: false },
  async run({ terminal }) {
    await terminal.print(script);
    return 0;
  },
});

/** The script passes the typed words to the plugin, which responds in the same format as it does for kubectl. */
const script = `_kubectl_jet() {
  local line
  COMPREPLY=()
  while IFS= read -r line; do
    case "$line" in
      :*) ;;
      *) COMPREPLY+=("\${line%%$'\\t'*}") ;;
    esac
  done < <(kubectl-jet __complete "\${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null)
}
complete -o default -F _kubectl_jet kubectl-jet
`;

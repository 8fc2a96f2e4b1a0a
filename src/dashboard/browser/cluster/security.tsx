import type { ClusterView, ProtectionView } from "../../api-types.ts";
import { Fact } from "../components/facts.tsx";
import { Panel } from "../components/panel.tsx";

const answers = { On: "On", Off: "Off", NotInEffect: "Not in effect", Unknown: "Not confirmed" } as const;

export function SecurityPanel({ security }: Pick<ClusterView, "security">) {
  return (
    <Panel title="Security">
      <dl class="panel-body facts">
        <Protection label="TLS" protection={security.tls} />
        <Protection label="Encryption of copies" protection={security.encryption} />
      </dl>
    </Panel>
  );
}

function Protection({ label, protection }: { readonly label: string; readonly protection: ProtectionView }) {
  return (
    <Fact label={label}>
      {answers[protection.state]}
      <p class="muted small">{protection.message}</p>
    </Fact>
  );
}

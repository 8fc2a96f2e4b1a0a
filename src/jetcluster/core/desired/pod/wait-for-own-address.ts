import type { V1EnvVar } from "@kubernetes/client-node";

const addressesName = "JET_OPERATOR_POD_IPS";

export function podAddressesVariable(): V1EnvVar {
  return { name: addressesName, valueFrom: { fieldRef: { apiVersion: "v1", fieldPath: "status.podIPs" } } };
}

/**
 * Delays the engine until the members' DNS name, `$0`, resolves to this pod's own address. A cached answer may list
 * only pods that are gone, and each member that reads it forms a cluster of its own.
 * - The first pause lets Kubernetes publish the address, because an earlier lookup would itself cache a stale answer.
 * - Each DNS replica has its own cache, so several answers in a row must have the address.
 * - After a minute, or in an image without `getent`, the member starts anyway, and separate clusters merge later.
 */
export const waitForOwnAddress = `
dns_lists_this_pod() {
  for word in $(getent ahosts "$0"); do
    case ",$${addressesName}," in *",$word,"*) return 0 ;; esac
  done
  return 1
}
if [ -n "$${addressesName}" ] && type getent >/dev/null 2>&1; then
  sleep 2
  fresh_answers=0
  while ((fresh_answers < 8 && SECONDS < 60)); do
    if dns_lists_this_pod; then
      fresh_answers=$((fresh_answers + 1))
    else
      fresh_answers=0
      echo "Waiting up to a minute until the DNS name $0 has this pod's address ($${addressesName})."
      sleep 2
    fi
  done
fi
`.trim();

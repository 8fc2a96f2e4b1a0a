import { annotation, childNames, engineContainerName } from "../../api/names.ts";

interface Ref {
  readonly namespace: string;
  readonly name: string;
}

/** A pod as its commands name it. */
export interface PodRef extends Ref {
  /** The JetCluster that it belongs to. */
  readonly cluster: string;
  /** The claim of the volume that it waits for; absent: a member's own. */
  readonly claim?: string;
}

export function describeCommand(
  kind: "job" | "pod" | "pvc" | "service" | "statefulset",
  { namespace, name }: Ref,
): string {
  return `kubectl describe ${kind} -n ${namespace} ${name}`;
}

/** Takes a line KEY=VALUE for each key from the terminal: values stay out of the shell's history. */
export function createCommand(kind: "secret generic" | "configmap", { namespace, name }: Ref): string {
  return `kubectl create ${kind} -n ${namespace} ${name} --from-env-file=/dev/stdin`;
}

/** Opens the object in an editor, and writes it back. */
export function editCommand(kind: "jetcluster" | "resourcequota", { namespace, name }: Ref): string {
  return `kubectl edit ${kind} -n ${namespace} ${name}`;
}

/** @param spec what is merged into the JetCluster's. */
export function patchCommand({ namespace, name }: Ref, spec: object): string {
  return `kubectl patch jetcluster -n ${namespace} ${name} --type=merge --patch='${JSON.stringify({ spec })}'`;
}

/** Members restart one by one. */
export function restartCommand({ namespace, name }: Ref): string {
  return `kubectl annotate --overwrite -n ${namespace} jetcluster ${name} ${annotation.restartAt}="$(date +%s)"`;
}

export function describeClaimCommand({ namespace, name, claim }: PodRef): string {
  return describeCommand("pvc", { namespace, name: claim ?? `${childNames(name).dataClaimTemplate}-${name}` });
}

/** Time for what the member holds to go to the others first, and not the eleven minutes that one which never ends would take. */
export function deletePodCommand({ namespace, name }: Ref): string {
  return `kubectl delete pod -n ${namespace} ${name} --grace-period=120`;
}

/** What the container wrote before it ended. */
export function previousLogCommand({ namespace, name }: PodRef): string {
  return `kubectl logs -n ${namespace} ${name} --previous`;
}

export function logCommand({ namespace, name }: Ref, container: string): string {
  return `kubectl logs -n ${namespace} ${name} -c ${container}`;
}

/** Runs a command of the engine's own tools where the member is. */
export function execCommand({ namespace, name }: Ref, command: string): string {
  return `kubectl exec -n ${namespace} ${name} -c ${engineContainerName} -- ${command}`;
}

/** Only for a node that is off: Kubernetes lets its pods go without having heard of them. */
export function outOfServiceCommand({ namespace, name }: Ref): string {
  const node = `$(kubectl get pod -n ${namespace} ${name} -o 'jsonpath={.spec.nodeName}')`;
  return `kubectl taint node "${node}" node.kubernetes.io/out-of-service=:NoExecute`;
}

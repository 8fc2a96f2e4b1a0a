import * as z from "zod";
import { annotationMap, labelKey, rules } from "./fields.ts";

export const externalAccess = z
  .object({
    type: z
      .enum(["NodePort", "LoadBalancer"])
      .describe(
        "Type of each member's Service. A change gives members other addresses, and restarts them one by one. From LoadBalancer to NodePort the old addresses go at once: clients outside are cut off until the members have restarted.",
      ),
    nodeAddress: z
      .enum(["InternalIP", "ExternalIP"])
      .describe(
        "With NodePort: the address of its node that a member gives to clients. Absent: InternalIP. ExternalIP needs rbac.nodes in the operator's Helm values. A change restarts members one by one.",
      )
      .exactOptional(),
    loadBalancerClass: labelKey().describe("With LoadBalancer: who provides it, as in a Service.").exactOptional(),
    annotations: annotationMap("Annotations of each member's Service, for load balancers.").exactOptional(),
  })
  .meta({
    description:
      "A Service for each member, `<name>-<number>-external`, whose address the member gives to clients outside Kubernetes; clients inside keep using the addresses of pods. Clients outside set the property hazelcast.discovery.public.ip.enabled. network.clients admits them by `ipBlock`. Needs rbac.externalAccess in the operator's Helm values. Adding or removing it restarts members one by one, once every Service has its address.",
    ...rules({
      rule: "self.type == 'NodePort' ? !has(self.loadBalancerClass) : !has(self.nodeAddress)",
      message: "nodeAddress goes with type NodePort, and loadBalancerClass with type LoadBalancer",
    }),
  });

import * as z from "zod";
import { addressRange, exceptionsLieWithin, exceptionsShareFamily } from "./address-range.ts";
import { annotationMap, atomic, labelSelector, rules } from "./fields.ts";
import { port } from "./names.ts";

const addresses = z
  .object({
    cidr: addressRange("Range of addresses, such as 10.20.0.0/16 or 2001:db8::/32."),
    except: z
      .array(addressRange("Range within `cidr`."))
      .max(16)
      .meta({ ...atomic, description: "Ranges within `cidr` that are not admitted." })
      .exactOptional(),
  })
  .meta({
    description:
      "Clients outside Kubernetes, by the address that members see: the client's own, or a node's where the load balancer hides who calls. On its own, without selectors.",
    ...rules(exceptionsLieWithin, exceptionsShareFamily),
  });

const client = z
  .object({
    podSelector: labelSelector(
      "Pods by their labels; in the cluster's namespace unless namespaceSelector is given.",
    ).exactOptional(),
    namespaceSelector: labelSelector(
      "Namespaces by their labels; all their pods unless podSelector is given.",
    ).exactOptional(),
    ipBlock: addresses.exactOptional(),
  })
  .meta(
    rules({
      rule: "has(self.ipBlock) != (has(self.podSelector) || has(self.namespaceSelector))",
      message: "a client needs podSelector, namespaceSelector or both ({} selects all), or ipBlock alone",
    }),
  );

const ipFamily = z.enum(["IPv4", "IPv6"]);
export type IpFamily = z.infer<typeof ipFamily>;

export const network = z
  .object({
    policy: z
      .enum(["Restricted", "None"])
      .default("Restricted")
      .describe(
        "Restricted: a NetworkPolicy admits members, the operator, declared clients and, to the metrics port, Prometheus. None: no NetworkPolicy; any pod that reaches port 5701 can shut the cluster down.",
      ),
    clients: z
      .array(client)
      .max(32)
      .meta({
        ...atomic,
        description:
          "Who may connect to members besides the operator, each as in a NetworkPolicy: by selectors, or by addresses.",
      })
      .default([]),
    ipFamily: ipFamily
      .describe(
        "Family of the members' own addresses. Where it is given, members listen on both families and the client Service has all that Kubernetes has; it wins over JVM options and properties that prefer a family. Absent: IPv4 alone. A change to or from IPv6 restarts all members together, any other one by one.",
      )
      .exactOptional(),
  })
  .describe("Who may reach the members, and by which IP family. A change of policy or clients takes effect at once.");

export const service = z
  .object({
    type: z
      .enum(["ClusterIP", "NodePort", "LoadBalancer"])
      .default("ClusterIP")
      .describe("Type of the client Service. Clients outside Kubernetes also need their addresses in network.clients."),
    externalTrafficPolicy: z
      .enum(["Cluster", "Local"])
      .describe(
        "With NodePort or LoadBalancer, as in a Service. Local: members see a client's own address, so that network.clients can admit it, and only nodes with a member take connections. Cluster, or absent: they may see a node's address instead.",
      )
      .exactOptional(),
    annotations: annotationMap("Annotations of the client Service, for load balancers.").exactOptional(),
  })
  .describe("The client Service, which has the name of the cluster and port 5701. A change takes effect at once.");

export const monitoring = z
  .object({
    engineMetricsPort: z
      .int()
      .min(1_024)
      .max(65_535)
      .default(port.metrics)
      .meta({
        description:
          "Port on which each member serves its metrics to Prometheus. A change restarts members one by one.",
        ...rules({ rule: `self != ${port.member}`, message: `port ${port.member} is the members' own` }),
      }),
  })
  .describe("Metrics of the engine.");

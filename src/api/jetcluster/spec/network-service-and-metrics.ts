import * as z from "zod";
import { addressRange, exceptSameFamilyRule, exceptWithinCidrRule } from "../../common/cidr-range-schema.ts";
import { annotationMap, atomic, labelSelector, rules } from "../../common/reusable-field-schemas.ts";
import { defaultLoadWindowSeconds } from "../../common/validation-limits.ts";
import { port } from "../labels-annotations-and-names.ts";

const addresses = z
  .object({
    cidr: addressRange("CIDR range, such as 10.20.0.0/16 or 2001:db8::/32."),
    except: z
      .array(addressRange("Range within `cidr`."))
      .max(16)
      .meta({ ...atomic, description: "Ranges within `cidr` to exclude." })
      .exactOptional(),
  })
  .meta({
    description:
      "Selects clients outside Kubernetes by the source address that members see. " +
      "This is a node's address if the load balancer does not preserve the client's. " +
      "Cannot be combined with selectors.",
    ...rules(exceptWithinCidrRule, exceptSameFamilyRule),
  });

const client = z
  .object({
    podSelector: labelSelector(
      "Selects pods by label, in the cluster's namespace unless namespaceSelector is set.",
    ).exactOptional(),
    namespaceSelector: labelSelector(
      "Selects namespaces by label. All of their pods match unless podSelector is set.",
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
        "Restricted creates a NetworkPolicy that allows members, the operator and the listed clients, " +
          "and allows Prometheus on the metrics port. " +
          "None creates no NetworkPolicy, so any pod that reaches port 5701 can shut down the cluster.",
      ),
    clients: z
      .array(client)
      .max(32)
      .meta({
        ...atomic,
        description:
          "Clients that may connect to the members. Each entry is a NetworkPolicy peer with selectors or an ipBlock.",
      })
      .default([]),
    failureDetection: z
      .enum(["Heartbeat", "Ping"])
      .describe(
        "Heartbeat, the default, removes a silent member after 60 seconds. Ping removes it after 10 to 15 unless its node " +
          "answers on TCP port 7. A network outage of that length then splits the cluster, which can destroy jobs, undo " +
          "acknowledged writes and bring deleted entries back. Use Ping only for data that can be rebuilt. Changing it triggers a rolling update.",
      )
      .exactOptional(),
    ipFamily: ipFamily
      .describe(
        "IP family of the member addresses. If set, members listen on both families, " +
          "the client Service uses every family that Kubernetes offers, " +
          "and JVM options or properties that prefer a family are overridden. If omitted, members use IPv4 only. " +
          "Changing to or from IPv6 restarts all members together; other changes trigger a rolling update.",
      )
      .exactOptional(),
  })
  .describe("Network access to the members. Changes to policy and clients take effect immediately.");

export const service = z
  .object({
    type: z
      .enum(["ClusterIP", "NodePort", "LoadBalancer"])
      .default("ClusterIP")
      .describe("Type of the client Service. Clients outside Kubernetes must also be listed in network.clients."),
    externalTrafficPolicy: z
      .enum(["Cluster", "Local"])
      .describe(
        "Traffic policy for types NodePort and LoadBalancer. Local preserves the client's source address, " +
          "so that network.clients can match it, and only nodes that run a member accept connections. " +
          "With Cluster, the default, members may see a node's address instead.",
      )
      .exactOptional(),
    annotations: annotationMap(
      "Annotations for the client Service, for example to configure a load balancer.",
    ).exactOptional(),
  })
  .describe(
    "The Service that clients connect to. It has the name of the JetCluster and uses port 5701. Changes take effect immediately.",
  );

const loadSignals = z
  .object({
    windowSeconds: z
      .int()
      .min(30)
      .max(3_600)
      .default(defaultLoadWindowSeconds)
      .describe("Length of the period in which a job's queues must be mostly full before it counts as falling behind."),
  })
  .describe(
    "If set, even to {}, the operator samples each job's throughput, " +
      "queue fill and watermark lag every 15 seconds. It publishes them as metrics and in status.load, " +
      "and adds the JobsKeepingUp condition. Changes take effect immediately.",
  );

export const monitoring = z
  .object({
    engineMetricsPort: z
      .int()
      .min(1_024)
      .max(65_535)
      .default(port.metrics)
      .meta({
        description: "Port on which each member serves Prometheus metrics. Changing it triggers a rolling update.",
        ...rules({
          rule: `self != ${port.member}`,
          message: `port ${port.member} is reserved for members and clients`,
        }),
      }),
    loadSignals: loadSignals.exactOptional(),
  })
  .describe("Settings for Hazelcast's metrics and for the load signals of jobs.");

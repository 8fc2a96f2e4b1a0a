import type { JetClusterSpecInput } from "../../../../src/api/jetcluster/jet-cluster.ts";
import { agreeingProperties } from "../../../../src/api/jetcluster/operator-managed-settings.ts";

/**
 * Specs for a JetCluster named orders that set operator-managed settings to the values that the operator would use
 * anyway.
 */
export const agreeingSpecs: readonly { base: JetClusterSpecInput; agreeing: JetClusterSpecInput }[] = [
  {
    base: {},
    agreeing: {
      config: {
        hazelcast: {
          "cluster-name": "orders",
          jet: { enabled: true, "backup-count": 1, "resource-upload-enabled": true, "lossless-restart-enabled": false },
          network: {
            port: { port: 5_701, "auto-increment": true, "port-count": 20 },
            join: {
              multicast: { enabled: false },
              "tcp-ip": { enabled: false, "member-list": ["a", "b"] },
              kubernetes: { enabled: true },
            },
            "rest-api": { enabled: true, "endpoint-groups": { HEALTH_CHECK: { enabled: true } } },
            ssl: { enabled: false },
            interfaces: { enabled: false, interfaces: ["10.0.0.*"] },
          },
          "advanced-network": { enabled: false },
          "lite-member": { enabled: false },
          persistence: { enabled: false },
        },
      },
    },
  },
  {
    base: { clusterName: "prod", backupCount: 2 },
    agreeing: { config: { hazelcast: { "cluster-name": "prod", jet: { "backup-count": 2 } } } },
  },
  {
    base: { config: { hazelcast: { serialization: {} } } },
    agreeing: {
      config: { hazelcast: { serialization: { "byte-order": "BIG_ENDIAN", "use-native-byte-order": false } } },
    },
  },
  {
    base: { version: "4.5.4" },
    agreeing: { config: { hazelcastJet: { instance: { "backup-count": 1, "lossless-restart-enabled": false } } } },
  },
  { base: {}, agreeing: { config: { properties: agreeingProperties } } },
  { base: {}, agreeing: { jvm: { options: ["-Dhazelcast.phone.home.enabled=false"] } } },
];

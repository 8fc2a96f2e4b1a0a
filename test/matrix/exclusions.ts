/** The features of the engine's API that have no row, each with the reason. There are no wildcards, so a new one needs a decision. */

import type { EngineVersion } from "../e2e/support/members/engines.ts";

interface Exclusion {
  readonly reason: string;
  /** The methods of each class, separated by spaces. */
  readonly methods: Readonly<Record<string, string>>;
}

const exclusions: readonly Exclusion[] = [
  {
    reason: "It needs an Enterprise license. The CP structures that Jet 4.5 has without one have rows there.",
    methods: {
      HazelcastInstance: "getMap:NATIVE getReplicatedMap:NATIVE getRingbuffer:NATIVE getCacheManager:NATIVE",
      CPSubsystem: "getAtomicLong getAtomicReference getCountDownLatch getSemaphore getMap",
    },
  },
  {
    reason: "It needs a database, a broker or a server. Kafka has its own row, and PostgreSQL its own test.",
    methods: {
      HazelcastInstance: "getDataConnectionService",
      Sources: "jdbc jmsQueue jmsQueueBuilder jmsTopic jmsTopicBuilder socket",
      Sinks: "jdbc jdbcBuilder jmsQueue jmsQueueBuilder jmsTopic jmsTopicBuilder socket",
      SqlConnector: "Jdbc Kafka",
    },
  },
  {
    reason: "It needs a second cluster.",
    methods: {
      Sources: `remoteCache remoteCacheJournal remoteCacheJournalEntries remoteList
        remoteMap remoteMapBuilder remoteMapJournal remoteMapJournalEntries`,
      Sinks:
        "remoteCache remoteList remoteMap remoteMapWithEntryProcessor remoteMapWithMerging remoteMapWithUpdating remoteReliableTopic",
    },
  },
  {
    reason: "It needs a shared file system, because a member's own files end with its pod.",
    methods: {
      Sources: "files filesBuilder fileWatcher json jsonWatcher",
      FileSources: "files",
      Sinks: "files filesBuilder json",
      SqlConnector: "File",
    },
  },
  {
    reason: "Its state belongs to one client's session, and ends with it or after a timeout.",
    methods: { HazelcastInstance: "executeTransaction newTransactionContext getXAResource", CPSubsystem: "getLock" },
  },
  {
    reason: "It describes, observes or manages the cluster, and is not a data structure.",
    methods: {
      HazelcastInstance: `addDistributedObjectListener removeDistributedObjectListener getDistributedObject getDistributedObjects
        getCPSubsystem getClientService getCluster getConfig getJet getLifecycleService getLocalEndpoint getLoggingService
        getName getPartitionService getSplitBrainProtectionService getUserContext shutdown`,
      CPSubsystem: `addGroupAvailabilityListener removeGroupAvailabilityListener addMembershipListener removeMembershipListener
        getCPDataStructureManagementService getCPSessionManagementService getCPSubsystemManagementService
        getCPGroupIds getLocalCPMember getObjectInfos getTombstoneInfos`,
    },
  },
  {
    reason: "It has no state, or only connects or configures other stages.",
    methods: {
      Stage: "getPipeline name setLocalParallelism setName",
      GeneralStage: "filter flatMap groupingKey map peek rebalance writeTo",
      GeneralStageWithKey: "keyFn",
      BatchStage: "apply merge using",
      BatchStageWithKey: "using",
      StreamSourceStage: "withIngestionTimestamps withNativeTimestamps withTimestamps withoutTimestamps",
      StreamStage: "apply merge using window",
      StreamStageWithKey: "using window",
      StageWithWindow: "groupingKey streamStage windowDefinition",
      StageWithKeyAndWindow: "keyFn windowDefinition",
    },
  },
  {
    reason: "Rows with other names run the same processor or service.",
    methods: {
      GeneralStage: "addTimestamps hashJoinBuilder",
      BatchStage: "aggregateBuilder",
      BatchStageWithKey: "aggregateBuilder",
      StageWithWindow: "aggregateBuilder",
      StageWithKeyAndWindow: "aggregateBuilder",
      ServiceFactories: "iMapService",
      SourceBuilder: "stream",
    },
  },
  {
    reason: "It only wraps the user's own processor or service.",
    methods: {
      Sources: "batchFromProcessor streamFromProcessor streamFromProcessorWithWatermarks",
      Sinks: "fromProcessor",
      GeneralStage: "customTransform",
      GeneralStageWithKey: "customTransform",
      ServiceFactories: "nonSharedService sharedService",
    },
  },
  {
    reason: "It is an aid for development that saves no position or leaves no result for a client.",
    methods: {
      TestSources: "itemStream longStream",
      Sinks: "logger noop",
      AssertionSinks: "assertAnyOrder assertCollected assertCollectedEventually assertContains assertOrdered",
    },
  },
];

const onJet: Exclusion = {
  reason: "The operator supports SQL only on Hazelcast 5.",
  methods: { HazelcastInstance: "getSql" },
};

export function excludedFeatures(version: EngineVersion): string[] {
  return [...exclusions, ...(version === "4.5.4" ? [onJet] : [])]
    .flatMap(({ methods }) => Object.entries(methods))
    .flatMap(([type, names]) => names.split(/\s+/).map((name) => `${type}.${name}`));
}

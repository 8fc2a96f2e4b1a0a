# Made from src/api by `npm run generate`; edit that.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: jetclusters.jet-operator.io
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: jet-operator.io
  scope: Namespaced
  names:
    kind: JetCluster
    listKind: JetClusterList
    plural: jetclusters
    singular: jetcluster
    shortNames:
      - jet
  versions:
    - name: v1beta1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Replicas
          type: integer
          jsonPath: .spec.replicas
          description: Members asked for.
        - name: Ready
          type: integer
          jsonPath: .status.readyMembers
          description: Members that are ready.
        - name: State
          type: string
          jsonPath: .status.clusterState
          description: The engine's cluster state.
        - name: Quorum
          type: string
          jsonPath: .status.quorumSummary
          description: Live members of the size that the quorum is counted from.
        - name: Jobs
          type: string
          jsonPath: .status.jobsSummary
          description: Running of active streaming jobs.
        - name: Status
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].reason
          description: Why the cluster is ready or not.
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
          description: Time since creation.
      subresources:
        status: {}
        scale:
          specReplicasPath: .spec.replicas
          statusReplicasPath: .status.replicas
          labelSelectorPath: .status.selector
      schema:
        openAPIV3Schema:
          type: object
          description: A cluster of Hazelcast Jet members that keeps its size odd and its streaming jobs' state.
          required:
            - spec
          properties:
            apiVersion:
              type: string
              description: Always jet-operator.io/v1beta1.
            kind:
              type: string
              description: Always JetCluster.
            metadata:
              type: object
            spec:
              type: object
              description: What the user asks for. The operator never writes it.
              x-kubernetes-validations:
                - rule: self.replicas == 0 || self.replicas % 2 == 1 || self.evenReplicas == 'RoundUp'
                  message: "replicas must be odd (1 to 99), or 0 to stop the cluster: of an even number, a split can leave two halves on which no protected job may run; ask for one more or one less, or set evenReplicas to RoundUp"
                  fieldPath: .replicas
                - rule: "!has(self.zoneAware) || !self.zoneAware || !(has(self.config) && has(self.config.hazelcast) && has(self.config.hazelcast.partition__dash__group))"
                  message: "zoneAware groups members by zone: remove config.hazelcast.partition-group, or zoneAware"
                  reason: FieldValueForbidden
                  fieldPath: .zoneAware
                - rule: self.losslessRestart.mode != 'HotRestart' || has(self.licenseKeySecretRef)
                  message: "losslessRestart.mode HotRestart needs licenseKeySecretRef: only Hazelcast Enterprise persists, the open-source engine refuses to start"
                  reason: FieldValueRequired
                  fieldPath: .licenseKeySecretRef
                - rule: "!has(self.backup) || self.losslessRestart.mode == 'Archive'"
                  message: "backup needs losslessRestart.mode Archive, whose volume it is written to: set the mode, or remove backup"
                  reason: FieldValueForbidden
                  fieldPath: .backup
                - rule: "!has(self.restoreFrom) || has(oldSelf.restoreFrom)"
                  message: "restoreFrom cannot be added to a cluster that is there: create another one with it"
                  fieldPath: .restoreFrom
                - rule: oldSelf.hasValue() || !has(self.restoreFrom) || self.losslessRestart.mode == 'Archive'
                  optionalOldSelf: true
                  message: "restoreFrom needs losslessRestart.mode Archive, whose volume the backup is brought to: set the mode, or remove restoreFrom"
                  reason: FieldValueForbidden
                  fieldPath: .restoreFrom
                - rule: "!has(self.image) || !(has(self.image.tag) || has(self.image.digest)) || has(self.version)"
                  message: "image.tag and image.digest need version: the operator must know which engine is in the image"
                  reason: FieldValueRequired
                  fieldPath: .version
                - rule: (has(self.version) && self.version.startsWith('4.')) == (has(oldSelf.version) && oldSelf.version.startsWith('4.')) || (has(self.version) && has(oldSelf.version) && self.losslessRestart.mode != 'HotRestart')
                  message: "version cannot move between stand-alone Jet 4.x and Hazelcast Platform 5.x in mode HotRestart, nor from or to an absent version: name the version, or create a new cluster"
                  fieldPath: .version
                - rule: "!has(self.config) || !has(self.config.hazelcastJet) || (has(self.version) && self.version.startsWith('4.'))"
                  message: "config.hazelcastJet is read by stand-alone Jet 4.x only: for 5.x use config.hazelcast.jet"
                  reason: FieldValueForbidden
                  fieldPath: .config.hazelcastJet
                - rule: "!has(self.config) || !has(self.config.hazelcast) || !has(self.config.hazelcast.jet) || !(has(self.version) && self.version.startsWith('4.'))"
                  message: "config.hazelcast.jet is read by Hazelcast Platform 5.x only: for 4.x use config.hazelcastJet"
                  reason: FieldValueForbidden
                  fieldPath: .config.hazelcast.jet
                - rule: "self.losslessRestart.mode != 'HotRestart' || oldSelf.losslessRestart.mode != 'HotRestart' || (has(self.config) && has(self.config.properties) && 'hazelcast.partition.count' in self.config.properties ? self.config.properties['hazelcast.partition.count'] : '') == (has(oldSelf.config) && has(oldSelf.config.properties) && 'hazelcast.partition.count' in oldSelf.config.properties ? oldSelf.config.properties['hazelcast.partition.count'] : '')"
                  message: 'config.properties["hazelcast.partition.count"] cannot be changed, added or removed in mode HotRestart: the persisted data depends on it; create a new cluster instead'
                  fieldPath: .config
                - rule: "self.losslessRestart.mode != 'HotRestart' || oldSelf.losslessRestart.mode != 'HotRestart' || (has(self.config) && has(self.config.properties) && 'hazelcast.operation.thread.count' in self.config.properties ? self.config.properties['hazelcast.operation.thread.count'] : '') == (has(oldSelf.config) && has(oldSelf.config.properties) && 'hazelcast.operation.thread.count' in oldSelf.config.properties ? oldSelf.config.properties['hazelcast.operation.thread.count'] : '')"
                  message: 'config.properties["hazelcast.operation.thread.count"] cannot be changed, added or removed in mode HotRestart: the persisted data depends on it; create a new cluster instead'
                  fieldPath: .config
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? [has(o.clusterName), has(o.cluster_name), has(o.licenseKey), has(o.license_key), has(o.instanceName), has(o.instance_name), has(o.liteMember), has(o.lite_member), has(o.memberAttributes), has(o.member_attributes), has(o.advancedNetwork), has(o.advanced_network), has(o.partitionGroup), has(o.partition_group), has(o.cpSubsystem), has(o.cp_subsystem), has(o.splitBrainProtection), has(o.split_brain_protection), has(o.hotRestartPersistence), has(o.hot_restart_persistence), has(o.configReplacers), has(o.config_replacers), has(o.nativeMemory), has(o.native_memory), has(o.localDevice), has(o.local_device), has(o.managementCenter), has(o.management_center), has(o.instanceTracking), has(o.instance_tracking), has(o.integrityChecker), has(o.integrity_checker), has(o.dynamicConfiguration), has(o.dynamic_configuration), has(o.userCodeDeployment), has(o.user_code_deployment), has(o.userCodeNamespaces), has(o.user_code_namespaces), has(o.wanReplication), has(o.wan_replication), has(o.dataConnection), has(o.data_connection), has(o.externalDataStore), has(o.external_data_store), has(o.reliableTopic), has(o.reliable_topic), has(o.vectorCollection), has(o.vector_collection), has(o.executorService), has(o.executor_service), has(o.durableExecutorService), has(o.durable_executor_service), has(o.scheduledExecutorService), has(o.scheduled_executor_service), has(o.cardinalityEstimator), has(o.cardinality_estimator), has(o.flakeIdGenerator), has(o.flake_id_generator), has(o.pnCounter), has(o.pn_counter), has(o.crdtReplication), has(o.crdt_replication)].filter(known, known).size() : size(o) - [(has(o.cluster__dash__name) || o[?'cluster-name'].hasValue()), (has(o.license__dash__key) || o[?'license-key'].hasValue()), (has(o.instance__dash__name) || o[?'instance-name'].hasValue()), (has(o.lite__dash__member) || o[?'lite-member'].hasValue()), (has(o.member__dash__attributes) || o[?'member-attributes'].hasValue()), has(o.network), (has(o.advanced__dash__network) || o[?'advanced-network'].hasValue()), (has(o.partition__dash__group) || o[?'partition-group'].hasValue()), (has(o.cp__dash__subsystem) || o[?'cp-subsystem'].hasValue()), (has(o.split__dash__brain__dash__protection) || o[?'split-brain-protection'].hasValue()), has(o.persistence), (has(o.hot__dash__restart__dash__persistence) || o[?'hot-restart-persistence'].hasValue()), has(o.properties), (has(o.__import__) || o[?'import'].hasValue()), has(o.hazelcast), (has(o.config__dash__replacers) || o[?'config-replacers'].hasValue()), has(o.jet), has(o.serialization), has(o.tpc), (has(o.native__dash__memory) || o[?'native-memory'].hasValue()), (has(o.local__dash__device) || o[?'local-device'].hasValue()), has(o.security), (has(o.management__dash__center) || o[?'management-center'].hasValue()), has(o.rest), has(o.metrics), has(o.auditlog), (has(o.instance__dash__tracking) || o[?'instance-tracking'].hasValue()), (has(o.integrity__dash__checker) || o[?'integrity-checker'].hasValue()), (has(o.dynamic__dash__configuration) || o[?'dynamic-configuration'].hasValue()), (has(o.user__dash__code__dash__deployment) || o[?'user-code-deployment'].hasValue()), (has(o.user__dash__code__dash__namespaces) || o[?'user-code-namespaces'].hasValue()), has(o.listeners), (has(o.wan__dash__replication) || o[?'wan-replication'].hasValue()), (has(o.data__dash__connection) || o[?'data-connection'].hasValue()), (has(o.external__dash__data__dash__store) || o[?'external-data-store'].hasValue()), has(o.sql), has(o.map), has(o.cache), has(o.multimap), has(o.replicatedmap), has(o.queue), has(o.list), has(o.set), has(o.topic), (has(o.reliable__dash__topic) || o[?'reliable-topic'].hasValue()), has(o.ringbuffer), (has(o.vector__dash__collection) || o[?'vector-collection'].hasValue()), (has(o.executor__dash__service) || o[?'executor-service'].hasValue()), (has(o.durable__dash__executor__dash__service) || o[?'durable-executor-service'].hasValue()), (has(o.scheduled__dash__executor__dash__service) || o[?'scheduled-executor-service'].hasValue()), (has(o.cardinality__dash__estimator) || o[?'cardinality-estimator'].hasValue()), (has(o.flake__dash__id__dash__generator) || o[?'flake-id-generator'].hasValue()), (has(o.pn__dash__counter) || o[?'pn-counter'].hasValue()), (has(o.crdt__dash__replication) || o[?'crdt-replication'].hasValue())].filter(known, known).size()))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast has an unknown key
                  messageExpression: "[dyn(self.config.hazelcast)].map(s, has(s.clusterName) || has(s.cluster_name) ? 'config.hazelcast: use spec.clusterName' : has(s.licenseKey) || has(s.license_key) ? 'config.hazelcast: put the key in a Secret and use spec.licenseKeySecretRef' : has(s.instanceName) || has(s.instance_name) ? 'config.hazelcast: write instance-name' : has(s.liteMember) || has(s.lite_member) ? 'config.hazelcast: remove it, because every member holds data' : has(s.memberAttributes) || has(s.member_attributes) ? 'config.hazelcast: write member-attributes' : has(s.advancedNetwork) || has(s.advanced_network) ? 'config.hazelcast: use the network section instead' : has(s.partitionGroup) || has(s.partition_group) ? 'config.hazelcast: write partition-group' : has(s.cpSubsystem) || has(s.cp_subsystem) ? 'config.hazelcast: write cp-subsystem' : has(s.splitBrainProtection) || has(s.split_brain_protection) ? 'config.hazelcast: write split-brain-protection' : has(s.hotRestartPersistence) || has(s.hot_restart_persistence) ? 'config.hazelcast: use spec.losslessRestart' : has(s.configReplacers) || has(s.config_replacers) ? 'config.hazelcast: write config-replacers' : has(s.nativeMemory) || has(s.native_memory) ? 'config.hazelcast: write native-memory' : has(s.localDevice) || has(s.local_device) ? 'config.hazelcast: write local-device' : has(s.managementCenter) || has(s.management_center) ? 'config.hazelcast: write management-center' : has(s.instanceTracking) || has(s.instance_tracking) ? 'config.hazelcast: write instance-tracking' : has(s.integrityChecker) || has(s.integrity_checker) ? 'config.hazelcast: write integrity-checker' : has(s.dynamicConfiguration) || has(s.dynamic_configuration) ? 'config.hazelcast: write dynamic-configuration' : has(s.userCodeDeployment) || has(s.user_code_deployment) ? 'config.hazelcast: write user-code-deployment' : has(s.userCodeNamespaces) || has(s.user_code_namespaces) ? 'config.hazelcast: write user-code-namespaces' : has(s.wanReplication) || has(s.wan_replication) ? 'config.hazelcast: write wan-replication' : has(s.dataConnection) || has(s.data_connection) ? 'config.hazelcast: write data-connection' : has(s.externalDataStore) || has(s.external_data_store) ? 'config.hazelcast: write external-data-store' : has(s.reliableTopic) || has(s.reliable_topic) ? 'config.hazelcast: write reliable-topic' : has(s.vectorCollection) || has(s.vector_collection) ? 'config.hazelcast: write vector-collection' : has(s.executorService) || has(s.executor_service) ? 'config.hazelcast: write executor-service' : has(s.durableExecutorService) || has(s.durable_executor_service) ? 'config.hazelcast: write durable-executor-service' : has(s.scheduledExecutorService) || has(s.scheduled_executor_service) ? 'config.hazelcast: write scheduled-executor-service' : has(s.cardinalityEstimator) || has(s.cardinality_estimator) ? 'config.hazelcast: write cardinality-estimator' : has(s.flakeIdGenerator) || has(s.flake_id_generator) ? 'config.hazelcast: write flake-id-generator' : has(s.pnCounter) || has(s.pn_counter) ? 'config.hazelcast: write pn-counter' : has(s.crdtReplication) || has(s.crdt_replication) ? 'config.hazelcast: write crdt-replication' : [['cluster-name','license-key','instance-name','lite-member','member-attributes','network','advanced-network','partition-group','cp-subsystem','split-brain-protection','persistence','hot-restart-persistence','properties','import','hazelcast','config-replacers','jet','serialization','tpc','native-memory','local-device','security','management-center','rest','metrics','auditlog','instance-tracking','integrity-checker','dynamic-configuration','user-code-deployment','user-code-namespaces','listeners','wan-replication','data-connection','external-data-store','sql','map','cache','multimap','replicatedmap','queue','list','set','topic','reliable-topic','ringbuffer','vector-collection','executor-service','durable-executor-service','scheduled-executor-service','cardinality-estimator','flake-id-generator','pn-counter','crdt-replication']].map(n, [dyn(optional.of(self).config.hazelcast.value())].map(o, 'config.hazelcast has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0])[0]"
                  reason: FieldValueInvalid
                  fieldPath: .config.hazelcast
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.network) ? o.network : null)).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? [has(o.restApi), has(o.rest_api), has(o.publicAddress), has(o.public_address), has(o.symmetricEncryption), has(o.symmetric_encryption), has(o.socketInterceptor), has(o.socket_interceptor), has(o.memberAddressProvider), has(o.member_address_provider), has(o.reuseAddress), has(o.reuse_address), has(o.outboundPorts), has(o.outbound_ports), has(o.failureDetector), has(o.failure_detector), has(o.memcacheProtocol), has(o.memcache_protocol), has(o.tpcSocket), has(o.tpc_socket)].filter(known, known).size() : size(o) - [has(o.port), has(o.join), (has(o.rest__dash__api) || o[?'rest-api'].hasValue()), (has(o.public__dash__address) || o[?'public-address'].hasValue()), has(o.ssl), (has(o.symmetric__dash__encryption) || o[?'symmetric-encryption'].hasValue()), (has(o.socket__dash__interceptor) || o[?'socket-interceptor'].hasValue()), (has(o.member__dash__address__dash__provider) || o[?'member-address-provider'].hasValue()), has(o.interfaces), (has(o.reuse__dash__address) || o[?'reuse-address'].hasValue()), (has(o.outbound__dash__ports) || o[?'outbound-ports'].hasValue()), (has(o.failure__dash__detector) || o[?'failure-detector'].hasValue()), (has(o.memcache__dash__protocol) || o[?'memcache-protocol'].hasValue()), (has(o.tpc__dash__socket) || o[?'tpc-socket'].hasValue())].filter(known, known).size()))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.network has an unknown key
                  messageExpression: "[['port','join','rest-api','public-address','ssl','symmetric-encryption','socket-interceptor','member-address-provider','interfaces','reuse-address','outbound-ports','failure-detector','memcache-protocol','tpc-socket']].map(n, [dyn(optional.of(self).config.hazelcast.value())['network']].map(o, 'config.hazelcast.network has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  reason: FieldValueInvalid
                  fieldPath: .config.hazelcast.network
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.partition__dash__group) ? o.partition__dash__group : o[?'partition-group'].orValue(null))).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? [has(o.groupType), has(o.group_type), has(o.memberGroup), has(o.member_group)].filter(known, known).size() : size(o) - [has(o.enabled), (has(o.group__dash__type) || o[?'group-type'].hasValue()), (has(o.member__dash__group) || o[?'member-group'].hasValue())].filter(known, known).size()))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.partition-group has an unknown key
                  messageExpression: "[['enabled','group-type','member-group']].map(n, [dyn(optional.of(self).config.hazelcast.value())['partition-group']].map(o, 'config.hazelcast.partition-group has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  reason: FieldValueInvalid
                  fieldPath: .config.hazelcast['partition-group']
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.cp__dash__subsystem) ? o.cp__dash__subsystem : o[?'cp-subsystem'].orValue(null))).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? [has(o.cpMemberCount), has(o.cp_member_count), has(o.groupSize), has(o.group_size), has(o.sessionTimeToLiveSeconds), has(o.session_time_to_live_seconds), has(o.sessionHeartbeatIntervalSeconds), has(o.session_heartbeat_interval_seconds), has(o.missingCpMemberAutoRemovalSeconds), has(o.missing_cp_member_auto_removal_seconds), has(o.failOnIndeterminateOperationState), has(o.fail_on_indeterminate_operation_state), has(o.persistenceEnabled), has(o.persistence_enabled), has(o.baseDir), has(o.base_dir), has(o.dataLoadTimeoutSeconds), has(o.data_load_timeout_seconds), has(o.cpMemberPriority), has(o.cp_member_priority), has(o.autoStepDownWhenLeader), has(o.auto_step_down_when_leader), has(o.mapLimit), has(o.map_limit), has(o.raftAlgorithm), has(o.raft_algorithm)].filter(known, known).size() : size(o) - [(has(o.cp__dash__member__dash__count) || o[?'cp-member-count'].hasValue()), (has(o.group__dash__size) || o[?'group-size'].hasValue()), (has(o.session__dash__time__dash__to__dash__live__dash__seconds) || o[?'session-time-to-live-seconds'].hasValue()), (has(o.session__dash__heartbeat__dash__interval__dash__seconds) || o[?'session-heartbeat-interval-seconds'].hasValue()), (has(o.missing__dash__cp__dash__member__dash__auto__dash__removal__dash__seconds) || o[?'missing-cp-member-auto-removal-seconds'].hasValue()), (has(o.fail__dash__on__dash__indeterminate__dash__operation__dash__state) || o[?'fail-on-indeterminate-operation-state'].hasValue()), (has(o.persistence__dash__enabled) || o[?'persistence-enabled'].hasValue()), (has(o.base__dash__dir) || o[?'base-dir'].hasValue()), (has(o.data__dash__load__dash__timeout__dash__seconds) || o[?'data-load-timeout-seconds'].hasValue()), (has(o.cp__dash__member__dash__priority) || o[?'cp-member-priority'].hasValue()), (has(o.auto__dash__step__dash__down__dash__when__dash__leader) || o[?'auto-step-down-when-leader'].hasValue()), (has(o.map__dash__limit) || o[?'map-limit'].hasValue()), (has(o.raft__dash__algorithm) || o[?'raft-algorithm'].hasValue()), has(o.semaphores), has(o.locks), has(o.maps)].filter(known, known).size()))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.cp-subsystem has an unknown key
                  messageExpression: "[['cp-member-count','group-size','session-time-to-live-seconds','session-heartbeat-interval-seconds','missing-cp-member-auto-removal-seconds','fail-on-indeterminate-operation-state','persistence-enabled','base-dir','data-load-timeout-seconds','cp-member-priority','auto-step-down-when-leader','map-limit','raft-algorithm','semaphores','locks','maps']].map(n, [dyn(optional.of(self).config.hazelcast.value())['cp-subsystem']].map(o, 'config.hazelcast.cp-subsystem has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  reason: FieldValueInvalid
                  fieldPath: .config.hazelcast['cp-subsystem']
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.jet) ? o.jet : null)).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? [has(o.backupCount), has(o.backup_count), has(o.losslessRestartEnabled), has(o.lossless_restart_enabled), has(o.resourceUploadEnabled), has(o.resource_upload_enabled), has(o.cooperativeThreadCount), has(o.cooperative_thread_count), has(o.flowControlPeriod), has(o.flow_control_period), has(o.scaleUpDelayMillis), has(o.scale_up_delay_millis), has(o.maxProcessorAccumulatedRecords), has(o.max_processor_accumulated_records), has(o.edgeDefaults), has(o.edge_defaults)].filter(known, known).size() : size(o) - [has(o.enabled), (has(o.backup__dash__count) || o[?'backup-count'].hasValue()), (has(o.lossless__dash__restart__dash__enabled) || o[?'lossless-restart-enabled'].hasValue()), (has(o.resource__dash__upload__dash__enabled) || o[?'resource-upload-enabled'].hasValue()), has(o.instance), (has(o.cooperative__dash__thread__dash__count) || o[?'cooperative-thread-count'].hasValue()), (has(o.flow__dash__control__dash__period) || o[?'flow-control-period'].hasValue()), (has(o.scale__dash__up__dash__delay__dash__millis) || o[?'scale-up-delay-millis'].hasValue()), (has(o.max__dash__processor__dash__accumulated__dash__records) || o[?'max-processor-accumulated-records'].hasValue()), (has(o.edge__dash__defaults) || o[?'edge-defaults'].hasValue())].filter(known, known).size()))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.jet has an unknown key
                  messageExpression: "[['enabled','backup-count','lossless-restart-enabled','resource-upload-enabled','instance','cooperative-thread-count','flow-control-period','scale-up-delay-millis','max-processor-accumulated-records','edge-defaults']].map(n, [dyn(optional.of(self).config.hazelcast.value())['jet']].map(o, 'config.hazelcast.jet has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  reason: FieldValueInvalid
                  fieldPath: .config.hazelcast.jet
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.serialization) ? o.serialization : null)).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? [has(o.byteOrder), has(o.byte_order), has(o.useNativeByteOrder), has(o.use_native_byte_order), has(o.enableCompression), has(o.enable_compression), has(o.globalSerializer), has(o.global_serializer), has(o.allowOverrideDefaultSerializers), has(o.allow_override_default_serializers), has(o.compactSerialization), has(o.compact_serialization), has(o.dataSerializableFactories), has(o.data_serializable_factories), has(o.portableFactories), has(o.portable_factories), has(o.portableVersion), has(o.portable_version), has(o.enableSharedObject), has(o.enable_shared_object), has(o.allowUnsafe), has(o.allow_unsafe), has(o.checkClassDefErrors), has(o.check_class_def_errors), has(o.javaSerializationFilter), has(o.java_serialization_filter)].filter(known, known).size() : size(o) - [(has(o.byte__dash__order) || o[?'byte-order'].hasValue()), (has(o.use__dash__native__dash__byte__dash__order) || o[?'use-native-byte-order'].hasValue()), (has(o.enable__dash__compression) || o[?'enable-compression'].hasValue()), (has(o.global__dash__serializer) || o[?'global-serializer'].hasValue()), (has(o.allow__dash__override__dash__default__dash__serializers) || o[?'allow-override-default-serializers'].hasValue()), has(o.serializers), (has(o.compact__dash__serialization) || o[?'compact-serialization'].hasValue()), (has(o.data__dash__serializable__dash__factories) || o[?'data-serializable-factories'].hasValue()), (has(o.portable__dash__factories) || o[?'portable-factories'].hasValue()), (has(o.portable__dash__version) || o[?'portable-version'].hasValue()), (has(o.enable__dash__shared__dash__object) || o[?'enable-shared-object'].hasValue()), (has(o.allow__dash__unsafe) || o[?'allow-unsafe'].hasValue()), (has(o.check__dash__class__dash__def__dash__errors) || o[?'check-class-def-errors'].hasValue()), (has(o.java__dash__serialization__dash__filter) || o[?'java-serialization-filter'].hasValue())].filter(known, known).size()))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.serialization has an unknown key
                  messageExpression: "[['byte-order','use-native-byte-order','enable-compression','global-serializer','allow-override-default-serializers','serializers','compact-serialization','data-serializable-factories','portable-factories','portable-version','enable-shared-object','allow-unsafe','check-class-def-errors','java-serialization-filter']].map(n, [dyn(optional.of(self).config.hazelcast.value())['serialization']].map(o, 'config.hazelcast.serialization has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  reason: FieldValueInvalid
                  fieldPath: .config.hazelcast.serialization
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.security) ? o.security : null)).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? [has(o.memberAuthentication), has(o.member_authentication), has(o.clientAuthentication), has(o.client_authentication), has(o.clientPermissionPolicy), has(o.client_permission_policy), has(o.clientPermissions), has(o.client_permissions), has(o.clientBlockUnmappedActions), has(o.client_block_unmapped_actions), has(o.securityInterceptors), has(o.security_interceptors)].filter(known, known).size() : size(o) - [has(o.enabled), has(o.realms), (has(o.member__dash__authentication) || o[?'member-authentication'].hasValue()), (has(o.client__dash__authentication) || o[?'client-authentication'].hasValue()), (has(o.client__dash__permission__dash__policy) || o[?'client-permission-policy'].hasValue()), (has(o.client__dash__permissions) || o[?'client-permissions'].hasValue()), (has(o.client__dash__block__dash__unmapped__dash__actions) || o[?'client-block-unmapped-actions'].hasValue()), (has(o.security__dash__interceptors) || o[?'security-interceptors'].hasValue())].filter(known, known).size()))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.security has an unknown key
                  messageExpression: "[['enabled','realms','member-authentication','client-authentication','client-permission-policy','client-permissions','client-block-unmapped-actions','security-interceptors']].map(n, [dyn(optional.of(self).config.hazelcast.value())['security']].map(o, 'config.hazelcast.security has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  reason: FieldValueInvalid
                  fieldPath: .config.hazelcast.security
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.management__dash__center) ? o.management__dash__center : o[?'management-center'].orValue(null))).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? [has(o.scriptingEnabled), has(o.scripting_enabled), has(o.consoleEnabled), has(o.console_enabled), has(o.dataAccessEnabled), has(o.data_access_enabled), has(o.trustedInterfaces), has(o.trusted_interfaces)].filter(known, known).size() : size(o) - [(has(o.scripting__dash__enabled) || o[?'scripting-enabled'].hasValue()), (has(o.console__dash__enabled) || o[?'console-enabled'].hasValue()), (has(o.data__dash__access__dash__enabled) || o[?'data-access-enabled'].hasValue()), (has(o.trusted__dash__interfaces) || o[?'trusted-interfaces'].hasValue())].filter(known, known).size()))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.management-center has an unknown key
                  messageExpression: "[['scripting-enabled','console-enabled','data-access-enabled','trusted-interfaces']].map(n, [dyn(optional.of(self).config.hazelcast.value())['management-center']].map(o, 'config.hazelcast.management-center has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  reason: FieldValueInvalid
                  fieldPath: .config.hazelcast['management-center']
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.rest) ? o.rest : null)).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? [has(o.securityRealm), has(o.security_realm), has(o.tokenValiditySeconds), has(o.token_validity_seconds), has(o.lockoutDurationSeconds), has(o.lockout_duration_seconds), has(o.maxLoginAttempts), has(o.max_login_attempts)].filter(known, known).size() : size(o) - [has(o.enabled), has(o.port), (has(o.security__dash__realm) || o[?'security-realm'].hasValue()), (has(o.token__dash__validity__dash__seconds) || o[?'token-validity-seconds'].hasValue()), (has(o.lockout__dash__duration__dash__seconds) || o[?'lockout-duration-seconds'].hasValue()), (has(o.max__dash__login__dash__attempts) || o[?'max-login-attempts'].hasValue()), has(o.ssl)].filter(known, known).size()))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.rest has an unknown key
                  messageExpression: "[['enabled','port','security-realm','token-validity-seconds','lockout-duration-seconds','max-login-attempts','ssl']].map(n, [dyn(optional.of(self).config.hazelcast.value())['rest']].map(o, 'config.hazelcast.rest has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  reason: FieldValueInvalid
                  fieldPath: .config.hazelcast.rest
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.metrics) ? o.metrics : null)).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? [has(o.managementCenter), has(o.management_center), has(o.collectionFrequencySeconds), has(o.collection_frequency_seconds)].filter(known, known).size() : size(o) - [has(o.enabled), (has(o.management__dash__center) || o[?'management-center'].hasValue()), has(o.jmx), (has(o.collection__dash__frequency__dash__seconds) || o[?'collection-frequency-seconds'].hasValue())].filter(known, known).size()))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.metrics has an unknown key
                  messageExpression: "[['enabled','management-center','jmx','collection-frequency-seconds']].map(n, [dyn(optional.of(self).config.hazelcast.value())['metrics']].map(o, 'config.hazelcast.metrics has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  reason: FieldValueInvalid
                  fieldPath: .config.hazelcast.metrics
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.auditlog) ? o.auditlog : null)).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? [has(o.factoryClassName), has(o.factory_class_name)].filter(known, known).size() : size(o) - [has(o.enabled), (has(o.factory__dash__class__dash__name) || o[?'factory-class-name'].hasValue()), has(o.properties)].filter(known, known).size()))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.auditlog has an unknown key
                  messageExpression: "[['enabled','factory-class-name','properties']].map(n, [dyn(optional.of(self).config.hazelcast.value())['auditlog']].map(o, 'config.hazelcast.auditlog has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  reason: FieldValueInvalid
                  fieldPath: .config.hazelcast.auditlog
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.instance__dash__tracking) ? o.instance__dash__tracking : o[?'instance-tracking'].orValue(null))).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? [has(o.fileName), has(o.file_name), has(o.formatPattern), has(o.format_pattern)].filter(known, known).size() : size(o) - [has(o.enabled), (has(o.file__dash__name) || o[?'file-name'].hasValue()), (has(o.format__dash__pattern) || o[?'format-pattern'].hasValue())].filter(known, known).size()))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.instance-tracking has an unknown key
                  messageExpression: "[['enabled','file-name','format-pattern']].map(n, [dyn(optional.of(self).config.hazelcast.value())['instance-tracking']].map(o, 'config.hazelcast.instance-tracking has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  reason: FieldValueInvalid
                  fieldPath: .config.hazelcast['instance-tracking']
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.integrity__dash__checker) ? o.integrity__dash__checker : o[?'integrity-checker'].orValue(null))).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? 0 : size(o) - [has(o.enabled)].filter(known, known).size()))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.integrity-checker has an unknown key
                  messageExpression: "[['enabled']].map(n, [dyn(optional.of(self).config.hazelcast.value())['integrity-checker']].map(o, 'config.hazelcast.integrity-checker has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  reason: FieldValueInvalid
                  fieldPath: .config.hazelcast['integrity-checker']
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.dynamic__dash__configuration) ? o.dynamic__dash__configuration : o[?'dynamic-configuration'].orValue(null))).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? [has(o.persistenceEnabled), has(o.persistence_enabled), has(o.backupDir), has(o.backup_dir), has(o.backupCount), has(o.backup_count)].filter(known, known).size() : size(o) - [(has(o.persistence__dash__enabled) || o[?'persistence-enabled'].hasValue()), (has(o.backup__dash__dir) || o[?'backup-dir'].hasValue()), (has(o.backup__dash__count) || o[?'backup-count'].hasValue())].filter(known, known).size()))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.dynamic-configuration has an unknown key
                  messageExpression: "[['persistence-enabled','backup-dir','backup-count']].map(n, [dyn(optional.of(self).config.hazelcast.value())['dynamic-configuration']].map(o, 'config.hazelcast.dynamic-configuration has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  reason: FieldValueInvalid
                  fieldPath: .config.hazelcast['dynamic-configuration']
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.user__dash__code__dash__deployment) ? o.user__dash__code__dash__deployment : o[?'user-code-deployment'].orValue(null))).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? [has(o.classCacheMode), has(o.class_cache_mode), has(o.providerMode), has(o.provider_mode), has(o.blacklistPrefixes), has(o.blacklist_prefixes), has(o.whitelistPrefixes), has(o.whitelist_prefixes), has(o.providerFilter), has(o.provider_filter)].filter(known, known).size() : size(o) - [has(o.enabled), (has(o.class__dash__cache__dash__mode) || o[?'class-cache-mode'].hasValue()), (has(o.provider__dash__mode) || o[?'provider-mode'].hasValue()), (has(o.blacklist__dash__prefixes) || o[?'blacklist-prefixes'].hasValue()), (has(o.whitelist__dash__prefixes) || o[?'whitelist-prefixes'].hasValue()), (has(o.provider__dash__filter) || o[?'provider-filter'].hasValue())].filter(known, known).size()))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.user-code-deployment has an unknown key
                  messageExpression: "[['enabled','class-cache-mode','provider-mode','blacklist-prefixes','whitelist-prefixes','provider-filter']].map(n, [dyn(optional.of(self).config.hazelcast.value())['user-code-deployment']].map(o, 'config.hazelcast.user-code-deployment has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  reason: FieldValueInvalid
                  fieldPath: .config.hazelcast['user-code-deployment']
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.sql) ? o.sql : null)).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? [has(o.executorPoolSize), has(o.executor_pool_size), has(o.statementTimeoutMillis), has(o.statement_timeout_millis), has(o.catalogPersistenceEnabled), has(o.catalog_persistence_enabled), has(o.javaReflectionFilter), has(o.java_reflection_filter)].filter(known, known).size() : size(o) - [(has(o.executor__dash__pool__dash__size) || o[?'executor-pool-size'].hasValue()), (has(o.statement__dash__timeout__dash__millis) || o[?'statement-timeout-millis'].hasValue()), (has(o.catalog__dash__persistence__dash__enabled) || o[?'catalog-persistence-enabled'].hasValue()), (has(o.java__dash__reflection__dash__filter) || o[?'java-reflection-filter'].hasValue())].filter(known, known).size()))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.sql has an unknown key
                  messageExpression: "[['executor-pool-size','statement-timeout-millis','catalog-persistence-enabled','java-reflection-filter']].map(n, [dyn(optional.of(self).config.hazelcast.value())['sql']].map(o, 'config.hazelcast.sql has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  reason: FieldValueInvalid
                  fieldPath: .config.hazelcast.sql
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.crdt__dash__replication) ? o.crdt__dash__replication : o[?'crdt-replication'].orValue(null))).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? [has(o.maxConcurrentReplicationTargets), has(o.max_concurrent_replication_targets), has(o.replicationPeriodMillis), has(o.replication_period_millis)].filter(known, known).size() : size(o) - [(has(o.max__dash__concurrent__dash__replication__dash__targets) || o[?'max-concurrent-replication-targets'].hasValue()), (has(o.replication__dash__period__dash__millis) || o[?'replication-period-millis'].hasValue())].filter(known, known).size()))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.crdt-replication has an unknown key
                  messageExpression: "[['max-concurrent-replication-targets','replication-period-millis']].map(n, [dyn(optional.of(self).config.hazelcast.value())['crdt-replication']].map(o, 'config.hazelcast.crdt-replication has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  reason: FieldValueInvalid
                  fieldPath: .config.hazelcast['crdt-replication']
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcastJet) ? [dyn(spec.value().config.hazelcastJet)].map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? [has(o.edgeDefaults), has(o.edge_defaults), has(o.configReplacers), has(o.config_replacers), has(o.hazelcastJet), has(o.hazelcast_jet)].filter(known, known).size() : size(o) - [has(o.instance), (has(o.edge__dash__defaults) || o[?'edge-defaults'].hasValue()), (has(o.config__dash__replacers) || o[?'config-replacers'].hasValue()), has(o.properties), (has(o.__import__) || o[?'import'].hasValue()), (has(o.hazelcast__dash__jet) || o[?'hazelcast-jet'].hasValue())].filter(known, known).size()))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcastJet has an unknown key
                  messageExpression: "[dyn(self.config.hazelcastJet)].map(s, has(s.edgeDefaults) || has(s.edge_defaults) ? 'config.hazelcastJet: write edge-defaults' : has(s.configReplacers) || has(s.config_replacers) ? 'config.hazelcastJet: write config-replacers' : has(s.hazelcastJet) || has(s.hazelcast_jet) ? 'config.hazelcastJet: remove this root key and move its content up one level' : [['instance','edge-defaults','config-replacers','properties','import','hazelcast-jet']].map(n, [dyn(optional.of(self).config.hazelcastJet.value())].map(o, 'config.hazelcastJet has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0])[0]"
                  reason: FieldValueInvalid
                  fieldPath: .config.hazelcastJet
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcastJet) ? [dyn(spec.value().config.hazelcastJet)].map(o, (has(o.instance) ? o.instance : null)).map(o, o == null ? 0 : size(o) - [(has(o.backup__dash__count) || o[?'backup-count'].hasValue()), (has(o.lossless__dash__restart__dash__enabled) || o[?'lossless-restart-enabled'].hasValue()), (has(o.cooperative__dash__thread__dash__count) || o[?'cooperative-thread-count'].hasValue()), (has(o.flow__dash__control__dash__period) || o[?'flow-control-period'].hasValue()), (has(o.scale__dash__up__dash__delay__dash__millis) || o[?'scale-up-delay-millis'].hasValue())].filter(known, known).size())[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcastJet.instance has an unknown key
                  messageExpression: "[['backup-count','lossless-restart-enabled','cooperative-thread-count','flow-control-period','scale-up-delay-millis']].map(n, [dyn(optional.of(self).config.hazelcastJet.value())['instance']].map(o, 'config.hazelcastJet.instance has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  reason: FieldValueInvalid
                  fieldPath: .config.hazelcastJet.instance
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcastJet) ? [dyn(spec.value().config.hazelcastJet)].map(o, (has(o.edge__dash__defaults) ? o.edge__dash__defaults : o[?'edge-defaults'].orValue(null))).map(o, o == null ? 0 : size(o) - [(has(o.queue__dash__size) || o[?'queue-size'].hasValue()), (has(o.packet__dash__size__dash__limit) || o[?'packet-size-limit'].hasValue()), (has(o.receive__dash__window__dash__multiplier) || o[?'receive-window-multiplier'].hasValue())].filter(known, known).size())[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcastJet.edge-defaults has an unknown key
                  messageExpression: "[['queue-size','packet-size-limit','receive-window-multiplier']].map(n, [dyn(optional.of(self).config.hazelcastJet.value())['edge-defaults']].map(o, 'config.hazelcastJet.edge-defaults has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  reason: FieldValueInvalid
                  fieldPath: .config.hazelcastJet['edge-defaults']
                  optionalOldSelf: true
                - rule: "!(has(self.config) && has(self.config.hazelcast) && has(self.config.hazelcast.partition__dash__group) && has(self.config.hazelcast.partition__dash__group.group__dash__type) && self.config.hazelcast.partition__dash__group.group__dash__type.matches('(?i)^(ZONE_AWARE|NODE_AWARE|PLACEMENT_AWARE|SPI)$') && has(dyn(self.config.hazelcast.partition__dash__group).enabled) && (dyn(self.config.hazelcast.partition__dash__group).enabled == true || dyn(self.config.hazelcast.partition__dash__group).enabled == 'true')) || (oldSelf.hasValue() && has(oldSelf.value().config) && has(oldSelf.value().config.hazelcast) && [dyn(oldSelf.value().config.hazelcast)].map(o, (has(o.partition__dash__group) ? o.partition__dash__group : o[?'partition-group'].orValue(null))).exists(o, o != null && (has(o.group__dash__type) ? o.group__dash__type : o[?'group-type'].orValue(null)) == self.config.hazelcast.partition__dash__group.group__dash__type && has(o.enabled) && (o.enabled == true || o.enabled == 'true')))"
                  message: "config.hazelcast.partition-group.group-type cannot be ZONE_AWARE, NODE_AWARE, PLACEMENT_AWARE or SPI, because DNS discovery gives members no location and at most one backup would be kept: remove partition-group and set spec.zoneAware, or use PER_MEMBER"
                  reason: FieldValueForbidden
                  fieldPath: .config.hazelcast
                  optionalOldSelf: true
                - rule: "!(has(self.config) && has(self.config.hazelcast) && has(self.config.hazelcast.cp__dash__subsystem) && has(self.config.hazelcast.cp__dash__subsystem.cp__dash__member__dash__count) && self.config.hazelcast.cp__dash__subsystem.cp__dash__member__dash__count != 0 && self.config.hazelcast.cp__dash__subsystem.cp__dash__member__dash__count != '0') || has(self.licenseKeySecretRef) || (has(self.version) && self.version.matches('^(4|5[.][2-4])[.]')) || (oldSelf.hasValue() && has(oldSelf.value().config) && has(oldSelf.value().config.hazelcast) && [dyn(oldSelf.value().config.hazelcast)].map(o, (has(o.cp__dash__subsystem) ? o.cp__dash__subsystem : o[?'cp-subsystem'].orValue(null))).exists(o, o != null && (has(o.cp__dash__member__dash__count) ? o.cp__dash__member__dash__count : o[?'cp-member-count'].orValue(null)) != null && (has(o.cp__dash__member__dash__count) ? o.cp__dash__member__dash__count : o[?'cp-member-count'].orValue(null)) != 0 && (has(o.cp__dash__member__dash__count) ? o.cp__dash__member__dash__count : o[?'cp-member-count'].orValue(null)) != '0'))"
                  message: "config.hazelcast.cp-subsystem.cp-member-count above 0 needs licenseKeySecretRef, because the CP subsystem is an Enterprise feature from version 5.5: add a license or set the count to 0"
                  reason: FieldValueForbidden
                  fieldPath: .config.hazelcast
                  optionalOldSelf: true
              properties:
                replicas:
                  type: integer
                  description: "Number of members: odd, 1 to 99. Members join all at once and leave one at a time, each step only while all data is safe. 0 stops the whole cluster and keeps its size in mind."
                  default: 3
                  minimum: 0
                  maximum: 99
                  format: int32
                evenReplicas:
                  type: string
                  description: "What happens to an even number of replicas. Reject: refused. RoundUp: one more is taken, for autoscalers; status.replicas says what was taken."
                  default: Reject
                  enum:
                    - Reject
                    - RoundUp
                suspend:
                  type: boolean
                  description: True stops the whole cluster without losing job state and keeps its size; false starts it again.
                  default: false
                version:
                  type: string
                  description: "Version of the engine: 4.5.x is stand-alone Jet, 5.2 and newer Hazelcast Platform. Absent: the newest that the operator supports when the cluster is created, and then kept. A change of the last number restarts members one by one. Another minor version, also 5.x after 4.5, restarts all members: maps and the jobs' state are kept, and you submit the jobs again (docs/upgrade.md). 4.5 reads nothing that 5.x has saved."
                  pattern: ^(4\.5|5\.([2-9]|[1-9][0-9]))\.[0-9]{1,3}$
                  minLength: 1
                  maxLength: 16
                  x-kubernetes-validations:
                    - rule: self.matches(r'^(4\.5|5\.([2-9]|[1-9][0-9]))\.[0-9]{1,3}$')
                      message: must have three numbers, such as 5.7.0, and be 5.2.0 or newer, or a 4.5
                image:
                  type: object
                  description: Where the engine's image comes from. A change restarts members one by one.
                  properties:
                    repository:
                      type: string
                      description: "Image without tag. Absent: that of the version and edition, such as docker.io/hazelcast/hazelcast, from the mirror that the operator's chart may name (engineImages)."
                      pattern: ^([a-zA-Z0-9]([-.a-zA-Z0-9]*[a-zA-Z0-9])?(:[0-9]{1,5})?\/)?[a-z0-9]+([._-]+[a-z0-9]+)*(\/[a-z0-9]+([._-]+[a-z0-9]+)*)*$
                      minLength: 1
                      maxLength: 512
                    tag:
                      type: string
                      description: "Tag of the image. Absent: the version."
                      pattern: ^[A-Za-z0-9_][-A-Za-z0-9_.]*$
                      minLength: 1
                      maxLength: 128
                    digest:
                      type: string
                      description: Digest of the image; wins over the tag.
                      pattern: ^sha256:[a-f0-9]{64}$
                      minLength: 1
                      maxLength: 71
                    pullPolicy:
                      type: string
                      description: When the node pulls the image.
                      default: IfNotPresent
                      enum:
                        - Always
                        - IfNotPresent
                        - Never
                licenseKeySecretRef:
                  type: object
                  description: "License key of Hazelcast Enterprise. Given: the Enterprise image is used. Another Secret restarts members one by one; to add or remove it restarts the whole cluster."
                  required:
                    - name
                    - key
                  properties:
                    name:
                      type: string
                      description: Name of a Secret in the cluster's namespace.
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                      minLength: 1
                      maxLength: 253
                    key:
                      type: string
                      description: Key in it whose value is the license key.
                      pattern: ^[-._a-zA-Z0-9]+$
                      minLength: 1
                      maxLength: 253
                clusterName:
                  type: string
                  description: "The engine's cluster name, which clients must give. Absent: the name of the JetCluster. A change needs a restart of the whole cluster, because the engine fixes it when members form."
                  pattern: ^[A-Za-z0-9]([-._A-Za-z0-9]*[A-Za-z0-9])?$
                  minLength: 1
                  maxLength: 63
                backupCount:
                  type: integer
                  description: "Copies of job state on other members: how many members may be lost at once. With 0, as with one member, the cluster can lose none: a drain of its node waits until the cluster is stopped, and platforms that limit this wait (GKE: one hour) then end the member with all state. To survive every split of N members it must be (N - 1) / 2, which is possible up to 13 members. A change needs a restart of the whole cluster, because the engine fixes it when members form."
                  default: 1
                  minimum: 0
                  maximum: 6
                  format: int32
                zoneAware:
                  type: boolean
                  description: True keeps the copies of each entry in different zones (the nodes' label topology.kubernetes.io/zone), as far as members run in different ones, and spreads members evenly over them. Each zone holds the same share of the data, however few members it has. The condition ZoneLossSafe says whether a zone may fail. Before Kubernetes 1.35 it needs rbac.nodes in the operator's Helm values. A change restarts all members together.
                losslessRestart:
                  type: object
                  description: How the state of jobs survives a stop of the whole cluster.
                  default:
                    mode: Archive
                    archive:
                      storage:
                        size: 20Gi
                      maps:
                        exclude: []
                      keep: 2
                      resources:
                        requests:
                          cpu: 50m
                          memory: 128Mi
                        limits:
                          cpu: "2"
                          memory: 1Gi
                      deadlineSeconds: 3600
                  x-kubernetes-validations:
                    - rule: (self.mode == 'HotRestart') == (oldSelf.mode == 'HotRestart')
                      message: "losslessRestart.mode cannot be changed to or from HotRestart: the volumes of members are fixed when the cluster is created; create a new cluster instead"
                      fieldPath: .mode
                    - rule: self.mode != 'HotRestart' || has(self.hotRestart)
                      message: losslessRestart.mode HotRestart needs losslessRestart.hotRestart.storage with a size for each member's volume
                      reason: FieldValueRequired
                      fieldPath: .hotRestart
                    - rule: self.mode == 'HotRestart' || !has(self.hotRestart)
                      message: "losslessRestart.hotRestart is only used with losslessRestart.mode HotRestart: remove it, or set the mode"
                      reason: FieldValueForbidden
                      fieldPath: .hotRestart
                    - rule: self.mode != 'Archive' || oldSelf.mode != 'Archive' || quantity(string(self.archive.storage.size)).compareTo(quantity(string(oldSelf.archive.storage.size))) >= 0
                      message: "archive.storage.size may grow but not shrink: a volume cannot be made smaller"
                      fieldPath: .archive.storage.size
                    - rule: self.mode != 'Archive' || oldSelf.mode != 'Archive' || (has(self.archive.storage.storageClassName) == has(oldSelf.archive.storage.storageClassName) && (!has(self.archive.storage.storageClassName) || self.archive.storage.storageClassName == oldSelf.archive.storage.storageClassName))
                      message: "archive.storage.storageClassName cannot be changed, added or removed: a volume keeps its class; create a new cluster instead"
                      fieldPath: .archive.storage.storageClassName
                  properties:
                    mode:
                      type: string
                      description: "Archive: the operator saves the state of jobs and the maps to one volume when the cluster stops, and restores them when it starts (any engine). HotRestart: the engine keeps everything on one volume per member (Hazelcast Enterprise); it can be neither switched on nor off later. Disabled: a stopped cluster forgets its jobs, so a stop is refused unless accepted."
                      default: Archive
                      enum:
                        - Disabled
                        - HotRestart
                        - Archive
                    hotRestart:
                      type: object
                      description: Settings of mode HotRestart.
                      required:
                        - storage
                      properties:
                        storage:
                          type: object
                          description: The volumes, one claim `data-<cluster>-<ordinal>` per member.
                          required:
                            - size
                          x-kubernetes-validations:
                            - rule: quantity(string(self.size)).compareTo(quantity(string(oldSelf.size))) >= 0
                              message: "size may grow but not shrink: volumes cannot be made smaller"
                              fieldPath: .size
                            - rule: has(self.storageClassName) == has(oldSelf.storageClassName) && (!has(self.storageClassName) || self.storageClassName == oldSelf.storageClassName)
                              message: "storageClassName cannot be changed, added or removed: a volume keeps its class; create a new cluster instead"
                              fieldPath: .storageClassName
                          properties:
                            size:
                              description: Size of each member's volume, which holds the engine's persisted data. It may grow, never shrink.
                              pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]+)?$
                              maxLength: 40
                              x-kubernetes-validations:
                                - rule: isQuantity(string(self)) && quantity(string(self)).isGreaterThan(quantity('0'))
                                  message: must be larger than 0, and be written as 10Gi (not 10GB)
                              x-kubernetes-int-or-string: true
                            storageClassName:
                              type: string
                              description: "StorageClass of the claims. Absent: the default class of the Kubernetes cluster. Fixed at creation."
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              minLength: 1
                              maxLength: 253
                    archive:
                      type: object
                      description: Settings of mode Archive.
                      default:
                        storage:
                          size: 20Gi
                        maps:
                          exclude: []
                        keep: 2
                        resources:
                          requests:
                            cpu: 50m
                            memory: 128Mi
                          limits:
                            cpu: "2"
                            memory: 1Gi
                        deadlineSeconds: 3600
                      properties:
                        storage:
                          type: object
                          description: The volume, one claim `<cluster>-archive`.
                          default:
                            size: 20Gi
                          properties:
                            size:
                              description: "Size of the volume that holds the archives: `keep` times the state of all jobs and maps, and one and a half times as much for the next one. It may grow, never shrink."
                              default: 20Gi
                              pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]+)?$
                              maxLength: 40
                              x-kubernetes-validations:
                                - rule: isQuantity(string(self)) && quantity(string(self)).isGreaterThan(quantity('0'))
                                  message: must be larger than 0, and be written as 10Gi (not 10GB)
                              x-kubernetes-int-or-string: true
                            storageClassName:
                              type: string
                              description: "StorageClass of the claims. Absent: the default class of the Kubernetes cluster. Fixed at creation."
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              minLength: 1
                              maxLength: 253
                        maps:
                          type: object
                          description: "Which maps are saved beside the state of jobs: all but those excluded."
                          default:
                            exclude: []
                          properties:
                            exclude:
                              type: array
                              description: Names of maps that are left out; `*` stands for any characters.
                              default: []
                              maxItems: 256
                              x-kubernetes-list-type: set
                              items:
                                type: string
                                minLength: 1
                                maxLength: 1024
                        keep:
                          type: integer
                          description: How many archives are kept; the oldest is deleted first.
                          default: 2
                          minimum: 1
                          maximum: 10
                          format: int32
                        resources:
                          type: object
                          description: Compute resources of the pod that saves and restores. Where a ResourceQuota counts them, each must be set.
                          default:
                            requests:
                              cpu: 50m
                              memory: 128Mi
                            limits:
                              cpu: "2"
                              memory: 1Gi
                          properties:
                            requests:
                              type: object
                              description: What the scheduler reserves.
                              maxProperties: 16
                              x-kubernetes-validations:
                                - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                                  message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", with or without a DNS name and "/" before it
                                - rule: "self.all(key, type(self[key]) == int ? self[key] >= 0 : isQuantity(self[key]) && !self[key].startsWith('-'))"
                                  message: no amount may be below 0, and each must be written as 500m, 2 or 1.5Gi (not 1.5GB)
                              additionalProperties:
                                pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]+)?$
                                maxLength: 40
                                x-kubernetes-int-or-string: true
                            limits:
                              type: object
                              description: What the pod may use at most.
                              maxProperties: 16
                              x-kubernetes-validations:
                                - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                                  message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", with or without a DNS name and "/" before it
                                - rule: "self.all(key, type(self[key]) == int ? self[key] >= 0 : isQuantity(self[key]) && !self[key].startsWith('-'))"
                                  message: no amount may be below 0, and each must be written as 500m, 2 or 1.5Gi (not 1.5GB)
                              additionalProperties:
                                pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]+)?$
                                maxLength: 40
                                x-kubernetes-int-or-string: true
                        deadlineSeconds:
                          type: integer
                          description: Seconds that saving or restoring may take before it counts as failed. After a save the cluster goes on; a restore is tried again, and clients are kept out meanwhile.
                          default: 3600
                          minimum: 60
                          maximum: 86400
                          format: int32
                        jobTimeoutSeconds:
                          type: integer
                          description: "Seconds that a stop waits for a job whose last snapshot does not get on, or that does not start. Then the cluster is saved without waiting, and that job goes on from the snapshot before. Absent: 300. A deletion waits no longer than half of its time."
                          minimum: 10
                          maximum: 86400
                          format: int32
                    mayLose:
                      type: array
                      description: "What a stop may lose without asking, as `kind/name`: `job/clicks`, `cache/*`. `*` stands for any characters; kinds are those of `status.notKept`."
                      maxItems: 256
                      x-kubernetes-list-type: set
                      items:
                        type: string
                        pattern: ^(job|light job|event journal|map configuration|map|queue|list|set|multimap|replicated map|ringbuffer|cache|PN counter|cardinality estimator|durable executor|scheduled executor|CP atomic long|CP atomic reference|CP countdown latch|CP lock|CP semaphore)\/.+$
                        minLength: 1
                        maxLength: 1024
                backup:
                  type: object
                  description: "Backups of the running cluster, on the archive's volume (mode Archive). Each is as large as an archive, and fails where it would take the room of the next stop. Members that come or go end one: it is tried again five times within minutes, then by schedule. A stop ends it, too. Absent: a backup is made only when the cluster stops."
                  properties:
                    schedule:
                      type: string
                      description: "When a backup is made: a cron expression of minute, hour, day of month, month, day of week. Absent: only when somebody asks for one."
                      minLength: 1
                      maxLength: 256
                      x-kubernetes-validations:
                        - rule: self.matches(r'^(\*|[0-5]?[0-9](-[0-5]?[0-9])?)(/[1-9][0-9]?)?(,(\*|[0-5]?[0-9](-[0-5]?[0-9])?)(/[1-9][0-9]?)?)* (\*|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?)(/[1-9][0-9]?)?(,(\*|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?)(/[1-9][0-9]?)?)* (\*|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?)(/[1-9][0-9]?)?(,(\*|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?)(/[1-9][0-9]?)?)* (\*|(0?[1-9]|1[0-2]|JAN|FEB|MAR|APR|MAY|JUN|JUL|AUG|SEP|OCT|NOV|DEC)(-(0?[1-9]|1[0-2]|JAN|FEB|MAR|APR|MAY|JUN|JUL|AUG|SEP|OCT|NOV|DEC))?)(/[1-9][0-9]?)?(,(\*|(0?[1-9]|1[0-2]|JAN|FEB|MAR|APR|MAY|JUN|JUL|AUG|SEP|OCT|NOV|DEC)(-(0?[1-9]|1[0-2]|JAN|FEB|MAR|APR|MAY|JUN|JUL|AUG|SEP|OCT|NOV|DEC))?)(/[1-9][0-9]?)?)* (\*|([0-7]|SUN|MON|TUE|WED|THU|FRI|SAT)(-([0-7]|SUN|MON|TUE|WED|THU|FRI|SAT))?)(/[1-9][0-9]?)?(,(\*|([0-7]|SUN|MON|TUE|WED|THU|FRI|SAT)(-([0-7]|SUN|MON|TUE|WED|THU|FRI|SAT))?)(/[1-9][0-9]?)?)*$')
                          message: must be minute, hour, day of month, month and day of week, such as 0 2 * * 6 for Saturdays at 2:00, or 30 22 * * MON-FRI
                          messageExpression: "'must be minute, hour, day of month, month and day of week, such as 0 2 * * 6 for Saturdays at 2:00, or 30 22 * * MON-FRI; it is \"' + self + '\"'"
                    timeZone:
                      type: string
                      description: Time zone of the schedule, a name of the IANA database.
                      default: UTC
                      pattern: ^[A-Za-z][A-Za-z0-9_+-]*(\/[A-Za-z0-9_+-]+){0,2}$
                      minLength: 1
                      maxLength: 64
                      x-kubernetes-validations:
                        - rule: oldSelf.hasValue() && oldSelf.value() == self || self != 'Local' && timestamp('2026-01-01T00:00:00Z').getHours(self) >= 0
                          message: must be a name of the IANA time zone database, such as UTC or Europe/Berlin
                          optionalOldSelf: true
                    keep:
                      type: integer
                      description: How many backups are kept beside the archives of stops, on the volume and in the bucket; the oldest is deleted first. In a bucket those of an earlier JetCluster of this name stay until you delete them.
                      default: 7
                      minimum: 1
                      maximum: 100
                      format: int32
                    keepDays:
                      type: integer
                      description: "Each good backup deletes those that are older than so many days, even where `keep` has room for them, but not the one before it. Absent: no limit by age."
                      minimum: 1
                      maximum: 36500
                      format: int32
                    bytesPerSecond:
                      description: "How much is copied from the members in a second at most, such as 50Mi. Absent: as much as there is."
                      pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]+)?$
                      maxLength: 40
                      x-kubernetes-validations:
                        - rule: isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('100k')) >= 0
                          message: must be 100k or more, and be written as 50Mi (not 50MB)
                      x-kubernetes-int-or-string: true
                    to:
                      type: object
                      description: "Where each backup is copied to when it is good. Absent: it stays on the archive's volume alone."
                      required:
                        - s3
                      properties:
                        s3:
                          type: object
                          description: A bucket of Amazon S3, or of a store that speaks its protocol. Backups need the rights s3:ListBucket, s3:ListBucketMultipartUploads, s3:GetObject, s3:PutObject, s3:DeleteObject and s3:AbortMultipartUpload.
                          required:
                            - bucket
                          properties:
                            bucket:
                              type: string
                              description: Name of the bucket.
                              pattern: ^[a-z0-9][-.a-z0-9]{1,61}[a-z0-9]$
                              minLength: 1
                              maxLength: 63
                            prefix:
                              type: string
                              description: "What the names of this cluster's objects begin with, and no other cluster's. Absent: its namespace and name, `shop/orders`."
                              pattern: ^[A-Za-z0-9!_.*'()-]+(\/[A-Za-z0-9!_.*'()-]+)*$
                              minLength: 1
                              maxLength: 512
                            endpoint:
                              type: string
                              description: URL of a store other than Amazon's.
                              minLength: 1
                              maxLength: 512
                              x-kubernetes-validations:
                                - rule: isURL(self) && url(self).getScheme() in ['http', 'https'] && url(self).getHost() != '' && !self.contains('@')
                                  message: must be a URL with http or https, without a user, such as https://minio.example.com:9000
                            region:
                              type: string
                              description: Region of the bucket, where the store has any.
                              pattern: ^[a-z0-9-]+$
                              minLength: 1
                              maxLength: 63
                            pathStyle:
                              type: boolean
                              description: Whether the bucket is part of the URL's path and not of the host's name, as many other stores want it.
                              default: false
                            credentialsSecretRef:
                              type: object
                              description: "Keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and AWS_SESSION_TOKEN where there is one. Only the pod that copies reads them. Absent: the identity of `serviceAccountName`."
                              required:
                                - name
                              properties:
                                name:
                                  type: string
                                  description: Name of a Secret in the cluster's namespace.
                                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                  minLength: 1
                                  maxLength: 253
                            serviceAccountName:
                              type: string
                              description: ServiceAccount to which the cloud gives access to the bucket.
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              minLength: 1
                              maxLength: 253
                            authorityConfigMapRef:
                              type: object
                              description: Authorities that signed the store's certificate, where they are not the usual ones.
                              required:
                                - name
                              properties:
                                name:
                                  type: string
                                  description: Name of a ConfigMap in the cluster's namespace.
                                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                  minLength: 1
                                  maxLength: 253
                                key:
                                  type: string
                                  description: Key in it with certificates in PEM.
                                  default: ca.crt
                                  pattern: ^[-._a-zA-Z0-9]+$
                                  minLength: 1
                                  maxLength: 253
                restoreFrom:
                  type: object
                  description: The backup that a new cluster begins with, of whatever cluster, with any name, namespace and size. Without `version` the engine is that of the backup. It counts only at creation, and may be removed later.
                  required:
                    - s3
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: "restoreFrom cannot be changed: a cluster is restored only when it is created; create another one instead"
                  properties:
                    s3:
                      type: object
                      description: A bucket of Amazon S3, or of a store that speaks its protocol. Backups need the rights s3:ListBucket, s3:ListBucketMultipartUploads, s3:GetObject, s3:PutObject, s3:DeleteObject and s3:AbortMultipartUpload.
                      required:
                        - bucket
                      properties:
                        bucket:
                          type: string
                          description: Name of the bucket.
                          pattern: ^[a-z0-9][-.a-z0-9]{1,61}[a-z0-9]$
                          minLength: 1
                          maxLength: 63
                        prefix:
                          type: string
                          description: "What the names of this cluster's objects begin with, and no other cluster's. Absent: its namespace and name, `shop/orders`."
                          pattern: ^[A-Za-z0-9!_.*'()-]+(\/[A-Za-z0-9!_.*'()-]+)*$
                          minLength: 1
                          maxLength: 512
                        endpoint:
                          type: string
                          description: URL of a store other than Amazon's.
                          minLength: 1
                          maxLength: 512
                          x-kubernetes-validations:
                            - rule: isURL(self) && url(self).getScheme() in ['http', 'https'] && url(self).getHost() != '' && !self.contains('@')
                              message: must be a URL with http or https, without a user, such as https://minio.example.com:9000
                        region:
                          type: string
                          description: Region of the bucket, where the store has any.
                          pattern: ^[a-z0-9-]+$
                          minLength: 1
                          maxLength: 63
                        pathStyle:
                          type: boolean
                          description: Whether the bucket is part of the URL's path and not of the host's name, as many other stores want it.
                          default: false
                        credentialsSecretRef:
                          type: object
                          description: "Keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and AWS_SESSION_TOKEN where there is one. Only the pod that copies reads them. Absent: the identity of `serviceAccountName`."
                          required:
                            - name
                          properties:
                            name:
                              type: string
                              description: Name of a Secret in the cluster's namespace.
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              minLength: 1
                              maxLength: 253
                        serviceAccountName:
                          type: string
                          description: ServiceAccount to which the cloud gives access to the bucket.
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          minLength: 1
                          maxLength: 253
                        authorityConfigMapRef:
                          type: object
                          description: Authorities that signed the store's certificate, where they are not the usual ones.
                          required:
                            - name
                          properties:
                            name:
                              type: string
                              description: Name of a ConfigMap in the cluster's namespace.
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              minLength: 1
                              maxLength: 253
                            key:
                              type: string
                              description: Key in it with certificates in PEM.
                              default: ca.crt
                              pattern: ^[-._a-zA-Z0-9]+$
                              minLength: 1
                              maxLength: 253
                    name:
                      type: string
                      description: "Which backup, as `archive list` shows it: `7`. Absent: the newest good one."
                      pattern: ^(generation-)?[1-9][0-9]{0,8}(-[0-9a-f]{16})?$
                      minLength: 1
                      maxLength: 64
                jobs:
                  type: object
                  description: What happens to streaming jobs.
                  default:
                    duringDisruption: KeepRunning
                    resume: Automatic
                    quorumRefresh: Refuse
                  properties:
                    duringDisruption:
                      type: string
                      description: "What happens to streaming jobs while members leave one by one. KeepRunning: the engine restarts them, and may replay what came after the last snapshot. Suspend: they are suspended first and resumed afterwards, as jobs without auto-scaling always are."
                      default: KeepRunning
                      enum:
                        - KeepRunning
                        - Suspend
                    resume:
                      type: string
                      description: "Automatic: jobs that the operator or a loss of members suspended go on as soon as the cluster is larger than half of what it was. Manual: those that a loss or a split suspended stay so, and status names them; those suspended for a change, a stop or a start go on all the same. A job that a person suspended is never resumed."
                      default: Automatic
                      enum:
                        - Automatic
                        - Manual
                    quorumRefresh:
                      type: string
                      description: "A job with split-brain protection never runs on half or less of the largest cluster it has seen. Refuse: scaling down below that is blocked. Automatic: such jobs are suspended, protected again for the smaller size, and resumed, where the engine version can."
                      default: Refuse
                      enum:
                        - Refuse
                        - Automatic
                splitBrain:
                  type: object
                  description: What happens when members see different clusters.
                  default:
                    settleSeconds: 60
                    minority: Hold
                  properties:
                    settleSeconds:
                      type: integer
                      description: Seconds that one view of all members must have stood before jobs are resumed.
                      default: 60
                      minimum: 0
                      maximum: 3600
                      format: int32
                    minority:
                      type: string
                      description: "Hold: the smaller side of a split is left alone. SuspendJobs: jobs without split-brain protection that still run on it are suspended there."
                      default: Hold
                      enum:
                        - Hold
                        - SuspendJobs
                network:
                  type: object
                  description: Who may reach the members, and by which IP family. A change of policy or clients takes effect at once.
                  default:
                    policy: Restricted
                    clients: []
                  properties:
                    policy:
                      type: string
                      description: "Restricted: a NetworkPolicy admits members, the operator, declared clients and, to the metrics port, Prometheus. None: no NetworkPolicy; any pod that reaches port 5701 can shut the cluster down."
                      default: Restricted
                      enum:
                        - Restricted
                        - None
                    clients:
                      type: array
                      description: "Who may connect to members besides the operator, each as in a NetworkPolicy: by selectors, or by addresses."
                      default: []
                      maxItems: 32
                      x-kubernetes-list-type: atomic
                      items:
                        type: object
                        x-kubernetes-validations:
                          - rule: has(self.ipBlock) != (has(self.podSelector) || has(self.namespaceSelector))
                            message: a client needs podSelector, namespaceSelector or both ({} selects all), or ipBlock alone
                        properties:
                          podSelector:
                            type: object
                            description: Pods by their labels; in the cluster's namespace unless namespaceSelector is given.
                            x-kubernetes-map-type: atomic
                            properties:
                              matchLabels:
                                type: object
                                description: Labels that must have exactly these values.
                                maxProperties: 64
                                x-kubernetes-validations:
                                  - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                                    message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", with or without a DNS name and "/" before it
                                additionalProperties:
                                  type: string
                                  pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9])?$
                                  maxLength: 63
                              matchExpressions:
                                type: array
                                description: Further requirements, all of which must hold.
                                maxItems: 16
                                x-kubernetes-list-type: atomic
                                items:
                                  type: object
                                  required:
                                    - key
                                    - operator
                                  x-kubernetes-validations:
                                    - rule: (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)
                                      message: In and NotIn need values; Exists and DoesNotExist must not have any
                                  properties:
                                    key:
                                      type: string
                                      description: Label that the requirement is about.
                                      pattern: ^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?\/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$
                                      minLength: 1
                                      maxLength: 317
                                    operator:
                                      type: string
                                      description: How the label's value relates to `values`.
                                      enum:
                                        - In
                                        - NotIn
                                        - Exists
                                        - DoesNotExist
                                    values:
                                      type: array
                                      description: At least one value for In and NotIn; none for Exists and DoesNotExist.
                                      maxItems: 32
                                      x-kubernetes-list-type: atomic
                                      items:
                                        type: string
                                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9])?$
                                        maxLength: 63
                          namespaceSelector:
                            type: object
                            description: Namespaces by their labels; all their pods unless podSelector is given.
                            x-kubernetes-map-type: atomic
                            properties:
                              matchLabels:
                                type: object
                                description: Labels that must have exactly these values.
                                maxProperties: 64
                                x-kubernetes-validations:
                                  - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                                    message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", with or without a DNS name and "/" before it
                                additionalProperties:
                                  type: string
                                  pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9])?$
                                  maxLength: 63
                              matchExpressions:
                                type: array
                                description: Further requirements, all of which must hold.
                                maxItems: 16
                                x-kubernetes-list-type: atomic
                                items:
                                  type: object
                                  required:
                                    - key
                                    - operator
                                  x-kubernetes-validations:
                                    - rule: (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)
                                      message: In and NotIn need values; Exists and DoesNotExist must not have any
                                  properties:
                                    key:
                                      type: string
                                      description: Label that the requirement is about.
                                      pattern: ^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?\/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$
                                      minLength: 1
                                      maxLength: 317
                                    operator:
                                      type: string
                                      description: How the label's value relates to `values`.
                                      enum:
                                        - In
                                        - NotIn
                                        - Exists
                                        - DoesNotExist
                                    values:
                                      type: array
                                      description: At least one value for In and NotIn; none for Exists and DoesNotExist.
                                      maxItems: 32
                                      x-kubernetes-list-type: atomic
                                      items:
                                        type: string
                                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9])?$
                                        maxLength: 63
                          ipBlock:
                            type: object
                            description: "Clients outside Kubernetes, by the address that members see: the client's own, or a node's where the load balancer hides who calls. On its own, without selectors."
                            required:
                              - cidr
                            x-kubernetes-validations:
                              - rule: "!has(self.except) || !self.cidr.matches('^(25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])([.](25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])){3}/(3[0-2]|[12]?[0-9])$') || self.except.exists(range, !range.matches('^(25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])([.](25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])){3}/(3[0-2]|[12]?[0-9])$')) || [self.cidr.replace('/', '.').split('.')].all(whole, self.except.all(range, [range.replace('/', '.').split('.')].all(part, int(part[4]) > int(whole[4]) && (int(part[0]) * 16777216 + int(part[1]) * 65536 + int(part[2]) * 256 + int(part[3]) * 1) / [4294967296, 2147483648, 1073741824, 536870912, 268435456, 134217728, 67108864, 33554432, 16777216, 8388608, 4194304, 2097152, 1048576, 524288, 262144, 131072, 65536, 32768, 16384, 8192, 4096, 2048, 1024, 512, 256, 128, 64, 32, 16, 8, 4, 2, 1][int(whole[4])] == (int(whole[0]) * 16777216 + int(whole[1]) * 65536 + int(whole[2]) * 256 + int(whole[3]) * 1) / [4294967296, 2147483648, 1073741824, 536870912, 268435456, 134217728, 67108864, 33554432, 16777216, 8388608, 4194304, 2097152, 1048576, 524288, 262144, 131072, 65536, 32768, 16384, 8192, 4096, 2048, 1024, 512, 256, 128, 64, 32, 16, 8, 4, 2, 1][int(whole[4])])))"
                                message: each range of except must be a part of cidr
                                messageExpression: "'each range of except must be a part of cidr, ' + self.cidr + '; it has ' + self.except.join(', ')"
                                fieldPath: .except
                              - rule: "!has(self.except) || self.except.all(range, range.contains(':') == self.cidr.contains(':'))"
                                message: each range of except must be of the IP family of cidr
                                messageExpression: "'each range of except must be of the IP family of cidr, ' + self.cidr + '; it has ' + self.except.join(', ')"
                                fieldPath: .except
                            properties:
                              cidr:
                                type: string
                                description: Range of addresses, such as 10.20.0.0/16 or 2001:db8::/32.
                                minLength: 1
                                maxLength: 43
                                x-kubernetes-validations:
                                  - rule: self.matches('^(25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])([.](25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])){3}/(3[0-2]|[12]?[0-9])$') || self.matches('^([0-9a-fA-F]{1,4}:){7}[0-9a-fA-F]{1,4}/(12[0-8]|1[01][0-9]|[1-9]?[0-9])$') || (self.matches('^([0-9a-fA-F]{1,4}(:[0-9a-fA-F]{1,4})*)?::([0-9a-fA-F]{1,4}(:[0-9a-fA-F]{1,4})*)?/(12[0-8]|1[01][0-9]|[1-9]?[0-9])$') && !self.matches('([0-9a-fA-F]{1,4}[:/]+){8}'))
                                    message: must be a range of IPv4 addresses, such as 10.20.0.0/16 or 10.20.0.7/32 for one address, or of IPv6 addresses, such as 2001:db8::/32
                                    messageExpression: "'must be a range of IPv4 addresses, such as 10.20.0.0/16 or 10.20.0.7/32 for one address, or of IPv6 addresses, such as 2001:db8::/32; it is ' + self"
                              except:
                                type: array
                                description: Ranges within `cidr` that are not admitted.
                                maxItems: 16
                                x-kubernetes-list-type: atomic
                                items:
                                  type: string
                                  description: Range within `cidr`.
                                  minLength: 1
                                  maxLength: 43
                                  x-kubernetes-validations:
                                    - rule: self.matches('^(25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])([.](25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])){3}/(3[0-2]|[12]?[0-9])$') || self.matches('^([0-9a-fA-F]{1,4}:){7}[0-9a-fA-F]{1,4}/(12[0-8]|1[01][0-9]|[1-9]?[0-9])$') || (self.matches('^([0-9a-fA-F]{1,4}(:[0-9a-fA-F]{1,4})*)?::([0-9a-fA-F]{1,4}(:[0-9a-fA-F]{1,4})*)?/(12[0-8]|1[01][0-9]|[1-9]?[0-9])$') && !self.matches('([0-9a-fA-F]{1,4}[:/]+){8}'))
                                      message: must be a range of IPv4 addresses, such as 10.20.0.0/16 or 10.20.0.7/32 for one address, or of IPv6 addresses, such as 2001:db8::/32
                                      messageExpression: "'must be a range of IPv4 addresses, such as 10.20.0.0/16 or 10.20.0.7/32 for one address, or of IPv6 addresses, such as 2001:db8::/32; it is ' + self"
                    ipFamily:
                      type: string
                      description: "Family of the members' own addresses. Where it is given, members listen on both families and the client Service has all that Kubernetes has; it wins over JVM options and properties that prefer a family. Absent: IPv4 alone. A change to or from IPv6 restarts all members together, any other one by one."
                      enum:
                        - IPv4
                        - IPv6
                deletion:
                  type: object
                  description: What happens when the JetCluster is deleted.
                  default:
                    graceful: true
                    timeoutSeconds: 600
                  properties:
                    graceful:
                      type: boolean
                      description: Whether a deleted cluster is stopped as a whole first, so that its volumes can start it again.
                      default: true
                    timeoutSeconds:
                      type: integer
                      description: Seconds that the graceful stop may take; after that the cluster is removed whatever the engine does.
                      default: 600
                      minimum: 1
                      maximum: 86400
                      format: int32
                maintenanceWindows:
                  type: array
                  description: When changes that restart members may begin; without any window, at once. What has begun is finished. Scaling, stops and repairs do not wait.
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  items:
                    type: object
                    required:
                      - name
                      - schedule
                      - durationSeconds
                    properties:
                      name:
                        type: string
                        description: Name of the window, for status; each at most once.
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        minLength: 1
                        maxLength: 63
                      schedule:
                        type: string
                        description: "When the window opens: a cron expression of minute, hour, day of month, month, day of week. A local time that clocks skip comes an hour later; one that they show twice counts once."
                        minLength: 1
                        maxLength: 256
                        x-kubernetes-validations:
                          - rule: self.matches(r'^(\*|[0-5]?[0-9](-[0-5]?[0-9])?)(/[1-9][0-9]?)?(,(\*|[0-5]?[0-9](-[0-5]?[0-9])?)(/[1-9][0-9]?)?)* (\*|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?)(/[1-9][0-9]?)?(,(\*|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?)(/[1-9][0-9]?)?)* (\*|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?)(/[1-9][0-9]?)?(,(\*|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?)(/[1-9][0-9]?)?)* (\*|(0?[1-9]|1[0-2]|JAN|FEB|MAR|APR|MAY|JUN|JUL|AUG|SEP|OCT|NOV|DEC)(-(0?[1-9]|1[0-2]|JAN|FEB|MAR|APR|MAY|JUN|JUL|AUG|SEP|OCT|NOV|DEC))?)(/[1-9][0-9]?)?(,(\*|(0?[1-9]|1[0-2]|JAN|FEB|MAR|APR|MAY|JUN|JUL|AUG|SEP|OCT|NOV|DEC)(-(0?[1-9]|1[0-2]|JAN|FEB|MAR|APR|MAY|JUN|JUL|AUG|SEP|OCT|NOV|DEC))?)(/[1-9][0-9]?)?)* (\*|([0-7]|SUN|MON|TUE|WED|THU|FRI|SAT)(-([0-7]|SUN|MON|TUE|WED|THU|FRI|SAT))?)(/[1-9][0-9]?)?(,(\*|([0-7]|SUN|MON|TUE|WED|THU|FRI|SAT)(-([0-7]|SUN|MON|TUE|WED|THU|FRI|SAT))?)(/[1-9][0-9]?)?)*$')
                            message: must be minute, hour, day of month, month and day of week, such as 0 2 * * 6 for Saturdays at 2:00, or 30 22 * * MON-FRI
                            messageExpression: "'must be minute, hour, day of month, month and day of week, such as 0 2 * * 6 for Saturdays at 2:00, or 30 22 * * MON-FRI; it is \"' + self + '\"'"
                      durationSeconds:
                        type: integer
                        description: Seconds that the window stays open.
                        minimum: 60
                        maximum: 604800
                        format: int32
                      timeZone:
                        type: string
                        description: Time zone of the schedule, a name of the IANA database.
                        default: UTC
                        pattern: ^[A-Za-z][A-Za-z0-9_+-]*(\/[A-Za-z0-9_+-]+){0,2}$
                        minLength: 1
                        maxLength: 64
                        x-kubernetes-validations:
                          - rule: oldSelf.hasValue() && oldSelf.value() == self || self != 'Local' && timestamp('2026-01-01T00:00:00Z').getHours(self) >= 0
                            message: must be a name of the IANA time zone database, such as UTC or Europe/Berlin
                            optionalOldSelf: true
                persistentVolumeClaimRetentionPolicy:
                  type: object
                  description: What happens to volume claims that are no longer used.
                  default:
                    whenDeleted: Retain
                    whenScaled: Retain
                  properties:
                    whenDeleted:
                      type: string
                      description: What happens to the claims when the JetCluster is deleted. Delete loses the state of all jobs.
                      default: Retain
                      enum:
                        - Retain
                        - Delete
                    whenScaled:
                      type: string
                      description: What happens to the claims of members that scaling down took away; never applies to a stop.
                      default: Retain
                      enum:
                        - Retain
                        - Delete
                config:
                  type: object
                  description: Engine configuration that has no field of its own.
                  properties:
                    hazelcast:
                      type: object
                      description: The content of hazelcast.yaml below its root key `hazelcast`. Keys that the operator manages are accepted only with values that agree with its own. docs/engine-keys.md lists them, and says which changes cause a rolling restart and which a full restart. `kubectl jet import` converts an existing file.
                      maxProperties: 256
                      properties:
                        cluster-name:
                          type: string
                          description: "Managed by the operator: use spec.clusterName."
                          maxLength: 1024
                        license-key:
                          type: string
                          description: "Managed by the operator: put the key in a Secret and use spec.licenseKeySecretRef."
                          maxLength: 1024
                          x-kubernetes-validations:
                            - rule: "false"
                              message: "config.hazelcast.license-key is managed by the operator: put the key in a Secret and use spec.licenseKeySecretRef"
                              reason: FieldValueForbidden
                        instance-name:
                          description: A change causes a rolling restart.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        lite-member:
                          type: object
                          description: "Managed by the operator: remove it, because every member holds data."
                          maxProperties: 256
                          x-kubernetes-validations:
                            - rule: has(self.enabled) && !self.enabled
                              message: "config.hazelcast.lite-member is managed by the operator and is accepted only as {enabled: false}: remove it, because every member holds data"
                              reason: FieldValueForbidden
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              type: boolean
                              description: Managed by the operator.
                        member-attributes:
                          description: Settings by name. A change causes a rolling restart.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        network:
                          type: object
                          description: See the keys in this section.
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            port:
                              type: object
                              description: "Managed by the operator: remove it, because members always listen on port 5701."
                              maxProperties: 256
                              x-kubernetes-validations:
                                - rule: size(dyn(self)) == [has(self.port) && self.port == 5701, has(self.auto__dash__increment), has(self.port__dash__count)].filter(x, x).size()
                                  message: "config.hazelcast.network.port is managed by the operator and is accepted only as {port: 5701, auto-increment: any, port-count: any}: remove it, because members always listen on port 5701"
                                  reason: FieldValueForbidden
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                port:
                                  type: integer
                                  description: Managed by the operator.
                                  format: int64
                                auto-increment:
                                  type: boolean
                                  description: Managed by the operator.
                                port-count:
                                  type: integer
                                  description: Managed by the operator.
                                  format: int64
                            join:
                              type: object
                              description: "Managed by the operator: remove it, because members discover each other through the headless Service."
                              maxProperties: 256
                              x-kubernetes-validations:
                                - rule: size(dyn(self)) == [has(self.kubernetes) && size(dyn(self.kubernetes)) == [has(self.kubernetes.enabled) && self.kubernetes.enabled == true].filter(x, x).size(), has(self.multicast) && has(self.multicast.enabled) && !self.multicast.enabled, has(self.tcp__dash__ip) && has(self.tcp__dash__ip.enabled) && !self.tcp__dash__ip.enabled, has(self.auto__dash__detection) && has(self.auto__dash__detection.enabled) && !self.auto__dash__detection.enabled, has(self.aws) && has(self.aws.enabled) && !self.aws.enabled, has(self.gcp) && has(self.gcp.enabled) && !self.gcp.enabled, has(self.azure) && has(self.azure.enabled) && !self.azure.enabled, has(self.eureka) && has(self.eureka.enabled) && !self.eureka.enabled].filter(x, x).size()
                                  message: "config.hazelcast.network.join is managed by the operator and is accepted only as {kubernetes: {enabled: true}, multicast: {enabled: false}, tcp-ip: {enabled: false}, auto-detection: {enabled: false}, aws: {enabled: false}, gcp: {enabled: false}, azure: {enabled: false}, eureka: {enabled: false}}: remove it, because members discover each other through the headless Service"
                                  reason: FieldValueForbidden
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                kubernetes:
                                  type: object
                                  description: Managed by the operator.
                                  maxProperties: 256
                                  x-kubernetes-preserve-unknown-fields: true
                                  properties:
                                    enabled:
                                      type: boolean
                                      description: Managed by the operator.
                                multicast:
                                  type: object
                                  description: Managed by the operator.
                                  maxProperties: 256
                                  x-kubernetes-preserve-unknown-fields: true
                                  properties:
                                    enabled:
                                      type: boolean
                                      description: Managed by the operator.
                                tcp-ip:
                                  type: object
                                  description: Managed by the operator.
                                  maxProperties: 256
                                  x-kubernetes-preserve-unknown-fields: true
                                  properties:
                                    enabled:
                                      type: boolean
                                      description: Managed by the operator.
                                auto-detection:
                                  type: object
                                  description: Managed by the operator.
                                  maxProperties: 256
                                  x-kubernetes-preserve-unknown-fields: true
                                  properties:
                                    enabled:
                                      type: boolean
                                      description: Managed by the operator.
                                aws:
                                  type: object
                                  description: Managed by the operator.
                                  maxProperties: 256
                                  x-kubernetes-preserve-unknown-fields: true
                                  properties:
                                    enabled:
                                      type: boolean
                                      description: Managed by the operator.
                                gcp:
                                  type: object
                                  description: Managed by the operator.
                                  maxProperties: 256
                                  x-kubernetes-preserve-unknown-fields: true
                                  properties:
                                    enabled:
                                      type: boolean
                                      description: Managed by the operator.
                                azure:
                                  type: object
                                  description: Managed by the operator.
                                  maxProperties: 256
                                  x-kubernetes-preserve-unknown-fields: true
                                  properties:
                                    enabled:
                                      type: boolean
                                      description: Managed by the operator.
                                eureka:
                                  type: object
                                  description: Managed by the operator.
                                  maxProperties: 256
                                  x-kubernetes-preserve-unknown-fields: true
                                  properties:
                                    enabled:
                                      type: boolean
                                      description: Managed by the operator.
                            rest-api:
                              type: object
                              description: "Managed by the operator: remove it, because the operator enables the endpoint groups that it needs."
                              maxProperties: 256
                              x-kubernetes-validations:
                                - rule: size(dyn(self)) == [has(self.enabled) && self.enabled == true, has(self.endpoint__dash__groups) && size(dyn(self.endpoint__dash__groups)) == [has(self.endpoint__dash__groups.HEALTH_CHECK) && size(dyn(self.endpoint__dash__groups.HEALTH_CHECK)) == [has(self.endpoint__dash__groups.HEALTH_CHECK.enabled) && self.endpoint__dash__groups.HEALTH_CHECK.enabled == true].filter(x, x).size(), has(self.endpoint__dash__groups.CLUSTER_READ) && size(dyn(self.endpoint__dash__groups.CLUSTER_READ)) == [has(self.endpoint__dash__groups.CLUSTER_READ.enabled) && self.endpoint__dash__groups.CLUSTER_READ.enabled == true].filter(x, x).size(), has(self.endpoint__dash__groups.CLUSTER_WRITE) && size(dyn(self.endpoint__dash__groups.CLUSTER_WRITE)) == [has(self.endpoint__dash__groups.CLUSTER_WRITE.enabled) && self.endpoint__dash__groups.CLUSTER_WRITE.enabled == true].filter(x, x).size(), has(self.endpoint__dash__groups.DATA) && has(self.endpoint__dash__groups.DATA.enabled) && !self.endpoint__dash__groups.DATA.enabled].filter(x, x).size()].filter(x, x).size()
                                  message: "config.hazelcast.network.rest-api is managed by the operator and is accepted only as {enabled: true, endpoint-groups: {HEALTH_CHECK: {enabled: true}, CLUSTER_READ: {enabled: true}, CLUSTER_WRITE: {enabled: true}, DATA: {enabled: false}}}: remove it, because the operator enables the endpoint groups that it needs"
                                  reason: FieldValueForbidden
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                enabled:
                                  type: boolean
                                  description: Managed by the operator.
                                endpoint-groups:
                                  type: object
                                  description: Managed by the operator.
                                  maxProperties: 256
                                  x-kubernetes-preserve-unknown-fields: true
                                  properties:
                                    HEALTH_CHECK:
                                      type: object
                                      description: Managed by the operator.
                                      maxProperties: 256
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        enabled:
                                          type: boolean
                                          description: Managed by the operator.
                                    CLUSTER_READ:
                                      type: object
                                      description: Managed by the operator.
                                      maxProperties: 256
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        enabled:
                                          type: boolean
                                          description: Managed by the operator.
                                    CLUSTER_WRITE:
                                      type: object
                                      description: Managed by the operator.
                                      maxProperties: 256
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        enabled:
                                          type: boolean
                                          description: Managed by the operator.
                                    DATA:
                                      type: object
                                      description: Managed by the operator.
                                      maxProperties: 256
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        enabled:
                                          type: boolean
                                          description: Managed by the operator.
                            public-address:
                              type: string
                              description: "Managed by the operator: remove it, because members use their pod's address; for outside clients use spec.externalAccess."
                              maxLength: 1024
                              x-kubernetes-validations:
                                - rule: "false"
                                  message: "config.hazelcast.network.public-address is managed by the operator: remove it, because members use their pod's address; for outside clients use spec.externalAccess"
                                  reason: FieldValueForbidden
                            ssl:
                              type: object
                              description: "Managed by the operator: remove it, because encryption is not supported; use a service mesh to encrypt traffic."
                              maxProperties: 256
                              x-kubernetes-validations:
                                - rule: has(self.enabled) && !self.enabled
                                  message: "config.hazelcast.network.ssl is managed by the operator and is accepted only as {enabled: false}: remove it, because encryption is not supported; use a service mesh to encrypt traffic"
                                  reason: FieldValueForbidden
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                enabled:
                                  type: boolean
                                  description: Managed by the operator.
                            symmetric-encryption:
                              type: object
                              description: "Managed by the operator: remove it, because encryption is not supported; use a service mesh to encrypt traffic."
                              maxProperties: 256
                              x-kubernetes-validations:
                                - rule: has(self.enabled) && !self.enabled
                                  message: "config.hazelcast.network.symmetric-encryption is managed by the operator and is accepted only as {enabled: false}: remove it, because encryption is not supported; use a service mesh to encrypt traffic"
                                  reason: FieldValueForbidden
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                enabled:
                                  type: boolean
                                  description: Managed by the operator.
                            socket-interceptor:
                              type: object
                              description: "Managed by the operator: remove it, because it would lock out the operator and the probes."
                              maxProperties: 256
                              x-kubernetes-validations:
                                - rule: has(self.enabled) && !self.enabled
                                  message: "config.hazelcast.network.socket-interceptor is managed by the operator and is accepted only as {enabled: false}: remove it, because it would lock out the operator and the probes"
                                  reason: FieldValueForbidden
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                enabled:
                                  type: boolean
                                  description: Managed by the operator.
                            member-address-provider:
                              type: object
                              description: "Managed by the operator: remove it, because members use their pod's address; for outside clients use spec.externalAccess."
                              maxProperties: 256
                              x-kubernetes-validations:
                                - rule: has(self.enabled) && !self.enabled
                                  message: "config.hazelcast.network.member-address-provider is managed by the operator and is accepted only as {enabled: false}: remove it, because members use their pod's address; for outside clients use spec.externalAccess"
                                  reason: FieldValueForbidden
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                enabled:
                                  type: boolean
                                  description: Managed by the operator.
                            interfaces:
                              type: object
                              description: "Managed by the operator: remove it, because members use their pod's address; for outside clients use spec.externalAccess."
                              maxProperties: 256
                              x-kubernetes-validations:
                                - rule: has(self.enabled) && !self.enabled
                                  message: "config.hazelcast.network.interfaces is managed by the operator and is accepted only as {enabled: false}: remove it, because members use their pod's address; for outside clients use spec.externalAccess"
                                  reason: FieldValueForbidden
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                enabled:
                                  type: boolean
                                  description: Managed by the operator.
                            reuse-address:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            outbound-ports:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            failure-detector:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            memcache-protocol:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            tpc-socket:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            restApi:
                              description: Use rest-api.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            rest_api:
                              description: Use rest-api.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            publicAddress:
                              description: Use public-address.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            public_address:
                              description: Use public-address.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            symmetricEncryption:
                              description: Use symmetric-encryption.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            symmetric_encryption:
                              description: Use symmetric-encryption.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            socketInterceptor:
                              description: Use socket-interceptor.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            socket_interceptor:
                              description: Use socket-interceptor.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            memberAddressProvider:
                              description: Use member-address-provider.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            member_address_provider:
                              description: Use member-address-provider.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            reuseAddress:
                              description: Use reuse-address.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            reuse_address:
                              description: Use reuse-address.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            outboundPorts:
                              description: Use outbound-ports.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            outbound_ports:
                              description: Use outbound-ports.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            failureDetector:
                              description: Use failure-detector.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            failure_detector:
                              description: Use failure-detector.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            memcacheProtocol:
                              description: Use memcache-protocol.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            memcache_protocol:
                              description: Use memcache-protocol.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            tpcSocket:
                              description: Use tpc-socket.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            tpc_socket:
                              description: Use tpc-socket.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        advanced-network:
                          type: object
                          description: "Managed by the operator: use the network section instead."
                          maxProperties: 256
                          x-kubernetes-validations:
                            - rule: has(self.enabled) && !self.enabled
                              message: "config.hazelcast.advanced-network is managed by the operator and is accepted only as {enabled: false}: use the network section instead"
                              reason: FieldValueForbidden
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              type: boolean
                              description: Managed by the operator.
                        partition-group:
                          type: object
                          description: See the keys in this section.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              description: A change causes a full restart, because the engine rejects a joining member that has a different value.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            group-type:
                              type: string
                              description: How members are grouped. The replicas of a partition are kept in different groups. A change causes a full restart.
                              nullable: true
                              maxLength: 64
                              x-kubernetes-preserve-unknown-fields: true
                            member-group:
                              description: A change causes a full restart, because the engine rejects a joining member that has a different value.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            groupType:
                              description: Use group-type.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            group_type:
                              description: Use group-type.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            memberGroup:
                              description: Use member-group.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            member_group:
                              description: Use member-group.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        cp-subsystem:
                          type: object
                          description: See the keys in this section.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            cp-member-count:
                              description: Number of members in the CP subsystem. A change causes a full restart.
                              nullable: true
                              maxLength: 16
                              x-kubernetes-int-or-string: true
                            group-size:
                              description: A change causes a full restart, because all CP members must use the same settings, and a full restart deletes the CP data.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            session-time-to-live-seconds:
                              description: A change causes a full restart, because all CP members must use the same settings, and a full restart deletes the CP data.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            session-heartbeat-interval-seconds:
                              description: A change causes a full restart, because all CP members must use the same settings, and a full restart deletes the CP data.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            missing-cp-member-auto-removal-seconds:
                              description: A change causes a full restart, because all CP members must use the same settings, and a full restart deletes the CP data.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            fail-on-indeterminate-operation-state:
                              description: A change causes a full restart, because all CP members must use the same settings, and a full restart deletes the CP data.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            persistence-enabled:
                              description: A change causes a full restart, because all CP members must use the same settings, and a full restart deletes the CP data.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            base-dir:
                              description: A change causes a full restart, because all CP members must use the same settings, and a full restart deletes the CP data.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            data-load-timeout-seconds:
                              description: A change causes a full restart, because all CP members must use the same settings, and a full restart deletes the CP data.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            cp-member-priority:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            auto-step-down-when-leader:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            map-limit:
                              description: A change causes a full restart, because all CP members must use the same settings, and a full restart deletes the CP data.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            raft-algorithm:
                              description: A change causes a full restart, because all CP members must use the same settings, and a full restart deletes the CP data.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            semaphores:
                              description: A change causes a full restart, because all CP members must use the same settings, and a full restart deletes the CP data.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            locks:
                              description: A change causes a full restart, because all CP members must use the same settings, and a full restart deletes the CP data.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            maps:
                              description: A change causes a full restart, because all CP members must use the same settings, and a full restart deletes the CP data.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            cpMemberCount:
                              description: Use cp-member-count.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            cp_member_count:
                              description: Use cp-member-count.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            groupSize:
                              description: Use group-size.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            group_size:
                              description: Use group-size.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            sessionTimeToLiveSeconds:
                              description: Use session-time-to-live-seconds.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            session_time_to_live_seconds:
                              description: Use session-time-to-live-seconds.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            sessionHeartbeatIntervalSeconds:
                              description: Use session-heartbeat-interval-seconds.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            session_heartbeat_interval_seconds:
                              description: Use session-heartbeat-interval-seconds.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            missingCpMemberAutoRemovalSeconds:
                              description: Use missing-cp-member-auto-removal-seconds.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            missing_cp_member_auto_removal_seconds:
                              description: Use missing-cp-member-auto-removal-seconds.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            failOnIndeterminateOperationState:
                              description: Use fail-on-indeterminate-operation-state.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            fail_on_indeterminate_operation_state:
                              description: Use fail-on-indeterminate-operation-state.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            persistenceEnabled:
                              description: Use persistence-enabled.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            persistence_enabled:
                              description: Use persistence-enabled.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            baseDir:
                              description: Use base-dir.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            base_dir:
                              description: Use base-dir.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            dataLoadTimeoutSeconds:
                              description: Use data-load-timeout-seconds.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            data_load_timeout_seconds:
                              description: Use data-load-timeout-seconds.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            cpMemberPriority:
                              description: Use cp-member-priority.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            cp_member_priority:
                              description: Use cp-member-priority.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            autoStepDownWhenLeader:
                              description: Use auto-step-down-when-leader.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            auto_step_down_when_leader:
                              description: Use auto-step-down-when-leader.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            mapLimit:
                              description: Use map-limit.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            map_limit:
                              description: Use map-limit.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            raftAlgorithm:
                              description: Use raft-algorithm.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            raft_algorithm:
                              description: Use raft-algorithm.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        split-brain-protection:
                          description: Settings by name. A change causes a rolling restart.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        persistence:
                          type: object
                          description: "Managed by the operator: use spec.losslessRestart."
                          maxProperties: 256
                          x-kubernetes-validations:
                            - rule: has(self.enabled) && !self.enabled
                              message: "config.hazelcast.persistence is managed by the operator and is accepted only as {enabled: false} outside HotRestart mode: use spec.losslessRestart"
                              reason: FieldValueForbidden
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              type: boolean
                              description: Managed by the operator.
                        hot-restart-persistence:
                          type: object
                          description: "Managed by the operator: use spec.losslessRestart."
                          maxProperties: 256
                          x-kubernetes-validations:
                            - rule: has(self.enabled) && !self.enabled
                              message: "config.hazelcast.hot-restart-persistence is managed by the operator and is accepted only as {enabled: false} outside HotRestart mode: use spec.losslessRestart"
                              reason: FieldValueForbidden
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              type: boolean
                              description: Managed by the operator.
                        properties:
                          type: object
                          description: "Managed by the operator: move its entries to spec.config.properties, and put true and false in quotes."
                          maxProperties: 256
                          x-kubernetes-validations:
                            - rule: "false"
                              message: "config.hazelcast.properties is managed by the operator: move its entries to spec.config.properties, and put true and false in quotes"
                              reason: FieldValueForbidden
                          x-kubernetes-preserve-unknown-fields: true
                        import:
                          type: object
                          description: "Managed by the operator: copy the content of the imported files here."
                          maxProperties: 256
                          x-kubernetes-validations:
                            - rule: "false"
                              message: "config.hazelcast.import is managed by the operator: copy the content of the imported files here"
                              reason: FieldValueForbidden
                          x-kubernetes-preserve-unknown-fields: true
                        hazelcast:
                          type: object
                          description: "Managed by the operator: remove this root key and move its content up one level."
                          maxProperties: 256
                          x-kubernetes-validations:
                            - rule: "false"
                              message: "config.hazelcast.hazelcast is managed by the operator: remove this root key and move its content up one level"
                              reason: FieldValueForbidden
                          x-kubernetes-preserve-unknown-fields: true
                        config-replacers:
                          description: A change causes a full restart, because a replacer can change the value of any other key.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        jet:
                          type: object
                          description: See the keys in this section.
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              type: boolean
                              description: "Managed by the operator: remove it, because the Jet engine is always enabled."
                              x-kubernetes-validations:
                                - rule: self == true
                                  message: "config.hazelcast.jet.enabled is managed by the operator and is accepted only as true: remove it, because the Jet engine is always enabled"
                                  reason: FieldValueForbidden
                            backup-count:
                              type: integer
                              description: "Managed by the operator: use spec.backupCount."
                              format: int64
                            lossless-restart-enabled:
                              type: boolean
                              description: "Managed by the operator: use spec.losslessRestart."
                            resource-upload-enabled:
                              type: boolean
                              description: "Managed by the operator: use spec.resourceUpload."
                            instance:
                              type: object
                              description: "Managed by the operator: move its keys directly below jet, because the engine has deprecated this section."
                              maxProperties: 256
                              x-kubernetes-validations:
                                - rule: "false"
                                  message: "config.hazelcast.jet.instance is managed by the operator: move its keys directly below jet, because the engine has deprecated this section"
                                  reason: FieldValueForbidden
                              x-kubernetes-preserve-unknown-fields: true
                            cooperative-thread-count:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            flow-control-period:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            scale-up-delay-millis:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            max-processor-accumulated-records:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            edge-defaults:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            backupCount:
                              description: Use backup-count.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            backup_count:
                              description: Use backup-count.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            losslessRestartEnabled:
                              description: Use lossless-restart-enabled.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            lossless_restart_enabled:
                              description: Use lossless-restart-enabled.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            resourceUploadEnabled:
                              description: Use resource-upload-enabled.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            resource_upload_enabled:
                              description: Use resource-upload-enabled.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            cooperativeThreadCount:
                              description: Use cooperative-thread-count.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            cooperative_thread_count:
                              description: Use cooperative-thread-count.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            flowControlPeriod:
                              description: Use flow-control-period.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            flow_control_period:
                              description: Use flow-control-period.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            scaleUpDelayMillis:
                              description: Use scale-up-delay-millis.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            scale_up_delay_millis:
                              description: Use scale-up-delay-millis.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            maxProcessorAccumulatedRecords:
                              description: Use max-processor-accumulated-records.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            max_processor_accumulated_records:
                              description: Use max-processor-accumulated-records.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            edgeDefaults:
                              description: Use edge-defaults.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            edge_defaults:
                              description: Use edge-defaults.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        serialization:
                          type: object
                          description: See the keys in this section.
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            byte-order:
                              type: string
                              description: "Managed by the operator: remove it, because the operator can only read data in the default byte order."
                              maxLength: 1024
                              x-kubernetes-validations:
                                - rule: self == "BIG_ENDIAN"
                                  message: "config.hazelcast.serialization.byte-order is managed by the operator and is accepted only as BIG_ENDIAN: remove it, because the operator can only read data in the default byte order"
                                  reason: FieldValueForbidden
                            use-native-byte-order:
                              type: boolean
                              description: "Managed by the operator: remove it, because the operator can only read data in the default byte order."
                              x-kubernetes-validations:
                                - rule: self == false
                                  message: "config.hazelcast.serialization.use-native-byte-order is managed by the operator and is accepted only as false: remove it, because the operator can only read data in the default byte order"
                                  reason: FieldValueForbidden
                            enable-compression:
                              description: A change causes a full restart, because jobs and Java-serialized objects can only be read with the setting that wrote them. Saved state cannot be read after a change.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            global-serializer:
                              type: object
                              description: See the keys in this section.
                              nullable: true
                              maxProperties: 256
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                class-name:
                                  description: A change causes a full restart, because members with different serializers cannot read each other's data. Replacing an existing value makes saved state unreadable.
                                  nullable: true
                                  x-kubernetes-preserve-unknown-fields: true
                                override-java-serialization:
                                  description: A change causes a full restart, because members with different serializers cannot read each other's data.
                                  nullable: true
                                  x-kubernetes-preserve-unknown-fields: true
                                className:
                                  description: Use class-name.
                                  nullable: true
                                  x-kubernetes-preserve-unknown-fields: true
                                class_name:
                                  description: Use class-name.
                                  nullable: true
                                  x-kubernetes-preserve-unknown-fields: true
                                overrideJavaSerialization:
                                  description: Use override-java-serialization.
                                  nullable: true
                                  x-kubernetes-preserve-unknown-fields: true
                                override_java_serialization:
                                  description: Use override-java-serialization.
                                  nullable: true
                                  x-kubernetes-preserve-unknown-fields: true
                            allow-override-default-serializers:
                              description: A change causes a full restart, because members with different serializers cannot read each other's data.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            serializers:
                              description: A change causes a full restart, because members with different serializers cannot read each other's data.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            compact-serialization:
                              description: A change causes a full restart, because members with different serializers cannot read each other's data.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            data-serializable-factories:
                              description: A change causes a full restart, because members with different serializers cannot read each other's data.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            portable-factories:
                              description: A change causes a full restart, because members with different serializers cannot read each other's data.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            portable-version:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            enable-shared-object:
                              description: A change causes a full restart, because objects with circular references can only be read with the setting that wrote them.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            allow-unsafe:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            check-class-def-errors:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            java-serialization-filter:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            byteOrder:
                              description: Use byte-order.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            byte_order:
                              description: Use byte-order.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            useNativeByteOrder:
                              description: Use use-native-byte-order.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            use_native_byte_order:
                              description: Use use-native-byte-order.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            enableCompression:
                              description: Use enable-compression.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            enable_compression:
                              description: Use enable-compression.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            globalSerializer:
                              description: Use global-serializer.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            global_serializer:
                              description: Use global-serializer.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            allowOverrideDefaultSerializers:
                              description: Use allow-override-default-serializers.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            allow_override_default_serializers:
                              description: Use allow-override-default-serializers.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            compactSerialization:
                              description: Use compact-serialization.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            compact_serialization:
                              description: Use compact-serialization.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            dataSerializableFactories:
                              description: Use data-serializable-factories.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            data_serializable_factories:
                              description: Use data-serializable-factories.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            portableFactories:
                              description: Use portable-factories.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            portable_factories:
                              description: Use portable-factories.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            portableVersion:
                              description: Use portable-version.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            portable_version:
                              description: Use portable-version.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            enableSharedObject:
                              description: Use enable-shared-object.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            enable_shared_object:
                              description: Use enable-shared-object.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            allowUnsafe:
                              description: Use allow-unsafe.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            allow_unsafe:
                              description: Use allow-unsafe.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            checkClassDefErrors:
                              description: Use check-class-def-errors.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            check_class_def_errors:
                              description: Use check-class-def-errors.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            javaSerializationFilter:
                              description: Use java-serialization-filter.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            java_serialization_filter:
                              description: Use java-serialization-filter.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        tpc:
                          type: object
                          description: See the keys in this section.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            eventloop-count:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        native-memory:
                          type: object
                          description: See the keys in this section.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            allocator-type:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            size:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            capacity:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            min-block-size:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            page-size:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            metadata-space-percentage:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            persistent-memory:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            persistent-memory-directory:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        local-device:
                          description: Settings by name. A change causes a rolling restart.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        security:
                          type: object
                          description: See the keys in this section.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              description: A change causes a full restart, because a member only admits members that authenticate in the way that it expects.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            realms:
                              description: A change causes a full restart, because a member only admits members that authenticate in the way that it expects.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            member-authentication:
                              description: A change causes a full restart, because a member only admits members that authenticate in the way that it expects.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            client-authentication:
                              description: A change causes a full restart, because a member only admits members that authenticate in the way that it expects.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            client-permission-policy:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            client-permissions:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            client-block-unmapped-actions:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            security-interceptors:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            memberAuthentication:
                              description: Use member-authentication.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            member_authentication:
                              description: Use member-authentication.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            clientAuthentication:
                              description: Use client-authentication.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            client_authentication:
                              description: Use client-authentication.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            clientPermissionPolicy:
                              description: Use client-permission-policy.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            client_permission_policy:
                              description: Use client-permission-policy.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            clientPermissions:
                              description: Use client-permissions.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            client_permissions:
                              description: Use client-permissions.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            clientBlockUnmappedActions:
                              description: Use client-block-unmapped-actions.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            client_block_unmapped_actions:
                              description: Use client-block-unmapped-actions.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            securityInterceptors:
                              description: Use security-interceptors.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            security_interceptors:
                              description: Use security-interceptors.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        management-center:
                          type: object
                          description: See the keys in this section.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            scripting-enabled:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            console-enabled:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            data-access-enabled:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            trusted-interfaces:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            scriptingEnabled:
                              description: Use scripting-enabled.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            scripting_enabled:
                              description: Use scripting-enabled.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            consoleEnabled:
                              description: Use console-enabled.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            console_enabled:
                              description: Use console-enabled.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            dataAccessEnabled:
                              description: Use data-access-enabled.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            data_access_enabled:
                              description: Use data-access-enabled.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            trustedInterfaces:
                              description: Use trusted-interfaces.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            trusted_interfaces:
                              description: Use trusted-interfaces.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        rest:
                          type: object
                          description: See the keys in this section.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            port:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            security-realm:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            token-validity-seconds:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            lockout-duration-seconds:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            max-login-attempts:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            ssl:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            securityRealm:
                              description: Use security-realm.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            security_realm:
                              description: Use security-realm.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            tokenValiditySeconds:
                              description: Use token-validity-seconds.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            token_validity_seconds:
                              description: Use token-validity-seconds.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            lockoutDurationSeconds:
                              description: Use lockout-duration-seconds.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            lockout_duration_seconds:
                              description: Use lockout-duration-seconds.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            maxLoginAttempts:
                              description: Use max-login-attempts.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            max_login_attempts:
                              description: Use max-login-attempts.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        metrics:
                          type: object
                          description: See the keys in this section.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            management-center:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            jmx:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            collection-frequency-seconds:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            managementCenter:
                              description: Use management-center.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            management_center:
                              description: Use management-center.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            collectionFrequencySeconds:
                              description: Use collection-frequency-seconds.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            collection_frequency_seconds:
                              description: Use collection-frequency-seconds.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        auditlog:
                          type: object
                          description: See the keys in this section.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            factory-class-name:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            properties:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            factoryClassName:
                              description: Use factory-class-name.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            factory_class_name:
                              description: Use factory-class-name.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        instance-tracking:
                          type: object
                          description: See the keys in this section.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            file-name:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            format-pattern:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            fileName:
                              description: Use file-name.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            file_name:
                              description: Use file-name.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            formatPattern:
                              description: Use format-pattern.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            format_pattern:
                              description: Use format-pattern.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        integrity-checker:
                          type: object
                          description: See the keys in this section.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        dynamic-configuration:
                          type: object
                          description: See the keys in this section.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            persistence-enabled:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            backup-dir:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            backup-count:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            persistenceEnabled:
                              description: Use persistence-enabled.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            persistence_enabled:
                              description: Use persistence-enabled.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            backupDir:
                              description: Use backup-dir.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            backup_dir:
                              description: Use backup-dir.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            backupCount:
                              description: Use backup-count.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            backup_count:
                              description: Use backup-count.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        user-code-deployment:
                          type: object
                          description: See the keys in this section.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            class-cache-mode:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            provider-mode:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            blacklist-prefixes:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            whitelist-prefixes:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            provider-filter:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            classCacheMode:
                              description: Use class-cache-mode.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            class_cache_mode:
                              description: Use class-cache-mode.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            providerMode:
                              description: Use provider-mode.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            provider_mode:
                              description: Use provider-mode.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            blacklistPrefixes:
                              description: Use blacklist-prefixes.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            blacklist_prefixes:
                              description: Use blacklist-prefixes.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            whitelistPrefixes:
                              description: Use whitelist-prefixes.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            whitelist_prefixes:
                              description: Use whitelist-prefixes.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            providerFilter:
                              description: Use provider-filter.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            provider_filter:
                              description: Use provider-filter.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        user-code-namespaces:
                          description: Settings by name. A change causes a rolling restart.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        listeners:
                          description: A change causes a rolling restart.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        wan-replication:
                          description: Settings by name. A change causes a rolling restart.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        data-connection:
                          description: Settings by name. A change causes a rolling restart.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        external-data-store:
                          description: Settings by name. A change causes a rolling restart.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        sql:
                          type: object
                          description: See the keys in this section.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            executor-pool-size:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            statement-timeout-millis:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            catalog-persistence-enabled:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            java-reflection-filter:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            executorPoolSize:
                              description: Use executor-pool-size.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            executor_pool_size:
                              description: Use executor-pool-size.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            statementTimeoutMillis:
                              description: Use statement-timeout-millis.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            statement_timeout_millis:
                              description: Use statement-timeout-millis.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            catalogPersistenceEnabled:
                              description: Use catalog-persistence-enabled.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            catalog_persistence_enabled:
                              description: Use catalog-persistence-enabled.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            javaReflectionFilter:
                              description: Use java-reflection-filter.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            java_reflection_filter:
                              description: Use java-reflection-filter.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        map:
                          type: object
                          description: Configuration of maps by name or pattern.
                          maxProperties: 256
                          x-kubernetes-validations:
                            - rule: "!self.exists(name, size(name) >= 7 && name.contains('*') && !name.startsWith('__jet') && ['__jet.records','__jet.executionRecords','__jet.results','__jet.results.metrics','__jet.exportedSnapshotsCache'].exists(map, map.startsWith(name.substring(0, name.indexOf('*'))) && map.endsWith(name.substring(name.indexOf('*') + 1))))"
                              message: "config.hazelcast.map: a pattern also matches the engine's internal maps, such as __jet.records: use a more specific pattern"
                              reason: FieldValueForbidden
                            - rule: "!self.exists(name, name.startsWith('__jet') || name.startsWith('__sql'))"
                              message: "config.hazelcast.map: the engine's internal maps (__jet, __sql) are managed by the operator: remove them and use spec.backupCount"
                              reason: FieldValueForbidden
                          additionalProperties:
                            type: object
                            maxProperties: 256
                            x-kubernetes-preserve-unknown-fields: true
                        cache:
                          description: Settings by name. A change causes a rolling restart.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        multimap:
                          description: Settings by name. A change causes a rolling restart.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        replicatedmap:
                          description: Settings by name. A change causes a rolling restart.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        queue:
                          description: Settings by name. A change causes a rolling restart.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        list:
                          description: Settings by name. A change causes a rolling restart.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        set:
                          description: Settings by name. A change causes a rolling restart.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        topic:
                          description: Settings by name. A change causes a rolling restart.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        reliable-topic:
                          description: Settings by name. A change causes a rolling restart.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        ringbuffer:
                          description: Settings by name. A change causes a rolling restart.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        vector-collection:
                          description: Settings by name. A change causes a rolling restart.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        executor-service:
                          description: Settings by name. A change causes a rolling restart.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        durable-executor-service:
                          description: Settings by name. A change causes a rolling restart.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        scheduled-executor-service:
                          description: Settings by name. A change causes a rolling restart.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        cardinality-estimator:
                          description: Settings by name. A change causes a rolling restart.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        flake-id-generator:
                          description: Settings by name. A change causes a rolling restart, or a full restart for epoch-start, bits-sequence, bits-node-id, node-id-offset.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        pn-counter:
                          description: Settings by name. A change causes a rolling restart.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        crdt-replication:
                          type: object
                          description: See the keys in this section.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            max-concurrent-replication-targets:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            replication-period-millis:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            maxConcurrentReplicationTargets:
                              description: Use max-concurrent-replication-targets.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            max_concurrent_replication_targets:
                              description: Use max-concurrent-replication-targets.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            replicationPeriodMillis:
                              description: Use replication-period-millis.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            replication_period_millis:
                              description: Use replication-period-millis.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        clusterName:
                          description: Use cluster-name.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        cluster_name:
                          description: Use cluster-name.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        licenseKey:
                          description: Use license-key.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        license_key:
                          description: Use license-key.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        instanceName:
                          description: Use instance-name.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        instance_name:
                          description: Use instance-name.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        liteMember:
                          description: Use lite-member.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        lite_member:
                          description: Use lite-member.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        memberAttributes:
                          description: Use member-attributes.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        member_attributes:
                          description: Use member-attributes.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        advancedNetwork:
                          description: Use advanced-network.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        advanced_network:
                          description: Use advanced-network.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        partitionGroup:
                          description: Use partition-group.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        partition_group:
                          description: Use partition-group.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        cpSubsystem:
                          description: Use cp-subsystem.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        cp_subsystem:
                          description: Use cp-subsystem.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        splitBrainProtection:
                          description: Use split-brain-protection.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        split_brain_protection:
                          description: Use split-brain-protection.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        hotRestartPersistence:
                          description: Use hot-restart-persistence.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        hot_restart_persistence:
                          description: Use hot-restart-persistence.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        configReplacers:
                          description: Use config-replacers.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        config_replacers:
                          description: Use config-replacers.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        nativeMemory:
                          description: Use native-memory.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        native_memory:
                          description: Use native-memory.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        localDevice:
                          description: Use local-device.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        local_device:
                          description: Use local-device.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        managementCenter:
                          description: Use management-center.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        management_center:
                          description: Use management-center.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        instanceTracking:
                          description: Use instance-tracking.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        instance_tracking:
                          description: Use instance-tracking.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        integrityChecker:
                          description: Use integrity-checker.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        integrity_checker:
                          description: Use integrity-checker.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        dynamicConfiguration:
                          description: Use dynamic-configuration.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        dynamic_configuration:
                          description: Use dynamic-configuration.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        userCodeDeployment:
                          description: Use user-code-deployment.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        user_code_deployment:
                          description: Use user-code-deployment.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        userCodeNamespaces:
                          description: Use user-code-namespaces.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        user_code_namespaces:
                          description: Use user-code-namespaces.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        wanReplication:
                          description: Use wan-replication.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        wan_replication:
                          description: Use wan-replication.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        dataConnection:
                          description: Use data-connection.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        data_connection:
                          description: Use data-connection.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        externalDataStore:
                          description: Use external-data-store.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        external_data_store:
                          description: Use external-data-store.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        reliableTopic:
                          description: Use reliable-topic.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        reliable_topic:
                          description: Use reliable-topic.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        vectorCollection:
                          description: Use vector-collection.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        vector_collection:
                          description: Use vector-collection.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        executorService:
                          description: Use executor-service.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        executor_service:
                          description: Use executor-service.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        durableExecutorService:
                          description: Use durable-executor-service.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        durable_executor_service:
                          description: Use durable-executor-service.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        scheduledExecutorService:
                          description: Use scheduled-executor-service.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        scheduled_executor_service:
                          description: Use scheduled-executor-service.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        cardinalityEstimator:
                          description: Use cardinality-estimator.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        cardinality_estimator:
                          description: Use cardinality-estimator.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        flakeIdGenerator:
                          description: Use flake-id-generator.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        flake_id_generator:
                          description: Use flake-id-generator.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        pnCounter:
                          description: Use pn-counter.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        pn_counter:
                          description: Use pn-counter.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        crdtReplication:
                          description: Use crdt-replication.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        crdt_replication:
                          description: Use crdt-replication.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                      x-kubernetes-preserve-unknown-fields: true
                    hazelcastJet:
                      type: object
                      description: The content of hazelcast-jet.yaml below its root key `hazelcast-jet`. Only for Jet 4.x; with version 5.x, use `hazelcast.jet`.
                      maxProperties: 256
                      properties:
                        instance:
                          type: object
                          description: See the keys in this section.
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            backup-count:
                              type: integer
                              description: "Managed by the operator: use spec.backupCount."
                              format: int64
                            lossless-restart-enabled:
                              type: boolean
                              description: "Managed by the operator: use spec.losslessRestart."
                            cooperative-thread-count:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            flow-control-period:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            scale-up-delay-millis:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            backupCount:
                              description: Use backup-count.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            backup_count:
                              description: Use backup-count.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            losslessRestartEnabled:
                              description: Use lossless-restart-enabled.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            lossless_restart_enabled:
                              description: Use lossless-restart-enabled.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            cooperativeThreadCount:
                              description: Use cooperative-thread-count.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            cooperative_thread_count:
                              description: Use cooperative-thread-count.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            flowControlPeriod:
                              description: Use flow-control-period.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            flow_control_period:
                              description: Use flow-control-period.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            scaleUpDelayMillis:
                              description: Use scale-up-delay-millis.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            scale_up_delay_millis:
                              description: Use scale-up-delay-millis.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        edge-defaults:
                          type: object
                          description: See the keys in this section.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            queue-size:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            packet-size-limit:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            receive-window-multiplier:
                              description: A change causes a rolling restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            queueSize:
                              description: Use queue-size.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            queue_size:
                              description: Use queue-size.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            packetSizeLimit:
                              description: Use packet-size-limit.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            packet_size_limit:
                              description: Use packet-size-limit.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            receiveWindowMultiplier:
                              description: Use receive-window-multiplier.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            receive_window_multiplier:
                              description: Use receive-window-multiplier.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        config-replacers:
                          description: A change causes a full restart, because a replacer can change the value of any other key.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        properties:
                          type: object
                          description: "Managed by the operator: move its entries to spec.config.properties, and put true and false in quotes."
                          maxProperties: 256
                          x-kubernetes-validations:
                            - rule: "false"
                              message: "config.hazelcastJet.properties is managed by the operator: move its entries to spec.config.properties, and put true and false in quotes"
                              reason: FieldValueForbidden
                          x-kubernetes-preserve-unknown-fields: true
                        import:
                          type: object
                          description: "Managed by the operator: copy the content of the imported files here."
                          maxProperties: 256
                          x-kubernetes-validations:
                            - rule: "false"
                              message: "config.hazelcastJet.import is managed by the operator: copy the content of the imported files here"
                              reason: FieldValueForbidden
                          x-kubernetes-preserve-unknown-fields: true
                        hazelcast-jet:
                          type: object
                          description: "Managed by the operator: remove this root key and move its content up one level."
                          maxProperties: 256
                          x-kubernetes-validations:
                            - rule: "false"
                              message: "config.hazelcastJet.hazelcast-jet is managed by the operator: remove this root key and move its content up one level"
                              reason: FieldValueForbidden
                          x-kubernetes-preserve-unknown-fields: true
                        edgeDefaults:
                          description: Use edge-defaults.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        edge_defaults:
                          description: Use edge-defaults.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        configReplacers:
                          description: Use config-replacers.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        config_replacers:
                          description: Use config-replacers.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        hazelcastJet:
                          description: Use hazelcast-jet.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        hazelcast_jet:
                          description: Use hazelcast-jet.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                      x-kubernetes-preserve-unknown-fields: true
                    properties:
                      type: object
                      description: Engine properties by name, such as `hazelcast.partition.count`. Values are strings or integers, so put `true` and `false` in quotes. A change causes a rolling restart, or a full restart if all members must agree on the property.
                      maxProperties: 128
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^[A-Za-z0-9_.-]{1,256}$'))
                          message: every key must be of letters, digits, ".", "_" and "-"
                        - rule: "!('hazelcast.shutdownhook.policy' in self) || self['hazelcast.shutdownhook.policy'] == 'GRACEFUL'"
                          message: 'config.properties["hazelcast.shutdownhook.policy"] is managed by the operator and is accepted only as "GRACEFUL": remove it, because members must shut down gracefully'
                          reason: FieldValueForbidden
                        - rule: "!('hazelcast.shutdownhook.enabled' in self) || self['hazelcast.shutdownhook.enabled'] == 'true'"
                          message: 'config.properties["hazelcast.shutdownhook.enabled"] is managed by the operator and is accepted only as "true": remove it, because members must shut down gracefully'
                          reason: FieldValueForbidden
                        - rule: "!('jet.shutdownhook.enabled' in self) || self['jet.shutdownhook.enabled'] == 'true'"
                          message: 'config.properties["jet.shutdownhook.enabled"] is managed by the operator and is accepted only as "true": remove it, because members must shut down gracefully'
                          reason: FieldValueForbidden
                        - rule: "!('hazelcast.graceful.shutdown.max.wait' in self)"
                          message: 'config.properties["hazelcast.graceful.shutdown.max.wait"] is managed by the operator: use spec.podTemplate.spec.terminationGracePeriodSeconds'
                          reason: FieldValueForbidden
                        - rule: "!('hazelcast.enterprise.license.key' in self)"
                          message: 'config.properties["hazelcast.enterprise.license.key"] is managed by the operator: use spec.licenseKeySecretRef'
                          reason: FieldValueForbidden
                        - rule: "!('hazelcast.persistence.auto.cluster.state' in self) || self['hazelcast.persistence.auto.cluster.state'] == 'false'"
                          message: 'config.properties["hazelcast.persistence.auto.cluster.state"] is managed by the operator and is accepted only as "false": remove it, because the operator changes the cluster state itself'
                          reason: FieldValueForbidden
                        - rule: "!('hazelcast.persistence.auto.cluster.state.strategy' in self)"
                          message: 'config.properties["hazelcast.persistence.auto.cluster.state.strategy"] is managed by the operator: remove it, because the operator changes the cluster state itself'
                          reason: FieldValueForbidden
                        - rule: "!('hazelcast.stale.join.prevention.duration.seconds' in self)"
                          message: 'config.properties["hazelcast.stale.join.prevention.duration.seconds"] is managed by the operator: remove it, because a restarted member must be able to rejoin'
                          reason: FieldValueForbidden
                        - rule: "!('hazelcast.phone.home.enabled' in self) || self['hazelcast.phone.home.enabled'] == 'false'"
                          message: 'config.properties["hazelcast.phone.home.enabled"] is managed by the operator and is accepted only as "false": remove it, because usage reporting is always disabled'
                          reason: FieldValueForbidden
                        - rule: "!('hazelcast.initial.min.cluster.size' in self)"
                          message: 'config.properties["hazelcast.initial.min.cluster.size"] is managed by the operator: remove it, because the operator waits for all members itself'
                          reason: FieldValueForbidden
                        - rule: "!('hazelcast.discovery.enabled' in self)"
                          message: 'config.properties["hazelcast.discovery.enabled"] is managed by the operator: remove it, because the operator configures discovery'
                          reason: FieldValueForbidden
                        - rule: "!('hazelcast.rest.enabled' in self)"
                          message: 'config.properties["hazelcast.rest.enabled"] is managed by the operator: remove it, because the operator configures the REST API'
                          reason: FieldValueForbidden
                        - rule: "!('hazelcast.http.healthcheck.enabled' in self) || self['hazelcast.http.healthcheck.enabled'] == 'true'"
                          message: 'config.properties["hazelcast.http.healthcheck.enabled"] is managed by the operator and is accepted only as "true": remove it, because the operator and the probes must be able to reach every member'
                          reason: FieldValueForbidden
                        - rule: "!('hazelcast.socket.bind.any' in self) || self['hazelcast.socket.bind.any'] == 'true'"
                          message: 'config.properties["hazelcast.socket.bind.any"] is managed by the operator and is accepted only as "true": remove it, because the operator and the probes must be able to reach every member'
                          reason: FieldValueForbidden
                        - rule: "!('hazelcast.socket.server.bind.any' in self) || self['hazelcast.socket.server.bind.any'] == 'true'"
                          message: 'config.properties["hazelcast.socket.server.bind.any"] is managed by the operator and is accepted only as "true": remove it, because the operator and the probes must be able to reach every member'
                          reason: FieldValueForbidden
                        - rule: "!('hazelcast.local.localAddress' in self)"
                          message: "config.properties[\"hazelcast.local.localAddress\"] is managed by the operator: remove it, because members use their pod's address"
                          reason: FieldValueForbidden
                        - rule: "!('hazelcast.local.publicAddress' in self)"
                          message: "config.properties[\"hazelcast.local.publicAddress\"] is managed by the operator: remove it, because members use their pod's address"
                          reason: FieldValueForbidden
                      additionalProperties:
                        minimum: -9007199254740991
                        maximum: 9007199254740991
                        maxLength: 4096
                        x-kubernetes-int-or-string: true
                    secrets:
                      type: array
                      description: Values for `$SECRET{name}` placeholders in `hazelcast` and `properties`. Only member pods can read them, and values of four or more characters are masked in member logs. Changing this list causes a rolling restart. The SecretsCurrent condition reports when a Secret's value has changed.
                      maxItems: 32
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                      items:
                        type: object
                        required:
                          - name
                          - secretKeyRef
                        properties:
                          name:
                            type: string
                            description: The name that is used in `$SECRET{name}`.
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                            minLength: 1
                            maxLength: 40
                          secretKeyRef:
                            type: object
                            description: The Secret key that holds the value.
                            required:
                              - name
                              - key
                            properties:
                              name:
                                type: string
                                description: Name of the Secret, in the cluster's namespace.
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                minLength: 1
                                maxLength: 253
                              key:
                                type: string
                                description: Key in the Secret. Its value must be text.
                                pattern: ^[-._a-zA-Z0-9]+$
                                minLength: 1
                                maxLength: 253
                jvm:
                  type: object
                  description: The Java virtual machine of each member.
                  default:
                    heapPercent: 60
                    options: []
                  properties:
                    heapPercent:
                      type: integer
                      description: Percent of the container's memory limit that the heap takes; the rest is for threads, buffers and metaspace. A change restarts members one by one.
                      default: 60
                      minimum: 10
                      maximum: 90
                      format: int32
                    options:
                      type: array
                      description: Further options of the Java virtual machine, one per item, such as `-XX:+UseZGC`. No white space, no quotes. Heap size and what belongs to the operator are refused by name. A change restarts members one by one.
                      default: []
                      maxItems: 64
                      x-kubernetes-list-type: set
                      items:
                        type: string
                        pattern: ^-(D|X|ea|da|esa|dsa|verbose|javaagent:|agentlib:|agentpath:|-(add|enable|illegal|sun)-[a-z])[-A-Za-z0-9_./:=,+%@*~#^]*$
                        minLength: 1
                        maxLength: 1024
                        x-kubernetes-validations:
                          - rule: "!self.startsWith('-Dhazelcast.config=')"
                            message: "jvm.options: -Dhazelcast.config= is managed by the operator: use spec.config.hazelcast"
                            reason: FieldValueForbidden
                          - rule: "!self.startsWith('-Dhazelcast.jet.config=')"
                            message: "jvm.options: -Dhazelcast.jet.config= is managed by the operator: use spec.config.hazelcastJet"
                            reason: FieldValueForbidden
                          - rule: "!self.startsWith('-Dhz.')"
                            message: "jvm.options: -Dhz. is managed by the operator: use spec.config.hazelcast"
                            reason: FieldValueForbidden
                          - rule: "!self.startsWith('-Xmx')"
                            message: "jvm.options: -Xmx is managed by the operator: use spec.jvm.heapPercent and spec.resources.limits.memory"
                            reason: FieldValueForbidden
                          - rule: "!self.startsWith('-XX:MaxHeapSize=')"
                            message: "jvm.options: -XX:MaxHeapSize= is managed by the operator: use spec.jvm.heapPercent and spec.resources.limits.memory"
                            reason: FieldValueForbidden
                          - rule: "!self.startsWith('-XX:MaxRAM')"
                            message: "jvm.options: -XX:MaxRAM is managed by the operator: use spec.jvm.heapPercent and spec.resources.limits.memory"
                            reason: FieldValueForbidden
                          - rule: "!self.startsWith('-XX:Flags=')"
                            message: "jvm.options: -XX:Flags= is managed by the operator: list the options in spec.jvm.options instead of a file"
                            reason: FieldValueForbidden
                          - rule: "!self.startsWith('-XX:VMOptionsFile=')"
                            message: "jvm.options: -XX:VMOptionsFile= is managed by the operator: list the options in spec.jvm.options instead of a file"
                            reason: FieldValueForbidden
                          - rule: "!self.startsWith('-Dhazelcast.shutdownhook.policy=') || self == '-Dhazelcast.shutdownhook.policy=GRACEFUL'"
                            message: 'jvm.options: -Dhazelcast.shutdownhook.policy is managed by the operator and is accepted only as "GRACEFUL": remove it, because members must shut down gracefully'
                            reason: FieldValueForbidden
                          - rule: "!self.startsWith('-Dhazelcast.shutdownhook.enabled=') || self == '-Dhazelcast.shutdownhook.enabled=true'"
                            message: 'jvm.options: -Dhazelcast.shutdownhook.enabled is managed by the operator and is accepted only as "true": remove it, because members must shut down gracefully'
                            reason: FieldValueForbidden
                          - rule: "!self.startsWith('-Djet.shutdownhook.enabled=') || self == '-Djet.shutdownhook.enabled=true'"
                            message: 'jvm.options: -Djet.shutdownhook.enabled is managed by the operator and is accepted only as "true": remove it, because members must shut down gracefully'
                            reason: FieldValueForbidden
                          - rule: "!self.startsWith('-Dhazelcast.graceful.shutdown.max.wait=')"
                            message: "jvm.options: -Dhazelcast.graceful.shutdown.max.wait is managed by the operator: use spec.podTemplate.spec.terminationGracePeriodSeconds"
                            reason: FieldValueForbidden
                          - rule: "!self.startsWith('-Dhazelcast.enterprise.license.key=')"
                            message: "jvm.options: -Dhazelcast.enterprise.license.key is managed by the operator: use spec.licenseKeySecretRef"
                            reason: FieldValueForbidden
                          - rule: "!self.startsWith('-Dhazelcast.persistence.auto.cluster.state=') || self == '-Dhazelcast.persistence.auto.cluster.state=false'"
                            message: 'jvm.options: -Dhazelcast.persistence.auto.cluster.state is managed by the operator and is accepted only as "false": remove it, because the operator changes the cluster state itself'
                            reason: FieldValueForbidden
                          - rule: "!self.startsWith('-Dhazelcast.persistence.auto.cluster.state.strategy=')"
                            message: "jvm.options: -Dhazelcast.persistence.auto.cluster.state.strategy is managed by the operator: remove it, because the operator changes the cluster state itself"
                            reason: FieldValueForbidden
                          - rule: "!self.startsWith('-Dhazelcast.stale.join.prevention.duration.seconds=')"
                            message: "jvm.options: -Dhazelcast.stale.join.prevention.duration.seconds is managed by the operator: remove it, because a restarted member must be able to rejoin"
                            reason: FieldValueForbidden
                          - rule: "!self.startsWith('-Dhazelcast.phone.home.enabled=') || self == '-Dhazelcast.phone.home.enabled=false'"
                            message: 'jvm.options: -Dhazelcast.phone.home.enabled is managed by the operator and is accepted only as "false": remove it, because usage reporting is always disabled'
                            reason: FieldValueForbidden
                          - rule: "!self.startsWith('-Dhazelcast.initial.min.cluster.size=')"
                            message: "jvm.options: -Dhazelcast.initial.min.cluster.size is managed by the operator: remove it, because the operator waits for all members itself"
                            reason: FieldValueForbidden
                          - rule: "!self.startsWith('-Dhazelcast.discovery.enabled=')"
                            message: "jvm.options: -Dhazelcast.discovery.enabled is managed by the operator: remove it, because the operator configures discovery"
                            reason: FieldValueForbidden
                          - rule: "!self.startsWith('-Dhazelcast.rest.enabled=')"
                            message: "jvm.options: -Dhazelcast.rest.enabled is managed by the operator: remove it, because the operator configures the REST API"
                            reason: FieldValueForbidden
                          - rule: "!self.startsWith('-Dhazelcast.http.healthcheck.enabled=') || self == '-Dhazelcast.http.healthcheck.enabled=true'"
                            message: 'jvm.options: -Dhazelcast.http.healthcheck.enabled is managed by the operator and is accepted only as "true": remove it, because the operator and the probes must be able to reach every member'
                            reason: FieldValueForbidden
                          - rule: "!self.startsWith('-Dhazelcast.socket.bind.any=') || self == '-Dhazelcast.socket.bind.any=true'"
                            message: 'jvm.options: -Dhazelcast.socket.bind.any is managed by the operator and is accepted only as "true": remove it, because the operator and the probes must be able to reach every member'
                            reason: FieldValueForbidden
                          - rule: "!self.startsWith('-Dhazelcast.socket.server.bind.any=') || self == '-Dhazelcast.socket.server.bind.any=true'"
                            message: 'jvm.options: -Dhazelcast.socket.server.bind.any is managed by the operator and is accepted only as "true": remove it, because the operator and the probes must be able to reach every member'
                            reason: FieldValueForbidden
                          - rule: "!self.startsWith('-Dhazelcast.local.localAddress=')"
                            message: "jvm.options: -Dhazelcast.local.localAddress is managed by the operator: remove it, because members use their pod's address"
                            reason: FieldValueForbidden
                          - rule: "!self.startsWith('-Dhazelcast.local.publicAddress=')"
                            message: "jvm.options: -Dhazelcast.local.publicAddress is managed by the operator: remove it, because members use their pod's address"
                            reason: FieldValueForbidden
                          - rule: "!self.startsWith('-Dhazelcast.partition.count=')"
                            message: "jvm.options: set hazelcast.partition.count in spec.config.properties: all members must agree on it, so that a change restarts them together"
                            reason: FieldValueForbidden
                resources:
                  type: object
                  description: Compute resources of each member. A change restarts members one by one.
                  properties:
                    requests:
                      type: object
                      description: "What the scheduler reserves, for example `cpu: 2`."
                      maxProperties: 16
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                          message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", with or without a DNS name and "/" before it
                        - rule: "self.all(key, type(self[key]) == int ? self[key] >= 0 : isQuantity(self[key]) && !self[key].startsWith('-'))"
                          message: no amount may be below 0, and each must be written as 500m, 2 or 1.5Gi (not 1.5GB)
                      additionalProperties:
                        pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]+)?$
                        maxLength: 40
                        x-kubernetes-int-or-string: true
                    limits:
                      type: object
                      description: What a member may use at most; the heap is sized from `memory`.
                      maxProperties: 16
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                          message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", with or without a DNS name and "/" before it
                        - rule: "self.all(key, type(self[key]) == int ? self[key] >= 0 : isQuantity(self[key]) && !self[key].startsWith('-'))"
                          message: no amount may be below 0, and each must be written as 500m, 2 or 1.5Gi (not 1.5GB)
                      additionalProperties:
                        pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]+)?$
                        maxLength: 40
                        x-kubernetes-int-or-string: true
                scheduling:
                  type: object
                  description: Where members run. A change restarts members one by one.
                  properties:
                    nodeSelector:
                      type: object
                      description: Labels that a member's node must have.
                      maxProperties: 64
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                          message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", with or without a DNS name and "/" before it
                      additionalProperties:
                        type: string
                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9])?$
                        maxLength: 63
                    affinity:
                      type: object
                      description: Affinity of the members' pods.
                      properties:
                        nodeAffinity:
                          type: object
                          description: "As in a pod: rules about nodes."
                          maxProperties: 16
                          x-kubernetes-preserve-unknown-fields: true
                        podAffinity:
                          type: object
                          description: "As in a pod: rules about pods to be near to."
                          maxProperties: 16
                          x-kubernetes-preserve-unknown-fields: true
                        podAntiAffinity:
                          type: object
                          description: "As in a pod: rules about pods to keep away from."
                          maxProperties: 16
                          x-kubernetes-preserve-unknown-fields: true
                    tolerations:
                      type: array
                      description: Taints of nodes that members tolerate.
                      maxItems: 32
                      x-kubernetes-list-type: atomic
                      items:
                        type: object
                        x-kubernetes-validations:
                          - rule: has(self.key) || (has(self.operator) && self.operator == 'Exists')
                            message: a toleration without key needs operator Exists
                        properties:
                          key:
                            type: string
                            description: "Key of the taint; absent with Exists: every taint."
                            pattern: ^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?\/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$
                            minLength: 1
                            maxLength: 317
                          operator:
                            type: string
                            description: How key and value relate; default Equal.
                            enum:
                              - Exists
                              - Equal
                          value:
                            type: string
                            description: Value of the taint, with Equal.
                            pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9])?$
                            maxLength: 63
                          effect:
                            type: string
                            description: "Effect of the taint; absent: every effect."
                            enum:
                              - NoSchedule
                              - PreferNoSchedule
                              - NoExecute
                          tolerationSeconds:
                            type: integer
                            description: "Seconds that the pod stays after a NoExecute taint came; absent: for ever."
                            minimum: 0
                            maximum: 2147483647
                            format: int32
                    topologySpreadConstraints:
                      type: array
                      description: How members spread over zones or nodes.
                      maxItems: 16
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - topologyKey
                        - whenUnsatisfiable
                      items:
                        type: object
                        required:
                          - maxSkew
                          - topologyKey
                          - whenUnsatisfiable
                        properties:
                          maxSkew:
                            type: integer
                            description: By how many members two topology domains may differ.
                            minimum: 1
                            maximum: 1000
                            format: int32
                          topologyKey:
                            type: string
                            description: Label of nodes whose values are the domains, such as `topology.kubernetes.io/zone`.
                            pattern: ^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?\/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$
                            minLength: 1
                            maxLength: 317
                          whenUnsatisfiable:
                            type: string
                            description: Whether the constraint is a must or a preference.
                            enum:
                              - DoNotSchedule
                              - ScheduleAnyway
                          labelSelector:
                            type: object
                            description: "The pods that are counted. Absent: the members of this cluster."
                            x-kubernetes-map-type: atomic
                            properties:
                              matchLabels:
                                type: object
                                description: Labels that must have exactly these values.
                                maxProperties: 64
                                x-kubernetes-validations:
                                  - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                                    message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", with or without a DNS name and "/" before it
                                additionalProperties:
                                  type: string
                                  pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9])?$
                                  maxLength: 63
                              matchExpressions:
                                type: array
                                description: Further requirements, all of which must hold.
                                maxItems: 16
                                x-kubernetes-list-type: atomic
                                items:
                                  type: object
                                  required:
                                    - key
                                    - operator
                                  x-kubernetes-validations:
                                    - rule: (self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)
                                      message: In and NotIn need values; Exists and DoesNotExist must not have any
                                  properties:
                                    key:
                                      type: string
                                      description: Label that the requirement is about.
                                      pattern: ^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?\/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$
                                      minLength: 1
                                      maxLength: 317
                                    operator:
                                      type: string
                                      description: How the label's value relates to `values`.
                                      enum:
                                        - In
                                        - NotIn
                                        - Exists
                                        - DoesNotExist
                                    values:
                                      type: array
                                      description: At least one value for In and NotIn; none for Exists and DoesNotExist.
                                      maxItems: 32
                                      x-kubernetes-list-type: atomic
                                      items:
                                        type: string
                                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9])?$
                                        maxLength: 63
                          minDomains:
                            type: integer
                            description: Least number of domains, with DoNotSchedule.
                            minimum: 1
                            maximum: 1000
                            format: int32
                          nodeAffinityPolicy:
                            type: string
                            description: Whether only nodes that match affinity and nodeSelector count; default Honor.
                            enum:
                              - Honor
                              - Ignore
                          nodeTaintsPolicy:
                            type: string
                            description: Whether nodes with taints that are not tolerated are left out; default Ignore.
                            enum:
                              - Honor
                              - Ignore
                    priorityClassName:
                      type: string
                      description: PriorityClass of the members' pods.
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                      minLength: 1
                      maxLength: 253
                podMetadata:
                  type: object
                  description: Labels and annotations that every member's pod gets beside the operator's own. A change restarts members one by one.
                  properties:
                    labels:
                      type: object
                      description: Labels by key.
                      maxProperties: 64
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                          message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", with or without a DNS name and "/" before it
                        - rule: "!self.exists(k, k.startsWith('jet-operator.io/') || k == 'app.kubernetes.io/managed-by')"
                          message: "podMetadata.labels: keys below jet-operator.io/ and app.kubernetes.io/managed-by belong to the operator"
                          reason: FieldValueForbidden
                      additionalProperties:
                        type: string
                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9])?$
                        maxLength: 63
                    annotations:
                      type: object
                      description: Annotations by key.
                      maxProperties: 64
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                          message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", with or without a DNS name and "/" before it
                        - rule: "!self.exists(k, k.startsWith('jet-operator.io/') || k == 'app.kubernetes.io/managed-by')"
                          message: "podMetadata.annotations: keys below jet-operator.io/ and app.kubernetes.io/managed-by belong to the operator"
                          reason: FieldValueForbidden
                      additionalProperties:
                        type: string
                        maxLength: 16384
                env:
                  type: array
                  description: "Further environment variables of the engine's container. Those that belong to the operator are refused by name. A change restarts members one by one. A changed Secret or ConfigMap behind valueFrom does not: ask for a restart by the annotation jet-operator.io/restart-at."
                  maxItems: 64
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  items:
                    type: object
                    required:
                      - name
                    x-kubernetes-validations:
                      - rule: self.name != 'JAVA_OPTS'
                        message: "env JAVA_OPTS is managed by the operator: use spec.jvm.options"
                        reason: FieldValueForbidden
                        fieldPath: .name
                      - rule: self.name != 'JAVA_OPTS_DEFAULT'
                        message: "env JAVA_OPTS_DEFAULT is managed by the operator: use spec.jvm.options"
                        reason: FieldValueForbidden
                        fieldPath: .name
                      - rule: self.name != 'JAVA_TOOL_OPTIONS'
                        message: "env JAVA_TOOL_OPTIONS is managed by the operator: use spec.jvm.options"
                        reason: FieldValueForbidden
                        fieldPath: .name
                      - rule: self.name != 'JDK_JAVA_OPTIONS'
                        message: "env JDK_JAVA_OPTIONS is managed by the operator: use spec.jvm.options"
                        reason: FieldValueForbidden
                        fieldPath: .name
                      - rule: self.name != '_JAVA_OPTIONS'
                        message: "env _JAVA_OPTIONS is managed by the operator: use spec.jvm.options"
                        reason: FieldValueForbidden
                        fieldPath: .name
                      - rule: self.name != 'HAZELCAST_CONFIG'
                        message: "env HAZELCAST_CONFIG is managed by the operator: use spec.config.hazelcast"
                        reason: FieldValueForbidden
                        fieldPath: .name
                      - rule: self.name != 'MIN_HEAP_SIZE'
                        message: "env MIN_HEAP_SIZE is managed by the operator: use spec.jvm.heapPercent and spec.resources.limits.memory"
                        reason: FieldValueForbidden
                        fieldPath: .name
                      - rule: self.name != 'MAX_HEAP_SIZE'
                        message: "env MAX_HEAP_SIZE is managed by the operator: use spec.jvm.heapPercent and spec.resources.limits.memory"
                        reason: FieldValueForbidden
                        fieldPath: .name
                      - rule: self.name != 'PROMETHEUS_PORT'
                        message: "env PROMETHEUS_PORT is managed by the operator: use spec.monitoring.engineMetricsPort"
                        reason: FieldValueForbidden
                        fieldPath: .name
                      - rule: self.name != 'JET_LICENSE_KEY'
                        message: "env JET_LICENSE_KEY is managed by the operator: use spec.licenseKeySecretRef"
                        reason: FieldValueForbidden
                        fieldPath: .name
                      - rule: self.name != 'HAZELCAST_LICENSE_KEY'
                        message: "env HAZELCAST_LICENSE_KEY is managed by the operator: use spec.licenseKeySecretRef"
                        reason: FieldValueForbidden
                        fieldPath: .name
                      - rule: "!self.name.startsWith('HZ_')"
                        message: "env HZ_*: the engine reads such variables as configuration keys: use spec.config.hazelcast, or spec.licenseKeySecretRef for the license key"
                        reason: FieldValueForbidden
                        fieldPath: .name
                      - rule: "!(has(self.value) && has(self.valueFrom))"
                        message: value and valueFrom exclude each other
                    properties:
                      name:
                        type: string
                        description: Name of the variable; each at most once.
                        pattern: ^[-._a-zA-Z][-._a-zA-Z0-9]*$
                        minLength: 1
                        maxLength: 253
                      value:
                        type: string
                        description: The value; absent with valueFrom.
                        maxLength: 32768
                      valueFrom:
                        type: object
                        description: Where the value comes from instead.
                        x-kubernetes-validations:
                          - rule: "[has(self.secretKeyRef), has(self.configMapKeyRef), has(self.fieldRef), has(self.resourceFieldRef)].filter(x, x).size() == 1"
                            message: exactly one of secretKeyRef, configMapKeyRef, fieldRef and resourceFieldRef must be given
                        properties:
                          secretKeyRef:
                            type: object
                            description: One key of a Secret.
                            required:
                              - name
                              - key
                            properties:
                              name:
                                type: string
                                description: Name of the Secret, in the cluster's namespace.
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                minLength: 1
                                maxLength: 253
                              key:
                                type: string
                                description: Key in it.
                                pattern: ^[-._a-zA-Z0-9]+$
                                minLength: 1
                                maxLength: 253
                              optional:
                                type: boolean
                                description: Whether the pod starts although the Secret or the key is missing.
                          configMapKeyRef:
                            type: object
                            description: One key of a ConfigMap.
                            required:
                              - name
                              - key
                            properties:
                              name:
                                type: string
                                description: Name of the ConfigMap, in the cluster's namespace.
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                minLength: 1
                                maxLength: 253
                              key:
                                type: string
                                description: Key in it.
                                pattern: ^[-._a-zA-Z0-9]+$
                                minLength: 1
                                maxLength: 253
                              optional:
                                type: boolean
                                description: Whether the pod starts although the ConfigMap or the key is missing.
                          fieldRef:
                            type: object
                            description: A field of the pod itself.
                            required:
                              - fieldPath
                            properties:
                              fieldPath:
                                type: string
                                description: Path of the pod's field, such as `metadata.name`.
                                minLength: 1
                                maxLength: 256
                          resourceFieldRef:
                            type: object
                            description: A compute resource of the engine's container.
                            required:
                              - resource
                            properties:
                              resource:
                                type: string
                                description: Such as `limits.memory`.
                                minLength: 1
                                maxLength: 128
                              divisor:
                                description: The unit of the value; default 1.
                                pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]+)?$
                                maxLength: 40
                                x-kubernetes-int-or-string: true
                imagePullSecrets:
                  type: array
                  description: Secrets that the image is pulled with. A change restarts members one by one.
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  items:
                    type: object
                    required:
                      - name
                    properties:
                      name:
                        type: string
                        description: Name of a Secret of type dockerconfigjson in the cluster's namespace.
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                        minLength: 1
                        maxLength: 253
                podSecurityContext:
                  type: object
                  description: Identity of the members' pods. They run as non-root, without privileges and without capabilities, unless podTemplate says otherwise. A change restarts members one by one.
                  properties:
                    runAsUser:
                      type: integer
                      description: User id of the engine; never 0. Default 1000.
                      minimum: 1
                      maximum: 2147483647
                      format: int32
                    runAsGroup:
                      type: integer
                      description: Primary group id of the engine. Default 1000.
                      minimum: 0
                      maximum: 2147483647
                      format: int32
                    fsGroup:
                      type: integer
                      description: Group id that owns the volumes. Default 1000.
                      minimum: 0
                      maximum: 2147483647
                      format: int32
                    fsGroupChangePolicy:
                      type: string
                      description: When the ownership of volumes is set again; default OnRootMismatch.
                      enum:
                        - OnRootMismatch
                        - Always
                    supplementalGroups:
                      type: array
                      description: Further group ids.
                      maxItems: 16
                      x-kubernetes-list-type: set
                      items:
                        type: integer
                        minimum: 0
                        maximum: 2147483647
                        format: int32
                    seccompProfile:
                      type: object
                      description: System call filter; default RuntimeDefault.
                      required:
                        - type
                      x-kubernetes-validations:
                        - rule: (self.type == 'Localhost') == has(self.localhostProfile)
                          message: localhostProfile must be given with type Localhost, and only then
                      properties:
                        type:
                          type: string
                          description: "RuntimeDefault: the runtime's own profile. Localhost: a file on the node."
                          enum:
                            - RuntimeDefault
                            - Localhost
                        localhostProfile:
                          type: string
                          description: Path of the file below the kubelet's seccomp directory, with Localhost.
                          minLength: 1
                          maxLength: 1024
                containerSecurityContext:
                  type: object
                  description: Identity of the engine's container where it differs from podSecurityContext. A change restarts members one by one.
                  properties:
                    runAsUser:
                      type: integer
                      description: "User id of the engine's container; never 0. Default: that of podSecurityContext."
                      minimum: 1
                      maximum: 2147483647
                      format: int32
                    runAsGroup:
                      type: integer
                      description: "Primary group id of the engine's container. Default: that of podSecurityContext."
                      minimum: 0
                      maximum: 2147483647
                      format: int32
                    readOnlyRootFilesystem:
                      type: boolean
                      description: Whether the image's files cannot be written; default true.
                    seccompProfile:
                      type: object
                      description: "System call filter; default: that of podSecurityContext."
                      required:
                        - type
                      x-kubernetes-validations:
                        - rule: (self.type == 'Localhost') == has(self.localhostProfile)
                          message: localhostProfile must be given with type Localhost, and only then
                      properties:
                        type:
                          type: string
                          description: "RuntimeDefault: the runtime's own profile. Localhost: a file on the node."
                          enum:
                            - RuntimeDefault
                            - Localhost
                        localhostProfile:
                          type: string
                          description: Path of the file below the kubelet's seccomp directory, with Localhost.
                          minLength: 1
                          maxLength: 1024
                podTemplate:
                  type: object
                  description: Whatever else a member's pod is to have. It replaces the operator's defaults; other fields of this spec win over it; what belongs to the operator is refused by name. The namespace's Pod Security level judges the result. A change restarts members one by one.
                  properties:
                    metadata:
                      type: object
                      description: Labels and annotations that every member's pod gets beside the operator's own. A change restarts members one by one.
                      properties:
                        labels:
                          type: object
                          description: Labels by key.
                          maxProperties: 64
                          x-kubernetes-validations:
                            - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                              message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", with or without a DNS name and "/" before it
                            - rule: "!self.exists(k, k.startsWith('jet-operator.io/') || k == 'app.kubernetes.io/managed-by')"
                              message: "podTemplate.metadata.labels: keys below jet-operator.io/ and app.kubernetes.io/managed-by belong to the operator"
                              reason: FieldValueForbidden
                          additionalProperties:
                            type: string
                            pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9])?$
                            maxLength: 63
                        annotations:
                          type: object
                          description: Annotations by key.
                          maxProperties: 64
                          x-kubernetes-validations:
                            - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                              message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", with or without a DNS name and "/" before it
                            - rule: "!self.exists(k, k.startsWith('jet-operator.io/') || k == 'app.kubernetes.io/managed-by')"
                              message: "podTemplate.metadata.annotations: keys below jet-operator.io/ and app.kubernetes.io/managed-by belong to the operator"
                              reason: FieldValueForbidden
                          additionalProperties:
                            type: string
                            maxLength: 16384
                    spec:
                      type: object
                      description: Any field of a pod's spec. One that Kubernetes does not know is named in status, and no pod gets the template.
                      maxProperties: 64
                      x-kubernetes-validations:
                        - rule: "!has(self.hostname)"
                          message: "podTemplate.spec.hostname belongs to the operator: a member is found by the name of its pod"
                          reason: FieldValueForbidden
                        - rule: "!has(self.subdomain)"
                          message: "podTemplate.spec.subdomain belongs to the operator: a member is found by the name of its pod"
                          reason: FieldValueForbidden
                        - rule: "!has(self.hostNetwork)"
                          message: "podTemplate.spec.hostNetwork belongs to the operator: no NetworkPolicy could keep clients out; use spec.externalAccess"
                          reason: FieldValueForbidden
                        - rule: "!has(self.restartPolicy)"
                          message: "podTemplate.spec.restartPolicy belongs to the operator: a member runs until the operator ends it"
                          reason: FieldValueForbidden
                        - rule: "!has(self.activeDeadlineSeconds)"
                          message: "podTemplate.spec.activeDeadlineSeconds belongs to the operator: a member runs until the operator ends it"
                          reason: FieldValueForbidden
                        - rule: "!has(self.enableServiceLinks)"
                          message: "podTemplate.spec.enableServiceLinks belongs to the operator: the engine would take such variables for its configuration"
                          reason: FieldValueForbidden
                      properties:
                        containers:
                          type: array
                          description: "Sidecars, and additions to `engine`: volumeMounts, envFrom, lifecycle, ports, thresholds of probes. One without a securityContext runs without capabilities."
                          maxItems: 16
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                          items:
                            type: object
                            maxProperties: 64
                            required:
                              - name
                            x-kubernetes-validations:
                              - rule: "!self.name.startsWith('jet-operator-')"
                                message: names that begin with jet-operator- belong to the operator
                                reason: FieldValueForbidden
                              - rule: self.name == 'engine' || has(self.image)
                                message: a sidecar needs an image; the member's own container is called engine
                              - rule: "!(self.name == 'engine' && has(self.image))"
                                message: "image of the container engine belongs to the operator: use spec.image, or give a sidecar another name"
                                reason: FieldValueForbidden
                              - rule: "!(self.name == 'engine' && has(self.imagePullPolicy))"
                                message: "imagePullPolicy of the container engine belongs to the operator: use spec.image.pullPolicy"
                                reason: FieldValueForbidden
                              - rule: "!(self.name == 'engine' && has(self.command))"
                                message: "command of the container engine belongs to the operator: the operator starts the engine; use spec.jvm.options, or an init container"
                                reason: FieldValueForbidden
                              - rule: "!(self.name == 'engine' && has(self.args))"
                                message: "args of the container engine belongs to the operator: the operator starts the engine; use spec.jvm.options, or an init container"
                                reason: FieldValueForbidden
                              - rule: "!(self.name == 'engine' && has(self.env))"
                                message: "env of the container engine belongs to the operator: use spec.env"
                                reason: FieldValueForbidden
                              - rule: "!(self.name == 'engine' && has(self.resources))"
                                message: "resources of the container engine belongs to the operator: use spec.resources"
                                reason: FieldValueForbidden
                              - rule: "!(self.name == 'engine' && has(self.restartPolicy))"
                                message: "restartPolicy of the container engine belongs to the operator: a member runs until the operator ends it"
                                reason: FieldValueForbidden
                              - rule: "!(self.name == 'engine' && has(self.terminationMessagePath))"
                                message: "terminationMessagePath of the container engine belongs to the operator: status tells from it why the engine ended"
                                reason: FieldValueForbidden
                              - rule: "!(self.name == 'engine' && has(self.terminationMessagePolicy))"
                                message: "terminationMessagePolicy of the container engine belongs to the operator: status tells from it why the engine ended"
                                reason: FieldValueForbidden
                              - rule: "!(self.name == 'engine' && has(self.startupProbe) && (has(self.startupProbe.exec) || has(self.startupProbe.httpGet) || has(self.startupProbe.tcpSocket) || has(self.startupProbe.grpc)))"
                                message: "startupProbe of the container engine: what it asks belongs to the operator; give only times and thresholds"
                                reason: FieldValueForbidden
                              - rule: "!(self.name == 'engine' && has(self.livenessProbe) && (has(self.livenessProbe.exec) || has(self.livenessProbe.httpGet) || has(self.livenessProbe.tcpSocket) || has(self.livenessProbe.grpc)))"
                                message: "livenessProbe of the container engine: what it asks belongs to the operator; give only times and thresholds"
                                reason: FieldValueForbidden
                              - rule: "!(self.name == 'engine' && has(self.readinessProbe) && (has(self.readinessProbe.exec) || has(self.readinessProbe.httpGet) || has(self.readinessProbe.tcpSocket) || has(self.readinessProbe.grpc)))"
                                message: "readinessProbe of the container engine: what it asks belongs to the operator; give only times and thresholds"
                                reason: FieldValueForbidden
                              - rule: "!(self.name == 'engine' && has(self.volumeMounts) && self.volumeMounts.exists(m, m.mountPath.matches('^/(((etc|var|opt|tmp|usr|bin|lib)|opt/hazelcast(-jet)?(/(bin|lib|config|logs))?)/?|((etc|var)/hazelcast|opt/jet-operator)(/.*)?)?$')))"
                                message: "a mount would hide a directory of the engine: choose another mountPath, or use spec.classPath for jars"
                                reason: FieldValueForbidden
                                messageExpression: "'a mount would hide a directory of the engine at %s: choose another mountPath, or use spec.classPath for jars'.format([self.volumeMounts.filter(m, m.mountPath.matches('^/(((etc|var|opt|tmp|usr|bin|lib)|opt/hazelcast(-jet)?(/(bin|lib|config|logs))?)/?|((etc|var)/hazelcast|opt/jet-operator)(/.*)?)?$'))[0].mountPath])"
                            properties:
                              name:
                                type: string
                                description: "`engine` adds to the member's own container; any other name is a sidecar."
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                minLength: 1
                                maxLength: 63
                              image:
                                type: string
                                description: "Not of `engine`: use spec.image, or give a sidecar another name."
                                maxLength: 4096
                              imagePullPolicy:
                                type: string
                                description: "Not of `engine`: use spec.image.pullPolicy."
                                maxLength: 4096
                              command:
                                type: array
                                description: "Not of `engine`: the operator starts the engine; use spec.jvm.options, or an init container."
                                maxItems: 256
                                x-kubernetes-list-type: atomic
                                items:
                                  type: string
                                  maxLength: 65536
                              args:
                                type: array
                                description: "Not of `engine`: the operator starts the engine; use spec.jvm.options, or an init container."
                                maxItems: 256
                                x-kubernetes-list-type: atomic
                                items:
                                  type: string
                                  maxLength: 65536
                              env:
                                type: array
                                description: "Not of `engine`: use spec.env."
                                maxItems: 256
                                x-kubernetes-list-type: atomic
                                items:
                                  type: object
                                  maxProperties: 64
                                  x-kubernetes-preserve-unknown-fields: true
                              resources:
                                type: object
                                description: "Not of `engine`: use spec.resources."
                                maxProperties: 64
                                x-kubernetes-preserve-unknown-fields: true
                              restartPolicy:
                                type: string
                                description: "Not of `engine`: a member runs until the operator ends it."
                                maxLength: 4096
                              terminationMessagePath:
                                type: string
                                description: "Not of `engine`: status tells from it why the engine ended."
                                maxLength: 4096
                              terminationMessagePolicy:
                                type: string
                                description: "Not of `engine`: status tells from it why the engine ended."
                                maxLength: 4096
                              startupProbe:
                                type: object
                                description: As in a pod. Of `engine` only times and thresholds.
                                maxProperties: 64
                                properties:
                                  exec:
                                    type: object
                                    description: As in a pod.
                                    maxProperties: 64
                                    x-kubernetes-preserve-unknown-fields: true
                                  httpGet:
                                    type: object
                                    description: As in a pod.
                                    maxProperties: 64
                                    x-kubernetes-preserve-unknown-fields: true
                                  tcpSocket:
                                    type: object
                                    description: As in a pod.
                                    maxProperties: 64
                                    x-kubernetes-preserve-unknown-fields: true
                                  grpc:
                                    type: object
                                    description: As in a pod.
                                    maxProperties: 64
                                    x-kubernetes-preserve-unknown-fields: true
                                x-kubernetes-preserve-unknown-fields: true
                              livenessProbe:
                                type: object
                                description: As in a pod. Of `engine` only times and thresholds.
                                maxProperties: 64
                                properties:
                                  exec:
                                    type: object
                                    description: As in a pod.
                                    maxProperties: 64
                                    x-kubernetes-preserve-unknown-fields: true
                                  httpGet:
                                    type: object
                                    description: As in a pod.
                                    maxProperties: 64
                                    x-kubernetes-preserve-unknown-fields: true
                                  tcpSocket:
                                    type: object
                                    description: As in a pod.
                                    maxProperties: 64
                                    x-kubernetes-preserve-unknown-fields: true
                                  grpc:
                                    type: object
                                    description: As in a pod.
                                    maxProperties: 64
                                    x-kubernetes-preserve-unknown-fields: true
                                x-kubernetes-preserve-unknown-fields: true
                              readinessProbe:
                                type: object
                                description: As in a pod. Of `engine` only times and thresholds.
                                maxProperties: 64
                                properties:
                                  exec:
                                    type: object
                                    description: As in a pod.
                                    maxProperties: 64
                                    x-kubernetes-preserve-unknown-fields: true
                                  httpGet:
                                    type: object
                                    description: As in a pod.
                                    maxProperties: 64
                                    x-kubernetes-preserve-unknown-fields: true
                                  tcpSocket:
                                    type: object
                                    description: As in a pod.
                                    maxProperties: 64
                                    x-kubernetes-preserve-unknown-fields: true
                                  grpc:
                                    type: object
                                    description: As in a pod.
                                    maxProperties: 64
                                    x-kubernetes-preserve-unknown-fields: true
                                x-kubernetes-preserve-unknown-fields: true
                              ports:
                                type: array
                                description: As in a pod. Admit their clients by a NetworkPolicy of your own.
                                maxItems: 32
                                x-kubernetes-list-type: atomic
                                items:
                                  type: object
                                  maxProperties: 64
                                  required:
                                    - containerPort
                                  x-kubernetes-validations:
                                    - rule: self.containerPort != 5701 && !(has(self.name) && self.name in ['member', 'metrics'])
                                      message: "port 5701 and the names member and metrics are the engine's: choose another"
                                      reason: FieldValueForbidden
                                  properties:
                                    name:
                                      type: string
                                      description: As in a pod.
                                      minLength: 1
                                      maxLength: 15
                                    containerPort:
                                      type: integer
                                      description: As in a pod.
                                      minimum: 1
                                      maximum: 65535
                                      format: int32
                                  x-kubernetes-preserve-unknown-fields: true
                              volumeMounts:
                                type: array
                                description: As in a pod.
                                maxItems: 32
                                x-kubernetes-list-type: atomic
                                items:
                                  type: object
                                  maxProperties: 64
                                  required:
                                    - name
                                    - mountPath
                                  properties:
                                    name:
                                      type: string
                                      description: Name of the volume.
                                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                      minLength: 1
                                      maxLength: 63
                                    mountPath:
                                      type: string
                                      description: An absolute path without `.` and `..`.
                                      pattern: ^(\/\.?[^/.][^/]*)*\/?$
                                      minLength: 1
                                      maxLength: 256
                                  x-kubernetes-preserve-unknown-fields: true
                            x-kubernetes-preserve-unknown-fields: true
                        initContainers:
                          type: array
                          description: They run before the operator's own. With restartPolicy Always one is a sidecar that outlives the engine.
                          maxItems: 16
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                          items:
                            type: object
                            maxProperties: 64
                            required:
                              - name
                              - image
                            x-kubernetes-validations:
                              - rule: "!self.name.startsWith('jet-operator-')"
                                message: names that begin with jet-operator- belong to the operator
                                reason: FieldValueForbidden
                              - rule: "!(self.name == 'engine')"
                                message: "engine is the name of the member's own container: choose another"
                                reason: FieldValueForbidden
                            properties:
                              name:
                                type: string
                                description: As in a pod.
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                minLength: 1
                                maxLength: 63
                              image:
                                type: string
                                description: As in a pod.
                                maxLength: 4096
                            x-kubernetes-preserve-unknown-fields: true
                        volumes:
                          type: array
                          description: Volumes beside the operator's own.
                          maxItems: 64
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                          items:
                            type: object
                            maxProperties: 64
                            required:
                              - name
                            x-kubernetes-validations:
                              - rule: "!self.name.startsWith('jet-operator-')"
                                message: names that begin with jet-operator- belong to the operator
                                reason: FieldValueForbidden
                              - rule: "!(self.name in ['config', 'tmp', 'logs', 'data'])"
                                message: "the volumes config, tmp, logs and data belong to the operator: choose another name"
                                reason: FieldValueForbidden
                            properties:
                              name:
                                type: string
                                description: As in a pod.
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                minLength: 1
                                maxLength: 63
                            x-kubernetes-preserve-unknown-fields: true
                        terminationGracePeriodSeconds:
                          type: integer
                          description: "Absent: 660. A member that leaves has a minute less to hand over its partitions."
                          minimum: 120
                          maximum: 86400
                          format: int32
                        hostname:
                          type: string
                          description: "Not allowed: a member is found by the name of its pod."
                          maxLength: 4096
                        subdomain:
                          type: string
                          description: "Not allowed: a member is found by the name of its pod."
                          maxLength: 4096
                        hostNetwork:
                          type: boolean
                          description: "Not allowed: no NetworkPolicy could keep clients out; use spec.externalAccess."
                        restartPolicy:
                          type: string
                          description: "Not allowed: a member runs until the operator ends it."
                          maxLength: 4096
                        activeDeadlineSeconds:
                          type: integer
                          description: "Not allowed: a member runs until the operator ends it."
                          format: int64
                        enableServiceLinks:
                          type: boolean
                          description: "Not allowed: the engine would take such variables for its configuration."
                      x-kubernetes-preserve-unknown-fields: true
                serviceAccount:
                  type: object
                  description: The ServiceAccount that the operator makes for the members; for one of your own see podTemplate.spec.serviceAccountName. A change restarts members one by one, because an identity is given to a pod when it is made.
                  properties:
                    annotations:
                      type: object
                      description: Annotations by key, such as those of a cloud identity.
                      maxProperties: 64
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                          message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", with or without a DNS name and "/" before it
                      additionalProperties:
                        type: string
                        maxLength: 16384
                classPath:
                  type: array
                  description: "Your own classes, on every member before the engine starts: of each entry, in this order, the directory and the jars in it. A change restarts members one by one."
                  maxItems: 32
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  items:
                    type: object
                    required:
                      - name
                    x-kubernetes-validations:
                      - rule: "[has(self.image), has(self.configMap), has(self.persistentVolumeClaim), has(self.url)].filter(x, x).size() == 1"
                        message: exactly one of image, configMap, persistentVolumeClaim and url must be given
                      - rule: has(self.url) == has(self.sha256)
                        message: sha256 must be given with url, and only then
                    properties:
                      name:
                        type: string
                        description: Name of this entry, by which status tells of it.
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        minLength: 1
                        maxLength: 40
                      image:
                        type: object
                        description: A directory of an image, which is pulled with imagePullSecrets.
                        required:
                          - reference
                          - path
                        properties:
                          reference:
                            type: string
                            description: The image, with tag or digest. It must have `cp`.
                            pattern: ^[a-z0-9][-\w.:/@]*$
                            minLength: 1
                            maxLength: 512
                          path:
                            type: string
                            description: The directory in it, such as /jars.
                            pattern: ^\/[-+\w][-+.\w]*(\/[-+\w][-+.\w]*)*\/?$
                            minLength: 1
                            maxLength: 512
                      configMap:
                        type: object
                        description: "The keys of a ConfigMap, 1 MiB at most. Give new content a new name: an edit restarts no member."
                        required:
                          - name
                        properties:
                          name:
                            type: string
                            description: Name of the ConfigMap.
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                            minLength: 1
                            maxLength: 253
                      persistentVolumeClaim:
                        type: object
                        description: A volume that the nodes of all members can mount at once (ReadOnlyMany or ReadWriteMany).
                        required:
                          - claimName
                        properties:
                          claimName:
                            type: string
                            description: Name of the claim.
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                            minLength: 1
                            maxLength: 253
                          path:
                            type: string
                            description: "A directory on it, such as jars/v2. Absent: its top."
                            pattern: ^[-+\w][-+.\w]*(\/[-+\w][-+.\w]*)*\/?$
                            minLength: 1
                            maxLength: 512
                      url:
                        type: string
                        description: Address of one jar, without a login. Each new pod downloads it, so that none starts while it cannot be had.
                        pattern: ^https?:\/\/[^\s/@]+\/\S+$
                        minLength: 1
                        maxLength: 2048
                      sha256:
                        type: string
                        description: Checksum of the jar at url, as `sha256sum` prints it.
                        pattern: ^[0-9a-fA-F]{64}$
                        minLength: 1
                        maxLength: 64
                service:
                  type: object
                  description: The client Service, which has the name of the cluster and port 5701. A change takes effect at once.
                  default:
                    type: ClusterIP
                  properties:
                    type:
                      type: string
                      description: Type of the client Service. Clients outside Kubernetes also need their addresses in network.clients.
                      default: ClusterIP
                      enum:
                        - ClusterIP
                        - NodePort
                        - LoadBalancer
                    externalTrafficPolicy:
                      type: string
                      description: "With NodePort or LoadBalancer, as in a Service. Local: members see a client's own address, so that network.clients can admit it, and only nodes with a member take connections. Cluster, or absent: they may see a node's address instead."
                      enum:
                        - Cluster
                        - Local
                    annotations:
                      type: object
                      description: Annotations of the client Service, for load balancers.
                      maxProperties: 64
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                          message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", with or without a DNS name and "/" before it
                      additionalProperties:
                        type: string
                        maxLength: 16384
                externalAccess:
                  type: object
                  description: A Service for each member, `<name>-<number>-external`, whose address the member gives to clients outside Kubernetes; clients inside keep using the addresses of pods. Clients outside set the property hazelcast.discovery.public.ip.enabled. network.clients admits them by `ipBlock`. Needs rbac.externalAccess in the operator's Helm values. Adding or removing it restarts members one by one, once every Service has its address.
                  required:
                    - type
                  x-kubernetes-validations:
                    - rule: "self.type == 'NodePort' ? !has(self.loadBalancerClass) : !has(self.nodeAddress)"
                      message: nodeAddress goes with type NodePort, and loadBalancerClass with type LoadBalancer
                  properties:
                    type:
                      type: string
                      description: "Type of each member's Service. A change gives members other addresses, and restarts them one by one. From LoadBalancer to NodePort the old addresses go at once: clients outside are cut off until the members have restarted."
                      enum:
                        - NodePort
                        - LoadBalancer
                    nodeAddress:
                      type: string
                      description: "With NodePort: the address of its node that a member gives to clients. Absent: InternalIP. ExternalIP needs rbac.nodes in the operator's Helm values. A change restarts members one by one."
                      enum:
                        - InternalIP
                        - ExternalIP
                    loadBalancerClass:
                      type: string
                      description: "With LoadBalancer: who provides it, as in a Service."
                      pattern: ^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?\/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$
                      minLength: 1
                      maxLength: 317
                    annotations:
                      type: object
                      description: Annotations of each member's Service, for load balancers.
                      maxProperties: 64
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                          message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", with or without a DNS name and "/" before it
                      additionalProperties:
                        type: string
                        maxLength: 16384
                monitoring:
                  type: object
                  description: Metrics of the engine.
                  default:
                    engineMetricsPort: 8080
                  properties:
                    engineMetricsPort:
                      type: integer
                      description: Port on which each member serves its metrics to Prometheus. A change restarts members one by one.
                      default: 8080
                      minimum: 1024
                      maximum: 65535
                      x-kubernetes-validations:
                        - rule: self != 5701
                          message: port 5701 is the members' own
                      format: int32
                resourceUpload:
                  type: boolean
                  description: Whether a client may upload the classes of its job. A change restarts members one by one.
                  default: true
            status:
              type: object
              description: What the operator observed. At rest nothing in it moves.
              properties:
                observedGeneration:
                  type: integer
                  description: Generation of the spec that this status speaks of; -1 before the operator has seen it.
                  minimum: -1
                  format: int64
                replicas:
                  type: integer
                  description: Number of pods that the StatefulSet is asked for now.
                  minimum: 0
                  maximum: 2147483647
                  format: int32
                selector:
                  type: string
                  description: Label selector of the members' pods, for the scale subresource.
                  maxLength: 1024
                version:
                  type: string
                  description: Version of the engine that the cluster runs or is moving to.
                  maxLength: 128
                readyMembers:
                  type: integer
                  description: Members whose pod is ready.
                  minimum: 0
                  maximum: 2147483647
                  format: int32
                updatedMembers:
                  type: integer
                  description: Members whose pod was made from the applied template.
                  minimum: 0
                  maximum: 2147483647
                  format: int32
                members:
                  type: array
                  description: Each member as it was last seen.
                  maxItems: 99
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - pod
                  items:
                    type: object
                    required:
                      - pod
                      - state
                    properties:
                      pod:
                        type: string
                        description: Name of the pod.
                        maxLength: 1024
                      uuid:
                        type: string
                        description: The engine's id of the member.
                        maxLength: 128
                      address:
                        type: string
                        description: Address of the pod.
                        maxLength: 1024
                      zone:
                        type: string
                        description: "With spec.zoneAware: the zone that the engine knows it in."
                        maxLength: 1024
                      publicAddress:
                        type: string
                        description: "With spec.externalAccess: what it gives to clients outside Kubernetes."
                        maxLength: 1024
                      state:
                        type: string
                        description: Joined, Joining, Leaving or Unknown (does not answer).
                        maxLength: 128
                      master:
                        type: boolean
                        description: Whether it is the oldest member of its view.
                      safe:
                        type: boolean
                        description: Whether it says that all backups are in place and nothing migrates.
                views:
                  type: array
                  description: "Only when members disagree: each view and who holds it."
                  maxItems: 99
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    required:
                      - members
                      - heldBy
                    properties:
                      members:
                        type: array
                        description: Addresses of the members in this view.
                        maxItems: 99
                        x-kubernetes-list-type: atomic
                        items:
                          type: string
                          maxLength: 1024
                      heldBy:
                        type: array
                        description: Who sees it.
                        maxItems: 99
                        x-kubernetes-list-type: atomic
                        items:
                          type: string
                          maxLength: 1024
                clusterId:
                  type: string
                  description: "Identity of the engine's cluster as last seen whole. Another one without a stop: all state was lost."
                  maxLength: 128
                clusterState:
                  type: string
                  description: The engine's cluster state; several when members disagree.
                  maxLength: 1024
                quorum:
                  type: object
                  description: Whether the cluster is larger than half of what it was.
                  required:
                    - base
                    - needed
                    - live
                  properties:
                    base:
                      type: integer
                      description: "Size that the quorum is counted from: the largest since scaling down last ended."
                      minimum: 0
                      maximum: 2147483647
                      format: int32
                    needed:
                      type: integer
                      description: "Members needed: more than half of base."
                      minimum: 0
                      maximum: 2147483647
                      format: int32
                    live:
                      type: integer
                      description: Members in the largest view.
                      minimum: 0
                      maximum: 2147483647
                      format: int32
                quorumSummary:
                  type: string
                  description: "`3 of 3`: live members of base."
                  maxLength: 128
                jobs:
                  type: array
                  description: Active streaming jobs, at most 100.
                  maxItems: 100
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - id
                  items:
                    type: object
                    required:
                      - id
                      - status
                    properties:
                      id:
                        type: string
                        description: The engine's id of the job.
                        maxLength: 128
                      name:
                        type: string
                        description: Name of the job, if it has one.
                        maxLength: 1024
                      status:
                        type: string
                        description: The engine's word, such as RUNNING.
                        maxLength: 128
                      protected:
                        type: boolean
                        description: Whether the job has split-brain protection.
                      quorum:
                        type: integer
                        description: Members that a protected job needs to run.
                        minimum: 0
                        maximum: 2147483647
                        format: int32
                      reason:
                        type: string
                        description: Why it does not run.
                        maxLength: 4096
                      suspendedBy:
                        type: string
                        description: "Of a suspended job: `Request` (a person's or the operator's) or `Engine` (after a failure)."
                        maxLength: 128
                      snapshot:
                        type: object
                        description: "Only of large state: whether its snapshots hold all of it."
                        required:
                          - state
                        properties:
                          state:
                            type: string
                            description: Complete, Incomplete (the engine loses entries of them) or Unchecked.
                            maxLength: 128
                          emitted:
                            type: integer
                            description: "Incomplete: entries that the job gave to the snapshots compared."
                            minimum: 0
                            format: int64
                          stored:
                            type: integer
                            description: "Incomplete: entries that were stored of them."
                            minimum: 0
                            format: int64
                jobsListedAt:
                  type: string
                  description: Since then, or up to a day longer ago, the engine has last listed them. It forgets ended ones after a week.
                  format: date-time
                  maxLength: 64
                jobsSummary:
                  type: string
                  description: "`4/4`: running of active streaming jobs."
                  maxLength: 128
                jobsToSubmit:
                  type: array
                  description: Jobs that wait to be submitted again after a change of the engine's minor version, at most 100. Each goes from the list when a job of its name runs.
                  maxItems: 100
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    required:
                      - name
                    properties:
                      name:
                        type: string
                        description: Name of the job, or its id where it had none.
                        maxLength: 1024
                      snapshot:
                        type: string
                        description: "The exported snapshot with its state, its `initialSnapshotName`. Absent: it has no state, as without a processing guarantee."
                        maxLength: 1024
                      command:
                        type: string
                        description: Submits it from a pod that may reach the cluster. JAR stands for your jar and its arguments.
                        maxLength: 4096
                operation:
                  type: object
                  description: What the operator is doing.
                  required:
                    - kind
                    - step
                    - startedAt
                  properties:
                    kind:
                      type: string
                      description: Such as Form, Grow, Shrink, Roll, Stop, Start.
                      maxLength: 128
                    from:
                      type: integer
                      description: Number of members at its begin.
                      minimum: 0
                      maximum: 2147483647
                      format: int32
                    to:
                      type: integer
                      description: Number of members at its end.
                      minimum: 0
                      maximum: 2147483647
                      format: int32
                    step:
                      type: string
                      description: Where it stands.
                      maxLength: 128
                    startedAt:
                      type: string
                      description: When it began.
                      format: date-time
                      maxLength: 64
                    stepStartedAt:
                      type: string
                      description: When its present step began.
                      format: date-time
                      maxLength: 64
                    waitingFor:
                      type: string
                      description: What the next step waits for.
                      maxLength: 4096
                    progress:
                      type: object
                      description: How far an archive that is saved or restored is; written every ten seconds at most.
                      required:
                        - step
                        - entries
                        - entriesTotal
                        - bytes
                        - bytesPerSecond
                      properties:
                        step:
                          type: string
                          description: "What is done now: copying, reading back, restoring."
                          maxLength: 128
                        entries:
                          type: integer
                          description: Entries so far.
                          minimum: 0
                          format: int64
                        entriesTotal:
                          type: integer
                          description: Entries in all.
                          minimum: 0
                          format: int64
                        bytes:
                          type: integer
                          description: Bytes of their keys and values so far.
                          minimum: 0
                          format: int64
                        bytesPerSecond:
                          type: integer
                          description: How fast this step went so far.
                          minimum: 0
                          format: int64
                        secondsLeft:
                          type: integer
                          description: Until this step is done, by the entries that are left.
                          minimum: 0
                          format: int64
                lastOperation:
                  type: object
                  description: What the operator did last.
                  required:
                    - kind
                    - result
                    - finishedAt
                  properties:
                    kind:
                      type: string
                      description: Kind of the operation.
                      maxLength: 128
                    result:
                      type: string
                      description: How it ended.
                      maxLength: 128
                    finishedAt:
                      type: string
                      description: When it ended.
                      format: date-time
                      maxLength: 64
                    message:
                      type: string
                      description: Why it was aborted; after a stop that succeeded, the jobs that could not be suspended.
                      maxLength: 4096
                blockedBy:
                  type: array
                  description: What stands in the way of the next step.
                  maxItems: 64
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    required:
                      - check
                      - observed
                      - needed
                      - remedy
                      - since
                    properties:
                      check:
                        type: string
                        description: Name of the check that is not met.
                        maxLength: 128
                      observed:
                        type: string
                        description: What was seen.
                        maxLength: 4096
                      needed:
                        type: string
                        description: What is needed.
                        maxLength: 4096
                      remedy:
                        type: string
                        description: What the user can do.
                        maxLength: 4096
                      command:
                        type: string
                        description: "The command that the remedy names, to be run as it stands. Read the remedy first: it says when, and what it costs."
                        maxLength: 4096
                      since:
                        type: string
                        description: Since when.
                        format: date-time
                        maxLength: 64
                notKept:
                  type: array
                  description: "What a stop of all members would lose, at most 100 of it, without what spec.losslessRestart.mayLose accepts. Of a stopped cluster: what it lost."
                  maxItems: 100
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    required:
                      - kind
                      - name
                    properties:
                      kind:
                        type: string
                        description: "`job`, `queue`, `cache` and so on."
                        maxLength: 128
                      name:
                        type: string
                        description: Its name, or the id of a job without one.
                        maxLength: 1024
                      amount:
                        type: integer
                        description: "About how many entries, items or tasks are in it, or the value of a counter. Absent: not known."
                        format: int64
                archive:
                  type: object
                  description: The newest verified archive (mode Archive).
                  required:
                    - generation
                    - digest
                    - verifiedAt
                    - version
                    - entries
                    - bytes
                    - jobs
                  properties:
                    generation:
                      type: integer
                      description: Number of the archive on the volume.
                      minimum: 0
                      maximum: 2147483647
                      format: int32
                    digest:
                      type: string
                      description: Digest of its manifest, SHA-256.
                      maxLength: 1024
                    verifiedAt:
                      type: string
                      description: When everything had been read back and found as it was written.
                      format: date-time
                      maxLength: 64
                    copiedSince:
                      type: string
                      description: "Of a backup: when the copy of the running cluster began. Jobs and maps are as they were then, or some time of the copy later. Absent: a stop saved it."
                      format: date-time
                      maxLength: 64
                    location:
                      type: string
                      description: "Where it is beside the volume: `s3://bucket/prefix/generation-…`."
                      maxLength: 4096
                    version:
                      type: string
                      description: Version of the engine that wrote it; jobs are bound to its minor version.
                      maxLength: 128
                    entries:
                      type: integer
                      description: Entries of all maps.
                      minimum: 0
                      format: int64
                    bytes:
                      type: integer
                      description: Bytes of their keys and values.
                      minimum: 0
                      format: int64
                    jobs:
                      type: integer
                      description: Streaming jobs in it.
                      minimum: 0
                      maximum: 2147483647
                      format: int32
                    storedBytes:
                      type: integer
                      description: Bytes of its files on the volume.
                      minimum: 0
                      format: int64
                    seconds:
                      type: integer
                      description: How long it took to copy it and to read it back.
                      minimum: 0
                      format: int64
                    bytesPerSecond:
                      type: integer
                      description: Bytes of keys and values a second, copied and read back.
                      minimum: 0
                      format: int64
                backupInBucket:
                  type: object
                  description: The newest backup that has reached object storage. It is older than `archive` after a stop, or while uploads fail.
                  required:
                    - copiedSince
                    - location
                  properties:
                    copiedSince:
                      type: string
                      description: The time that its state is of.
                      format: date-time
                      maxLength: 64
                    location:
                      type: string
                      description: "`s3://bucket/prefix/generation-…`."
                      maxLength: 4096
                pendingTemplate:
                  type: object
                  description: A pod template that is not applied yet, or that not every pod has.
                  required:
                    - hash
                    - reason
                  properties:
                    hash:
                      type: string
                      description: Hash of the template.
                      maxLength: 128
                    reason:
                      type: string
                      description: Why it is not applied yet or which pods lack it, and what would apply it.
                      maxLength: 4096
                conditions:
                  type: array
                  description: Ready, Reconciling, Stalled and others, as Kubernetes has them.
                  maxItems: 32
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                  items:
                    type: object
                    required:
                      - type
                      - status
                      - lastTransitionTime
                      - reason
                      - message
                    properties:
                      type:
                        type: string
                        description: What the condition is about, for example Ready.
                        pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*\/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                        maxLength: 316
                      status:
                        type: string
                        description: Whether it holds.
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                      observedGeneration:
                        type: integer
                        description: Generation of the spec that the condition speaks of.
                        minimum: 0
                        format: int64
                      lastTransitionTime:
                        type: string
                        description: When `status` last changed.
                        format: date-time
                        maxLength: 64
                      reason:
                        type: string
                        description: One word for programs.
                        pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                        minLength: 1
                        maxLength: 1024
                      message:
                        type: string
                        description: A sentence for people.
                        maxLength: 32768
              default:
                observedGeneration: -1
          x-kubernetes-validations:
            - rule: self.metadata.name.size() <= 40 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
              message: 'metadata.name must have at most 40 characters, begin with a letter a-z, hold only a-z, 0-9 and "-", and not end with "-": names of pods and hosts are made from it'
            - rule: "!(has(self.spec) && has(self.spec.config) && has(self.spec.config.hazelcast) && has(self.spec.config.hazelcast.cluster__dash__name)) || self.spec.config.hazelcast.cluster__dash__name == (has(self.spec.clusterName) ? self.spec.clusterName : self.metadata.name)"
              message: "config.hazelcast.cluster-name is managed by the operator and is accepted only if it equals spec.clusterName, which defaults to metadata.name: use spec.clusterName"
              reason: FieldValueForbidden
              fieldPath: .spec.config.hazelcast['cluster-name']
            - rule: "!(has(self.spec) && has(self.spec.config) && has(self.spec.config.hazelcast) && has(self.spec.config.hazelcast.persistence)) || self.spec.losslessRestart.mode != 'HotRestart'"
              message: "config.hazelcast.persistence is managed by the operator and is accepted only as {enabled: false} outside HotRestart mode: use spec.losslessRestart"
              reason: FieldValueForbidden
              fieldPath: .spec.config.hazelcast.persistence
            - rule: "!(has(self.spec) && has(self.spec.config) && has(self.spec.config.hazelcast) && has(self.spec.config.hazelcast.hot__dash__restart__dash__persistence)) || self.spec.losslessRestart.mode != 'HotRestart'"
              message: "config.hazelcast.hot-restart-persistence is managed by the operator and is accepted only as {enabled: false} outside HotRestart mode: use spec.losslessRestart"
              reason: FieldValueForbidden
              fieldPath: .spec.config.hazelcast['hot-restart-persistence']
            - rule: "!(has(self.spec) && has(self.spec.config) && has(self.spec.config.hazelcast) && has(self.spec.config.hazelcast.jet) && has(self.spec.config.hazelcast.jet.backup__dash__count)) || self.spec.config.hazelcast.jet.backup__dash__count == self.spec.backupCount"
              message: "config.hazelcast.jet.backup-count is managed by the operator and is accepted only if it equals spec.backupCount: use spec.backupCount"
              reason: FieldValueForbidden
              fieldPath: .spec.config.hazelcast.jet['backup-count']
            - rule: "!(has(self.spec) && has(self.spec.config) && has(self.spec.config.hazelcast) && has(self.spec.config.hazelcast.jet) && has(self.spec.config.hazelcast.jet.lossless__dash__restart__dash__enabled)) || self.spec.config.hazelcast.jet.lossless__dash__restart__dash__enabled == (self.spec.losslessRestart.mode == 'HotRestart')"
              message: "config.hazelcast.jet.lossless-restart-enabled is managed by the operator and is accepted only if it is true in HotRestart mode and false otherwise: use spec.losslessRestart"
              reason: FieldValueForbidden
              fieldPath: .spec.config.hazelcast.jet['lossless-restart-enabled']
            - rule: "!(has(self.spec) && has(self.spec.config) && has(self.spec.config.hazelcast) && has(self.spec.config.hazelcast.jet) && has(self.spec.config.hazelcast.jet.resource__dash__upload__dash__enabled)) || self.spec.config.hazelcast.jet.resource__dash__upload__dash__enabled == self.spec.resourceUpload"
              message: "config.hazelcast.jet.resource-upload-enabled is managed by the operator and is accepted only if it equals spec.resourceUpload: use spec.resourceUpload"
              reason: FieldValueForbidden
              fieldPath: .spec.config.hazelcast.jet['resource-upload-enabled']
            - rule: "!(has(self.spec) && has(self.spec.config) && has(self.spec.config.hazelcastJet) && has(self.spec.config.hazelcastJet.instance) && has(self.spec.config.hazelcastJet.instance.backup__dash__count)) || self.spec.config.hazelcastJet.instance.backup__dash__count == self.spec.backupCount"
              message: "config.hazelcastJet.instance.backup-count is managed by the operator and is accepted only if it equals spec.backupCount: use spec.backupCount"
              reason: FieldValueForbidden
              fieldPath: .spec.config.hazelcastJet.instance['backup-count']
            - rule: "!(has(self.spec) && has(self.spec.config) && has(self.spec.config.hazelcastJet) && has(self.spec.config.hazelcastJet.instance) && has(self.spec.config.hazelcastJet.instance.lossless__dash__restart__dash__enabled)) || self.spec.config.hazelcastJet.instance.lossless__dash__restart__dash__enabled == (self.spec.losslessRestart.mode == 'HotRestart')"
              message: "config.hazelcastJet.instance.lossless-restart-enabled is managed by the operator and is accepted only if it is true in HotRestart mode and false otherwise: use spec.losslessRestart"
              reason: FieldValueForbidden
              fieldPath: .spec.config.hazelcastJet.instance['lossless-restart-enabled']

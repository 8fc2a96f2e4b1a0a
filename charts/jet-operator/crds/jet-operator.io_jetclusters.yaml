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
          description: The desired number of members.
        - name: Ready
          type: integer
          jsonPath: .status.readyMembers
          description: The number of ready members.
        - name: State
          type: string
          jsonPath: .status.clusterState
          description: The engine's cluster state.
        - name: Quorum
          type: string
          jsonPath: .status.quorumSummary
          description: The number of live members, out of the cluster size on which the quorum is based.
        - name: Jobs
          type: string
          jsonPath: .status.jobsSummary
          description: The number of running jobs, out of all active jobs.
        - name: Status
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].reason
          description: The reason of the Ready condition.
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
          description: A Hazelcast Jet cluster. The operator keeps the number of members odd and preserves the state of streaming jobs.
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
              description: Desired state of the cluster. The operator never modifies it.
              x-kubernetes-validations:
                - rule: self.replicas == 0 || self.replicas % 2 == 1 || self.evenReplicas == 'RoundUp'
                  message: "replicas must be odd (1 to 99), or 0 to stop the cluster: an even cluster can split into two halves on which no protected job can run; use an odd number, or set evenReplicas to RoundUp"
                  fieldPath: .replicas
                - rule: "!has(self.zoneAware) || !self.zoneAware || !(has(self.config) && has(self.config.hazelcast) && has(self.config.hazelcast.partition__dash__group))"
                  message: "zoneAware groups members by zone: remove config.hazelcast.partition-group, or zoneAware"
                  reason: FieldValueForbidden
                  fieldPath: .zoneAware
                - rule: self.losslessRestart.mode != 'HotRestart' || has(self.licenseKeySecretRef)
                  message: "losslessRestart.mode HotRestart needs licenseKeySecretRef, because persistence is an Enterprise feature: add a license, or use mode Archive"
                  reason: FieldValueRequired
                  fieldPath: .licenseKeySecretRef
                - rule: "!has(self.backup) || self.losslessRestart.mode == 'Archive'"
                  message: "backup needs losslessRestart.mode Archive, because backups are stored on the archive volume: set the mode, or remove backup"
                  reason: FieldValueForbidden
                  fieldPath: .backup
                - rule: "!has(self.restoreFrom) || has(oldSelf.restoreFrom)"
                  message: "restoreFrom cannot be added to an existing cluster: create a new cluster, or use kubectl jet backup restore"
                  fieldPath: .restoreFrom
                - rule: oldSelf.hasValue() || !has(self.restoreFrom) || self.losslessRestart.mode == 'Archive'
                  optionalOldSelf: true
                  message: "restoreFrom needs losslessRestart.mode Archive, because it downloads to the archive volume: set the mode, or remove restoreFrom"
                  reason: FieldValueForbidden
                  fieldPath: .restoreFrom
                - rule: "!has(self.image) || !(has(self.image.tag) || has(self.image.digest)) || has(self.version)"
                  message: "image.tag and image.digest need version: the operator must know which engine is in the image"
                  reason: FieldValueRequired
                  fieldPath: .version
                - rule: (has(self.version) && self.version.startsWith('4.')) == (has(oldSelf.version) && oldSelf.version.startsWith('4.')) || (has(self.version) && has(oldSelf.version) && self.losslessRestart.mode != 'HotRestart')
                  message: "version cannot move between stand-alone Jet 4.x and Hazelcast Platform 5.x in mode HotRestart, nor from or to an absent version: name the version, or create a new cluster"
                  fieldPath: .version
                - rule: "!has(self.tls) || self.tls.mode == 'Disabled' || !has(self.licenseKeySecretRef)"
                  message: "tls works only with the open-source engine: remove licenseKeySecretRef, or set tls.mode to Disabled and use a service mesh"
                  reason: FieldValueForbidden
                  fieldPath: .tls
                - rule: "!has(self.tls) || self.tls.mode == 'Disabled' || !has(self.config) || !has(self.config.hazelcast) || !has(self.config.hazelcast.tpc)"
                  message: "tls cannot protect the ports of config.hazelcast.tpc: remove one of them"
                  reason: FieldValueForbidden
                  fieldPath: .tls
                - rule: has(self.tls) || !has(oldSelf.tls) || oldSelf.tls.mode == 'Disabled'
                  message: "tls cannot be removed while it is in use: to turn it off, set tls.mode to Disabled"
                  fieldPath: .tls
                - rule: "!has(self.autoscaling) || self.replicas <= self.autoscaling.maxReplicas"
                  message: "autoscaling.maxReplicas must be at least replicas: raise it, or lower replicas"
                  fieldPath: .autoscaling.maxReplicas
                - rule: "!has(self.autoscaling) || self.autoscaling.mode != 'Automatic' || self.replicas != 1"
                  message: autoscaling.mode Automatic needs replicas of at least 3, or 0 to stop the cluster
                  fieldPath: .replicas
                - rule: "!has(self.autoscaling) || self.autoscaling.mode != 'Automatic' || self.jobs.quorumRefresh == 'Automatic'"
                  message: autoscaling.mode Automatic needs jobs.quorumRefresh Automatic, because protected jobs otherwise prevent a scale-down
                  fieldPath: .jobs.quorumRefresh
                - rule: "!has(self.autoscaling) || self.autoscaling.mode != 'Automatic' || !has(self.version) || !(self.version.startsWith('4.') || self.version.startsWith('5.2.'))"
                  message: autoscaling.mode Automatic needs version 5.3.0 or newer, which can lower a job's quorum
                  fieldPath: .version
                - rule: "!has(self.autoscaling) || self.autoscaling.mode != 'Automatic' || has(self.resources) && has(self.resources.limits) && 'cpu' in self.resources.limits && 'memory' in self.resources.limits"
                  message: autoscaling.mode Automatic needs resources.limits.cpu and resources.limits.memory, so that all members have the same capacity
                  fieldPath: .resources.limits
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
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? size(['clusterName','cluster_name','licenseKey','license_key','instanceName','instance_name','liteMember','lite_member','memberAttributes','member_attributes','advancedNetwork','advanced_network','partitionGroup','partition_group','cpSubsystem','cp_subsystem','splitBrainProtection','split_brain_protection','hotRestartPersistence','hot_restart_persistence','configReplacers','config_replacers','nativeMemory','native_memory','localDevice','local_device','managementCenter','management_center','instanceTracking','instance_tracking','integrityChecker','integrity_checker','dynamicConfiguration','dynamic_configuration','userCodeDeployment','user_code_deployment','userCodeNamespaces','user_code_namespaces','wanReplication','wan_replication','dataConnection','data_connection','externalDataStore','external_data_store','reliableTopic','reliable_topic','vectorCollection','vector_collection','executorService','executor_service','durableExecutorService','durable_executor_service','scheduledExecutorService','scheduled_executor_service','cardinalityEstimator','cardinality_estimator','flakeIdGenerator','flake_id_generator','pnCounter','pn_counter','crdtReplication','crdt_replication'].filter(k, o[?k].hasValue())) : size(o) - size(['cluster-name','cluster__dash__name','license-key','license__dash__key','instance-name','instance__dash__name','lite-member','lite__dash__member','member-attributes','member__dash__attributes','network','advanced-network','advanced__dash__network','partition-group','partition__dash__group','cp-subsystem','cp__dash__subsystem','split-brain-protection','split__dash__brain__dash__protection','persistence','hot-restart-persistence','hot__dash__restart__dash__persistence','properties','import','__import__','hazelcast','config-replacers','config__dash__replacers','jet','serialization','tpc','native-memory','native__dash__memory','local-device','local__dash__device','security','management-center','management__dash__center','rest','metrics','auditlog','instance-tracking','instance__dash__tracking','integrity-checker','integrity__dash__checker','dynamic-configuration','dynamic__dash__configuration','user-code-deployment','user__dash__code__dash__deployment','user-code-namespaces','user__dash__code__dash__namespaces','listeners','wan-replication','wan__dash__replication','data-connection','data__dash__connection','external-data-store','external__dash__data__dash__store','sql','map','cache','multimap','replicatedmap','queue','list','set','topic','reliable-topic','reliable__dash__topic','ringbuffer','vector-collection','vector__dash__collection','executor-service','executor__dash__service','durable-executor-service','durable__dash__executor__dash__service','scheduled-executor-service','scheduled__dash__executor__dash__service','cardinality-estimator','cardinality__dash__estimator','flake-id-generator','flake__dash__id__dash__generator','pn-counter','pn__dash__counter','crdt-replication','crdt__dash__replication'].filter(k, o[?k].hasValue()))))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast has an unknown key
                  messageExpression: "[dyn(optional.of(self).config.hazelcast.value())].map(s, has(s.clusterName) || has(s.cluster_name) ? 'config.hazelcast: use spec.clusterName' : has(s.licenseKey) || has(s.license_key) ? 'config.hazelcast: put the key in a Secret and use spec.licenseKeySecretRef' : has(s.instanceName) || has(s.instance_name) ? 'config.hazelcast: write instance-name' : has(s.liteMember) || has(s.lite_member) ? 'config.hazelcast: remove it, because every member holds data' : has(s.memberAttributes) || has(s.member_attributes) ? 'config.hazelcast: write member-attributes' : has(s.advancedNetwork) || has(s.advanced_network) ? 'config.hazelcast: use the network section instead' : has(s.partitionGroup) || has(s.partition_group) ? 'config.hazelcast: write partition-group' : has(s.cpSubsystem) || has(s.cp_subsystem) ? 'config.hazelcast: write cp-subsystem' : has(s.splitBrainProtection) || has(s.split_brain_protection) ? 'config.hazelcast: write split-brain-protection' : has(s.hotRestartPersistence) || has(s.hot_restart_persistence) ? 'config.hazelcast: use spec.losslessRestart' : has(s.configReplacers) || has(s.config_replacers) ? 'config.hazelcast: write config-replacers' : has(s.nativeMemory) || has(s.native_memory) ? 'config.hazelcast: write native-memory' : has(s.localDevice) || has(s.local_device) ? 'config.hazelcast: write local-device' : has(s.managementCenter) || has(s.management_center) ? 'config.hazelcast: write management-center' : has(s.instanceTracking) || has(s.instance_tracking) ? 'config.hazelcast: write instance-tracking' : has(s.integrityChecker) || has(s.integrity_checker) ? 'config.hazelcast: write integrity-checker' : has(s.dynamicConfiguration) || has(s.dynamic_configuration) ? 'config.hazelcast: write dynamic-configuration' : has(s.userCodeDeployment) || has(s.user_code_deployment) ? 'config.hazelcast: write user-code-deployment' : has(s.userCodeNamespaces) || has(s.user_code_namespaces) ? 'config.hazelcast: write user-code-namespaces' : has(s.wanReplication) || has(s.wan_replication) ? 'config.hazelcast: write wan-replication' : has(s.dataConnection) || has(s.data_connection) ? 'config.hazelcast: write data-connection' : has(s.externalDataStore) || has(s.external_data_store) ? 'config.hazelcast: write external-data-store' : has(s.reliableTopic) || has(s.reliable_topic) ? 'config.hazelcast: write reliable-topic' : has(s.vectorCollection) || has(s.vector_collection) ? 'config.hazelcast: write vector-collection' : has(s.executorService) || has(s.executor_service) ? 'config.hazelcast: write executor-service' : has(s.durableExecutorService) || has(s.durable_executor_service) ? 'config.hazelcast: write durable-executor-service' : has(s.scheduledExecutorService) || has(s.scheduled_executor_service) ? 'config.hazelcast: write scheduled-executor-service' : has(s.cardinalityEstimator) || has(s.cardinality_estimator) ? 'config.hazelcast: write cardinality-estimator' : has(s.flakeIdGenerator) || has(s.flake_id_generator) ? 'config.hazelcast: write flake-id-generator' : has(s.pnCounter) || has(s.pn_counter) ? 'config.hazelcast: write pn-counter' : has(s.crdtReplication) || has(s.crdt_replication) ? 'config.hazelcast: write crdt-replication' : [['cluster-name','license-key','instance-name','lite-member','member-attributes','network','advanced-network','partition-group','cp-subsystem','split-brain-protection','persistence','hot-restart-persistence','properties','import','hazelcast','config-replacers','jet','serialization','tpc','native-memory','local-device','security','management-center','rest','metrics','auditlog','instance-tracking','integrity-checker','dynamic-configuration','user-code-deployment','user-code-namespaces','listeners','wan-replication','data-connection','external-data-store','sql','map','cache','multimap','replicatedmap','queue','list','set','topic','reliable-topic','ringbuffer','vector-collection','executor-service','durable-executor-service','scheduled-executor-service','cardinality-estimator','flake-id-generator','pn-counter','crdt-replication']].map(n, [dyn(optional.of(self).config.hazelcast.value())].map(o, 'config.hazelcast has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0])[0]"
                  fieldPath: .config.hazelcast
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.network) ? o.network : null)).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? size(['restApi','rest_api','publicAddress','public_address','symmetricEncryption','symmetric_encryption','socketInterceptor','socket_interceptor','memberAddressProvider','member_address_provider','reuseAddress','reuse_address','outboundPorts','outbound_ports','failureDetector','failure_detector','memcacheProtocol','memcache_protocol','tpcSocket','tpc_socket'].filter(k, o[?k].hasValue())) : size(o) - size(['port','join','rest-api','rest__dash__api','public-address','public__dash__address','ssl','symmetric-encryption','symmetric__dash__encryption','socket-interceptor','socket__dash__interceptor','member-address-provider','member__dash__address__dash__provider','interfaces','reuse-address','reuse__dash__address','outbound-ports','outbound__dash__ports','failure-detector','failure__dash__detector','memcache-protocol','memcache__dash__protocol','tpc-socket','tpc__dash__socket'].filter(k, o[?k].hasValue()))))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.network has an unknown key
                  messageExpression: "[['port','join','rest-api','public-address','ssl','symmetric-encryption','socket-interceptor','member-address-provider','interfaces','reuse-address','outbound-ports','failure-detector','memcache-protocol','tpc-socket']].map(n, [dyn(optional.of(self).config.hazelcast.value())['network']].map(o, 'config.hazelcast.network has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  fieldPath: .config.hazelcast.network
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.partition__dash__group) ? o.partition__dash__group : o[?'partition-group'].orValue(null))).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? size(['groupType','group_type','memberGroup','member_group'].filter(k, o[?k].hasValue())) : size(o) - size(['enabled','group-type','group__dash__type','member-group','member__dash__group'].filter(k, o[?k].hasValue()))))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.partition-group has an unknown key
                  messageExpression: "[['enabled','group-type','member-group']].map(n, [dyn(optional.of(self).config.hazelcast.value())['partition-group']].map(o, 'config.hazelcast.partition-group has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  fieldPath: .config.hazelcast['partition-group']
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.cp__dash__subsystem) ? o.cp__dash__subsystem : o[?'cp-subsystem'].orValue(null))).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? size(['cpMemberCount','cp_member_count','groupSize','group_size','sessionTimeToLiveSeconds','session_time_to_live_seconds','sessionHeartbeatIntervalSeconds','session_heartbeat_interval_seconds','missingCpMemberAutoRemovalSeconds','missing_cp_member_auto_removal_seconds','failOnIndeterminateOperationState','fail_on_indeterminate_operation_state','persistenceEnabled','persistence_enabled','baseDir','base_dir','dataLoadTimeoutSeconds','data_load_timeout_seconds','cpMemberPriority','cp_member_priority','autoStepDownWhenLeader','auto_step_down_when_leader','mapLimit','map_limit','raftAlgorithm','raft_algorithm'].filter(k, o[?k].hasValue())) : size(o) - size(['cp-member-count','cp__dash__member__dash__count','group-size','group__dash__size','session-time-to-live-seconds','session__dash__time__dash__to__dash__live__dash__seconds','session-heartbeat-interval-seconds','session__dash__heartbeat__dash__interval__dash__seconds','missing-cp-member-auto-removal-seconds','missing__dash__cp__dash__member__dash__auto__dash__removal__dash__seconds','fail-on-indeterminate-operation-state','fail__dash__on__dash__indeterminate__dash__operation__dash__state','persistence-enabled','persistence__dash__enabled','base-dir','base__dash__dir','data-load-timeout-seconds','data__dash__load__dash__timeout__dash__seconds','cp-member-priority','cp__dash__member__dash__priority','auto-step-down-when-leader','auto__dash__step__dash__down__dash__when__dash__leader','map-limit','map__dash__limit','raft-algorithm','raft__dash__algorithm','semaphores','locks','maps'].filter(k, o[?k].hasValue()))))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.cp-subsystem has an unknown key
                  messageExpression: "[['cp-member-count','group-size','session-time-to-live-seconds','session-heartbeat-interval-seconds','missing-cp-member-auto-removal-seconds','fail-on-indeterminate-operation-state','persistence-enabled','base-dir','data-load-timeout-seconds','cp-member-priority','auto-step-down-when-leader','map-limit','raft-algorithm','semaphores','locks','maps']].map(n, [dyn(optional.of(self).config.hazelcast.value())['cp-subsystem']].map(o, 'config.hazelcast.cp-subsystem has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  fieldPath: .config.hazelcast['cp-subsystem']
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.jet) ? o.jet : null)).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? size(['backupCount','backup_count','losslessRestartEnabled','lossless_restart_enabled','resourceUploadEnabled','resource_upload_enabled','cooperativeThreadCount','cooperative_thread_count','flowControlPeriod','flow_control_period','scaleUpDelayMillis','scale_up_delay_millis','maxProcessorAccumulatedRecords','max_processor_accumulated_records','edgeDefaults','edge_defaults'].filter(k, o[?k].hasValue())) : size(o) - size(['enabled','backup-count','backup__dash__count','lossless-restart-enabled','lossless__dash__restart__dash__enabled','resource-upload-enabled','resource__dash__upload__dash__enabled','instance','cooperative-thread-count','cooperative__dash__thread__dash__count','flow-control-period','flow__dash__control__dash__period','scale-up-delay-millis','scale__dash__up__dash__delay__dash__millis','max-processor-accumulated-records','max__dash__processor__dash__accumulated__dash__records','edge-defaults','edge__dash__defaults'].filter(k, o[?k].hasValue()))))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.jet has an unknown key
                  messageExpression: "[['enabled','backup-count','lossless-restart-enabled','resource-upload-enabled','instance','cooperative-thread-count','flow-control-period','scale-up-delay-millis','max-processor-accumulated-records','edge-defaults']].map(n, [dyn(optional.of(self).config.hazelcast.value())['jet']].map(o, 'config.hazelcast.jet has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  fieldPath: .config.hazelcast.jet
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.serialization) ? o.serialization : null)).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? size(['byteOrder','byte_order','useNativeByteOrder','use_native_byte_order','enableCompression','enable_compression','globalSerializer','global_serializer','allowOverrideDefaultSerializers','allow_override_default_serializers','compactSerialization','compact_serialization','dataSerializableFactories','data_serializable_factories','portableFactories','portable_factories','portableVersion','portable_version','enableSharedObject','enable_shared_object','allowUnsafe','allow_unsafe','checkClassDefErrors','check_class_def_errors','javaSerializationFilter','java_serialization_filter'].filter(k, o[?k].hasValue())) : size(o) - size(['byte-order','byte__dash__order','use-native-byte-order','use__dash__native__dash__byte__dash__order','enable-compression','enable__dash__compression','global-serializer','global__dash__serializer','allow-override-default-serializers','allow__dash__override__dash__default__dash__serializers','serializers','compact-serialization','compact__dash__serialization','data-serializable-factories','data__dash__serializable__dash__factories','portable-factories','portable__dash__factories','portable-version','portable__dash__version','enable-shared-object','enable__dash__shared__dash__object','allow-unsafe','allow__dash__unsafe','check-class-def-errors','check__dash__class__dash__def__dash__errors','java-serialization-filter','java__dash__serialization__dash__filter'].filter(k, o[?k].hasValue()))))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.serialization has an unknown key
                  messageExpression: "[['byte-order','use-native-byte-order','enable-compression','global-serializer','allow-override-default-serializers','serializers','compact-serialization','data-serializable-factories','portable-factories','portable-version','enable-shared-object','allow-unsafe','check-class-def-errors','java-serialization-filter']].map(n, [dyn(optional.of(self).config.hazelcast.value())['serialization']].map(o, 'config.hazelcast.serialization has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  fieldPath: .config.hazelcast.serialization
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.security) ? o.security : null)).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? size(['memberAuthentication','member_authentication','clientAuthentication','client_authentication','clientPermissionPolicy','client_permission_policy','clientPermissions','client_permissions','clientBlockUnmappedActions','client_block_unmapped_actions','securityInterceptors','security_interceptors'].filter(k, o[?k].hasValue())) : size(o) - size(['enabled','realms','member-authentication','member__dash__authentication','client-authentication','client__dash__authentication','client-permission-policy','client__dash__permission__dash__policy','client-permissions','client__dash__permissions','client-block-unmapped-actions','client__dash__block__dash__unmapped__dash__actions','security-interceptors','security__dash__interceptors'].filter(k, o[?k].hasValue()))))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.security has an unknown key
                  messageExpression: "[['enabled','realms','member-authentication','client-authentication','client-permission-policy','client-permissions','client-block-unmapped-actions','security-interceptors']].map(n, [dyn(optional.of(self).config.hazelcast.value())['security']].map(o, 'config.hazelcast.security has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  fieldPath: .config.hazelcast.security
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.management__dash__center) ? o.management__dash__center : o[?'management-center'].orValue(null))).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? size(['scriptingEnabled','scripting_enabled','consoleEnabled','console_enabled','dataAccessEnabled','data_access_enabled','trustedInterfaces','trusted_interfaces'].filter(k, o[?k].hasValue())) : size(o) - size(['scripting-enabled','scripting__dash__enabled','console-enabled','console__dash__enabled','data-access-enabled','data__dash__access__dash__enabled','trusted-interfaces','trusted__dash__interfaces'].filter(k, o[?k].hasValue()))))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.management-center has an unknown key
                  messageExpression: "[['scripting-enabled','console-enabled','data-access-enabled','trusted-interfaces']].map(n, [dyn(optional.of(self).config.hazelcast.value())['management-center']].map(o, 'config.hazelcast.management-center has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  fieldPath: .config.hazelcast['management-center']
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.rest) ? o.rest : null)).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? size(['securityRealm','security_realm','tokenValiditySeconds','token_validity_seconds','lockoutDurationSeconds','lockout_duration_seconds','maxLoginAttempts','max_login_attempts'].filter(k, o[?k].hasValue())) : size(o) - size(['enabled','port','security-realm','security__dash__realm','token-validity-seconds','token__dash__validity__dash__seconds','lockout-duration-seconds','lockout__dash__duration__dash__seconds','max-login-attempts','max__dash__login__dash__attempts','ssl'].filter(k, o[?k].hasValue()))))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.rest has an unknown key
                  messageExpression: "[['enabled','port','security-realm','token-validity-seconds','lockout-duration-seconds','max-login-attempts','ssl']].map(n, [dyn(optional.of(self).config.hazelcast.value())['rest']].map(o, 'config.hazelcast.rest has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  fieldPath: .config.hazelcast.rest
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.metrics) ? o.metrics : null)).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? size(['managementCenter','management_center','collectionFrequencySeconds','collection_frequency_seconds'].filter(k, o[?k].hasValue())) : size(o) - size(['enabled','management-center','management__dash__center','jmx','collection-frequency-seconds','collection__dash__frequency__dash__seconds'].filter(k, o[?k].hasValue()))))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.metrics has an unknown key
                  messageExpression: "[['enabled','management-center','jmx','collection-frequency-seconds']].map(n, [dyn(optional.of(self).config.hazelcast.value())['metrics']].map(o, 'config.hazelcast.metrics has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  fieldPath: .config.hazelcast.metrics
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.auditlog) ? o.auditlog : null)).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? size(['factoryClassName','factory_class_name'].filter(k, o[?k].hasValue())) : size(o) - size(['enabled','factory-class-name','factory__dash__class__dash__name','properties'].filter(k, o[?k].hasValue()))))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.auditlog has an unknown key
                  messageExpression: "[['enabled','factory-class-name','properties']].map(n, [dyn(optional.of(self).config.hazelcast.value())['auditlog']].map(o, 'config.hazelcast.auditlog has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  fieldPath: .config.hazelcast.auditlog
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.instance__dash__tracking) ? o.instance__dash__tracking : o[?'instance-tracking'].orValue(null))).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? size(['fileName','file_name','formatPattern','format_pattern'].filter(k, o[?k].hasValue())) : size(o) - size(['enabled','file-name','file__dash__name','format-pattern','format__dash__pattern'].filter(k, o[?k].hasValue()))))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.instance-tracking has an unknown key
                  messageExpression: "[['enabled','file-name','format-pattern']].map(n, [dyn(optional.of(self).config.hazelcast.value())['instance-tracking']].map(o, 'config.hazelcast.instance-tracking has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  fieldPath: .config.hazelcast['instance-tracking']
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.integrity__dash__checker) ? o.integrity__dash__checker : o[?'integrity-checker'].orValue(null))).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? 0 : size(o) - size(['enabled'].filter(k, o[?k].hasValue()))))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.integrity-checker has an unknown key
                  messageExpression: "[['enabled']].map(n, [dyn(optional.of(self).config.hazelcast.value())['integrity-checker']].map(o, 'config.hazelcast.integrity-checker has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  fieldPath: .config.hazelcast['integrity-checker']
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.dynamic__dash__configuration) ? o.dynamic__dash__configuration : o[?'dynamic-configuration'].orValue(null))).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? size(['persistenceEnabled','persistence_enabled','backupDir','backup_dir','backupCount','backup_count'].filter(k, o[?k].hasValue())) : size(o) - size(['persistence-enabled','persistence__dash__enabled','backup-dir','backup__dash__dir','backup-count','backup__dash__count'].filter(k, o[?k].hasValue()))))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.dynamic-configuration has an unknown key
                  messageExpression: "[['persistence-enabled','backup-dir','backup-count']].map(n, [dyn(optional.of(self).config.hazelcast.value())['dynamic-configuration']].map(o, 'config.hazelcast.dynamic-configuration has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  fieldPath: .config.hazelcast['dynamic-configuration']
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.user__dash__code__dash__deployment) ? o.user__dash__code__dash__deployment : o[?'user-code-deployment'].orValue(null))).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? size(['classCacheMode','class_cache_mode','providerMode','provider_mode','blacklistPrefixes','blacklist_prefixes','whitelistPrefixes','whitelist_prefixes','providerFilter','provider_filter'].filter(k, o[?k].hasValue())) : size(o) - size(['enabled','class-cache-mode','class__dash__cache__dash__mode','provider-mode','provider__dash__mode','blacklist-prefixes','blacklist__dash__prefixes','whitelist-prefixes','whitelist__dash__prefixes','provider-filter','provider__dash__filter'].filter(k, o[?k].hasValue()))))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.user-code-deployment has an unknown key
                  messageExpression: "[['enabled','class-cache-mode','provider-mode','blacklist-prefixes','whitelist-prefixes','provider-filter']].map(n, [dyn(optional.of(self).config.hazelcast.value())['user-code-deployment']].map(o, 'config.hazelcast.user-code-deployment has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  fieldPath: .config.hazelcast['user-code-deployment']
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.sql) ? o.sql : null)).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? size(['executorPoolSize','executor_pool_size','statementTimeoutMillis','statement_timeout_millis','catalogPersistenceEnabled','catalog_persistence_enabled','javaReflectionFilter','java_reflection_filter'].filter(k, o[?k].hasValue())) : size(o) - size(['executor-pool-size','executor__dash__pool__dash__size','statement-timeout-millis','statement__dash__timeout__dash__millis','catalog-persistence-enabled','catalog__dash__persistence__dash__enabled','java-reflection-filter','java__dash__reflection__dash__filter'].filter(k, o[?k].hasValue()))))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.sql has an unknown key
                  messageExpression: "[['executor-pool-size','statement-timeout-millis','catalog-persistence-enabled','java-reflection-filter']].map(n, [dyn(optional.of(self).config.hazelcast.value())['sql']].map(o, 'config.hazelcast.sql has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  fieldPath: .config.hazelcast.sql
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcast) ? [dyn(spec.value().config.hazelcast)].map(o, (has(o.crdt__dash__replication) ? o.crdt__dash__replication : o[?'crdt-replication'].orValue(null))).map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? size(['maxConcurrentReplicationTargets','max_concurrent_replication_targets','replicationPeriodMillis','replication_period_millis'].filter(k, o[?k].hasValue())) : size(o) - size(['max-concurrent-replication-targets','max__dash__concurrent__dash__replication__dash__targets','replication-period-millis','replication__dash__period__dash__millis'].filter(k, o[?k].hasValue()))))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcast.crdt-replication has an unknown key
                  messageExpression: "[['max-concurrent-replication-targets','replication-period-millis']].map(n, [dyn(optional.of(self).config.hazelcast.value())['crdt-replication']].map(o, 'config.hazelcast.crdt-replication has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  fieldPath: .config.hazelcast['crdt-replication']
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcastJet) ? [dyn(spec.value().config.hazelcastJet)].map(o, o == null ? 0 : (has(self.version) && self.version.startsWith('4.') ? size(['edgeDefaults','edge_defaults','configReplacers','config_replacers','hazelcastJet','hazelcast_jet'].filter(k, o[?k].hasValue())) : size(o) - size(['instance','edge-defaults','edge__dash__defaults','config-replacers','config__dash__replacers','properties','import','__import__','hazelcast-jet','hazelcast__dash__jet'].filter(k, o[?k].hasValue()))))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcastJet has an unknown key
                  messageExpression: "[dyn(optional.of(self).config.hazelcastJet.value())].map(s, has(s.edgeDefaults) || has(s.edge_defaults) ? 'config.hazelcastJet: write edge-defaults' : has(s.configReplacers) || has(s.config_replacers) ? 'config.hazelcastJet: write config-replacers' : has(s.hazelcastJet) || has(s.hazelcast_jet) ? 'config.hazelcastJet: remove this root key and move its content up one level' : [['instance','edge-defaults','config-replacers','properties','import','hazelcast-jet']].map(n, [dyn(optional.of(self).config.hazelcastJet.value())].map(o, 'config.hazelcastJet has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0])[0]"
                  fieldPath: .config.hazelcastJet
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcastJet) ? [dyn(spec.value().config.hazelcastJet)].map(o, (has(o.instance) ? o.instance : null)).map(o, o == null ? 0 : size(o) - size(['backup-count','backup__dash__count','lossless-restart-enabled','lossless__dash__restart__dash__enabled','cooperative-thread-count','cooperative__dash__thread__dash__count','flow-control-period','flow__dash__control__dash__period','scale-up-delay-millis','scale__dash__up__dash__delay__dash__millis'].filter(k, o[?k].hasValue())))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcastJet.instance has an unknown key
                  messageExpression: "[['backup-count','lossless-restart-enabled','cooperative-thread-count','flow-control-period','scale-up-delay-millis']].map(n, [dyn(optional.of(self).config.hazelcastJet.value())['instance']].map(o, 'config.hazelcastJet.instance has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
                  fieldPath: .config.hazelcastJet.instance
                  optionalOldSelf: true
                - rule: "has(self.version) && !self.version.matches('^(4|5[.][0-7])[.]') || has(self.jvm.options) && self.jvm.options.exists(option, option.startsWith('-Dhazelcast.config.schema.validation.enabled=')) || [(oldSelf.hasValue() ? [optional.of(self), oldSelf] : [optional.of(self)]).map(spec, (has(spec.value().config) && has(spec.value().config.hazelcastJet) ? [dyn(spec.value().config.hazelcastJet)].map(o, (has(o.edge__dash__defaults) ? o.edge__dash__defaults : o[?'edge-defaults'].orValue(null))).map(o, o == null ? 0 : size(o) - size(['queue-size','queue__dash__size','packet-size-limit','packet__dash__size__dash__limit','receive-window-multiplier','receive__dash__window__dash__multiplier'].filter(k, o[?k].hasValue())))[0] : 0))].exists(n, n[0] <= (size(n) > 1 ? n[1] : 0))"
                  message: config.hazelcastJet.edge-defaults has an unknown key
                  messageExpression: "[['queue-size','packet-size-limit','receive-window-multiplier']].map(n, [dyn(optional.of(self).config.hazelcastJet.value())['edge-defaults']].map(o, 'config.hazelcastJet.edge-defaults has unknown keys %s; the known keys are %s'.format([o.filter(k, !(k in n)), n]))[0])[0]"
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
                  description: "Number of members: an odd number from 1 to 99, or 0 to stop the cluster. New members join all at once. Members leave only when all partition backups are in place. The operator remembers the size of a stopped cluster."
                  default: 3
                  minimum: 0
                  maximum: 99
                  format: int32
                evenReplicas:
                  type: string
                  description: How an even number of replicas is handled. Reject refuses it. RoundUp runs one more member, which is useful with autoscalers; status.replicas shows the resulting number.
                  default: Reject
                  enum:
                    - Reject
                    - RoundUp
                maxMembersLeaving:
                  type: integer
                  description: The most members that leave together in a scale-down. A group is also limited by the backup count or to one zone.
                  minimum: 1
                  maximum: 99
                  format: int32
                autoscaling:
                  type: object
                  description: Sizes the cluster for its jobs and data. It turns on monitoring.loadSignals and uses its window.
                  required:
                    - maxReplicas
                  properties:
                    mode:
                      type: string
                      description: Recommend only publishes a size. Automatic also scales to it, with spec.replicas as the minimum.
                      default: Recommend
                      enum:
                        - Recommend
                        - Automatic
                    maxReplicas:
                      type: integer
                      description: Largest number of members. It must be odd.
                      minimum: 3
                      maximum: 99
                      x-kubernetes-validations:
                        - rule: self % 2 == 1
                          message: autoscaling.maxReplicas must be odd (3 to 99)
                      format: int32
                    targetUtilizationPercent:
                      type: integer
                      description: Share of its capacity that the busiest job should use after a change of size.
                      default: 75
                      minimum: 30
                      maximum: 90
                      format: int32
                    scaleDownDelaySeconds:
                      type: integer
                      description: How long fewer members must have been enough before a scale-down.
                      default: 3600
                      minimum: 30
                      maximum: 604800
                      format: int32
                suspend:
                  type: boolean
                  description: Set to true to stop the cluster, and back to false to start it with the same size. Job state is kept as losslessRestart.mode specifies.
                  default: false
                version:
                  type: string
                  description: "Hazelcast version: 4.5.x for standalone Jet, or 5.2.0 to 5.7.x for Hazelcast Platform. If omitted, the cluster is created with the newest version that the operator supports and stays on it. A patch version change triggers a rolling update. A minor version change, including 4.5 to 5.x, restarts all members together: maps and job state are kept, but you must resubmit jobs that are not JetJobs (see docs/guide/changing-a-cluster.md). Version 4.5 cannot read data saved by 5.x."
                  pattern: ^(4\.5|5\.([2-9]|[1-9][0-9]))\.[0-9]{1,3}$
                  minLength: 1
                  maxLength: 16
                  x-kubernetes-validations:
                    - rule: self.matches(r'^(4\.5|5\.([2-9]|[1-9][0-9]))\.[0-9]{1,3}$')
                      message: must have three numbers, such as 5.7.0, and be 4.5.x, or at least 5.2.0 and below 6.0.0
                allowUntestedVersion:
                  type: string
                  description: A minor version, such as "5.8", that the cluster may move to although it is newer than those that the operator was tested with. The operator does not patch such an engine, so jobs can lose state or give wrong results (see docs/guide/limits.md). A cluster or backup that already has the version does not need this field.
                  pattern: ^5\.[0-9]{1,3}$
                  minLength: 1
                  maxLength: 8
                image:
                  type: object
                  description: Hazelcast container image. Changing it triggers a rolling update.
                  properties:
                    repository:
                      type: string
                      description: Image repository, without a tag. Defaults to the repository for the version and edition in the Helm value engineImages, such as docker.io/hazelcast/hazelcast.
                      pattern: ^([a-zA-Z0-9]([-.a-zA-Z0-9]*[a-zA-Z0-9])?(:[0-9]{1,5})?\/)?[a-z0-9]+([._-]+[a-z0-9]+)*(\/[a-z0-9]+([._-]+[a-z0-9]+)*)*$
                      minLength: 1
                      maxLength: 512
                    tag:
                      type: string
                      description: Image tag. Defaults to the version.
                      pattern: ^[A-Za-z0-9_][-A-Za-z0-9_.]*$
                      minLength: 1
                      maxLength: 128
                    digest:
                      type: string
                      description: Image digest. Takes precedence over the tag.
                      pattern: ^sha256:[a-f0-9]{64}$
                      minLength: 1
                      maxLength: 71
                    pullPolicy:
                      type: string
                      description: Image pull policy.
                      default: IfNotPresent
                      enum:
                        - Always
                        - IfNotPresent
                        - Never
                licenseKeySecretRef:
                  type: object
                  description: Hazelcast Enterprise license key. Setting it selects the Enterprise image. Referencing a different Secret triggers a rolling update. Adding or removing the field restarts all members together.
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
                      description: Key in the Secret that holds the license key.
                      pattern: ^[-._a-zA-Z0-9]+$
                      minLength: 1
                      maxLength: 253
                clusterName:
                  type: string
                  description: Hazelcast cluster name that clients must use. Defaults to the name of the JetCluster. Changing it restarts all members together.
                  pattern: ^[A-Za-z0-9]([-._A-Za-z0-9]*[A-Za-z0-9])?$
                  minLength: 1
                  maxLength: 63
                backupCount:
                  type: integer
                  description: "Number of partition backups (in-memory copies on other members) of job state, and therefore the number of members that can fail at once. To survive any network split, N members need (N - 1) / 2, which is possible up to 13 members. With 0, or with a single member, a node drain waits until you stop the cluster; platforms that limit the wait (GKE: one hour) then kill the member and its state is lost. Changing it restarts all members together."
                  default: 1
                  minimum: 0
                  maximum: 6
                  format: int32
                zoneAware:
                  type: boolean
                  description: Whether to spread members evenly across zones (the node label topology.kubernetes.io/zone) and keep partition backups in different zones. Every zone holds an equal share of the data, however few members it has. The ZoneLossSafe condition shows whether the cluster can survive a zone failure. Before Kubernetes 1.35, this requires the Helm value rbac.nodes. Changing it restarts all members together.
                losslessRestart:
                  type: object
                  description: How job state and data survive a stop of the whole cluster.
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
                  properties:
                    mode:
                      type: string
                      description: "How state is kept. Archive works with any edition: the operator saves job state and data to a volume when the cluster stops and restores them when it starts. HotRestart requires Hazelcast Enterprise: each member persists its data to its own volume. HotRestart cannot be turned on or off after creation. Disabled keeps nothing, so a stop is blocked until you accept the loss."
                      default: Archive
                      enum:
                        - Disabled
                        - HotRestart
                        - Archive
                    hotRestart:
                      type: object
                      description: Settings for HotRestart mode.
                      required:
                        - storage
                      properties:
                        storage:
                          type: object
                          description: Storage for the members. Each member has a PVC named `data-<cluster>-<ordinal>`.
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
                              description: Size of each member's volume, which holds the data that Hazelcast persists. It can be increased but not decreased.
                              pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]+)?$
                              maxLength: 40
                              x-kubernetes-validations:
                                - rule: isQuantity(string(self)) && quantity(string(self)).isGreaterThan(quantity('0'))
                                  message: must be larger than 0, and be written as 10Gi (not 10GB)
                              x-kubernetes-int-or-string: true
                            storageClassName:
                              type: string
                              description: StorageClass of the PVCs. Defaults to the Kubernetes cluster's default class. Cannot be changed after creation.
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              minLength: 1
                              maxLength: 253
                    archive:
                      type: object
                      description: Settings for Archive mode.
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
                            memory: 1Gi
                        deadlineSeconds: 3600
                      properties:
                        storage:
                          type: object
                          description: Storage for archives, in a PVC named `<cluster>-archive`.
                          default:
                            size: 20Gi
                          properties:
                            size:
                              description: Size of the archive volume. Allow `keep` + 1.5 times the size of all job state and maps, plus space for any scheduled backups. It can be increased but not decreased.
                              default: 20Gi
                              pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]+)?$
                              maxLength: 40
                              x-kubernetes-validations:
                                - rule: isQuantity(string(self)) && quantity(string(self)).isGreaterThan(quantity('0'))
                                  message: must be larger than 0, and be written as 10Gi (not 10GB)
                              x-kubernetes-int-or-string: true
                            storageClassName:
                              type: string
                              description: StorageClass of the PVC. Defaults to the Kubernetes cluster's default class. A change applies to the next PVC.
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              minLength: 1
                              maxLength: 253
                        maps:
                          type: object
                          description: Selects the maps that are saved along with job state. By default, all maps without a `map-store` are saved.
                          default:
                            exclude: []
                          properties:
                            exclude:
                              type: array
                              description: Names of maps to exclude. `*` matches any characters.
                              default: []
                              maxItems: 256
                              x-kubernetes-list-type: set
                              items:
                                type: string
                                minLength: 1
                                maxLength: 1024
                            include:
                              type: array
                              description: Names of maps to save although they have a `map-store`, for example one whose class is only a MapLoader. A restore puts their entries, so a MapStore writes them again. `*` matches any characters.
                              maxItems: 256
                              x-kubernetes-list-type: set
                              items:
                                type: string
                                minLength: 1
                                maxLength: 1024
                        encryption:
                          type: object
                          description: Encrypts new archives and backups, on the volume and in the bucket. A lost key loses their data. See docs/guide/backup-and-restore.md.
                          required:
                            - keySecretRef
                          properties:
                            keySecretRef:
                              type: object
                              description: The encryption keys.
                              required:
                                - name
                                - key
                              properties:
                                name:
                                  type: string
                                  description: A Secret in this namespace. Each of its keys can open copies.
                                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                  minLength: 1
                                  maxLength: 253
                                key:
                                  type: string
                                  description: "The key that encrypts new copies: 32 random bytes in Base64."
                                  pattern: ^[-._a-zA-Z0-9]+$
                                  minLength: 1
                                  maxLength: 253
                            allowUnencrypted:
                              type: boolean
                              description: Also restores and uploads copies that are not encrypted. Anyone who can write to the bucket can forge those.
                        keep:
                          type: integer
                          description: Number of archives to keep. The oldest is deleted first.
                          default: 2
                          minimum: 1
                          maximum: 10
                          format: int32
                        resources:
                          type: object
                          description: Resources of the archive pod. The default also has the members' CPU limit, up to 4. Otherwise, set all that a ResourceQuota covers.
                          default:
                            requests:
                              cpu: 50m
                              memory: 128Mi
                            limits:
                              memory: 1Gi
                          properties:
                            requests:
                              type: object
                              description: Resources reserved for the pod.
                              maxProperties: 16
                              x-kubernetes-validations:
                                - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                                  message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", optionally after a DNS name and "/"
                                - rule: "self.all(key, type(self[key]) == int ? self[key] >= 0 : isQuantity(self[key]) && !self[key].startsWith('-'))"
                                  message: quantities must not be negative, and each must be written as 500m, 2 or 1.5Gi (not 1.5GB)
                              additionalProperties:
                                pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]+)?$
                                maxLength: 40
                                x-kubernetes-int-or-string: true
                            limits:
                              type: object
                              description: Resource limits of the pod.
                              maxProperties: 16
                              x-kubernetes-validations:
                                - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                                  message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", optionally after a DNS name and "/"
                                - rule: "self.all(key, type(self[key]) == int ? self[key] >= 0 : isQuantity(self[key]) && !self[key].startsWith('-'))"
                                  message: quantities must not be negative, and each must be written as 500m, 2 or 1.5Gi (not 1.5GB)
                              additionalProperties:
                                pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]+)?$
                                maxLength: 40
                                x-kubernetes-int-or-string: true
                        deadlineSeconds:
                          type: integer
                          description: Time limit for a save or restore. After a failed save, the cluster keeps running. A failed restore is retried, and clients stay blocked in the meantime.
                          default: 3600
                          minimum: 60
                          maximum: 86400
                          format: int32
                        jobTimeoutSeconds:
                          type: integer
                          description: How long a stop waits for a job that does not start or whose final snapshot makes no progress. The cluster is then saved anyway, and that job later resumes from its last complete snapshot. Defaults to 300, or less for a job that is known to be blocked. A deletion waits for at most half of deletion.timeoutSeconds.
                          minimum: 10
                          maximum: 86400
                          format: int32
                    mayLose:
                      type: array
                      description: Data that you accept losing in a stop, as `kind/name`, for example `job/clicks` or `cache/*`. `*` matches any characters. Use the kinds shown in `status.notKept`. Matching items are no longer reported there or in the AllStateKept condition. A job with state and without a processing guarantee holds up scaling, restarts and stops until it is listed here. Data that an archive cannot hold, such as a cache, holds up stops. The list does not change what is saved.
                      maxItems: 256
                      x-kubernetes-list-type: set
                      items:
                        type: string
                        pattern: ^(job|light job|event journal|map configuration|configuration|indexes|uploaded classes|SQL catalog|map|queue|list|set|multimap|replicated map|ringbuffer|cache|PN counter|cardinality estimator|durable executor|scheduled executor|CP atomic long|CP atomic reference|CP countdown latch|CP lock|CP semaphore)\/.+$
                        minLength: 1
                        maxLength: 1024
                backup:
                  type: object
                  description: "Backups of the running cluster, written to the archive volume. Requires `losslessRestart.mode: Archive`. A backup is as large as an archive, and fails if it would use the space that the next stop needs. If members join or leave during a backup, it is retried up to five times. A stop cancels a running backup. If unset, the defaults of these fields apply."
                  properties:
                    schedule:
                      type: string
                      description: When to take backups, in CronJob syntax, such as `0 */6 * * *` or `@daily`. With `Never`, they are only taken on request. If unset, they are taken hourly, at a minute that depends on the cluster's namespace and name.
                      minLength: 1
                      maxLength: 256
                      x-kubernetes-validations:
                        - rule: "self.matches(r'^(Never|@(yearly|annually|monthly|weekly|daily|midnight|hourly|every [1-9][0-9]{0,3}(m|h([0-9]{1,2}m)?))|(?i: *([*?]|[0-5]?[0-9](-[0-5]?[0-9])?)(/[1-9][0-9]?)?(,([*?]|[0-5]?[0-9](-[0-5]?[0-9])?)(/[1-9][0-9]?)?)* +([*?]|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?)(/[1-9][0-9]?)?(,([*?]|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?)(/[1-9][0-9]?)?)* +([*?]|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?)(/[1-9][0-9]?)?(,([*?]|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?)(/[1-9][0-9]?)?)* +([*?]|(0?[1-9]|1[0-2]|JAN|FEB|MAR|APR|MAY|JUN|JUL|AUG|SEP|OCT|NOV|DEC)(-(0?[1-9]|1[0-2]|JAN|FEB|MAR|APR|MAY|JUN|JUL|AUG|SEP|OCT|NOV|DEC))?)(/[1-9][0-9]?)?(,([*?]|(0?[1-9]|1[0-2]|JAN|FEB|MAR|APR|MAY|JUN|JUL|AUG|SEP|OCT|NOV|DEC)(-(0?[1-9]|1[0-2]|JAN|FEB|MAR|APR|MAY|JUN|JUL|AUG|SEP|OCT|NOV|DEC))?)(/[1-9][0-9]?)?)* +([*?]|([0-7]|SUN|MON|TUE|WED|THU|FRI|SAT)(-([0-7]|SUN|MON|TUE|WED|THU|FRI|SAT))?)(/[1-9][0-9]?)?(,([*?]|([0-7]|SUN|MON|TUE|WED|THU|FRI|SAT)(-([0-7]|SUN|MON|TUE|WED|THU|FRI|SAT))?)(/[1-9][0-9]?)?)* *))$')"
                          message: must be minute, hour, day of month, month and day of week, such as 0 2 * * 6 for Saturdays at 2:00, or 30 22 * * MON-FRI, or a macro such as @daily or @every 6h, or Never
                          messageExpression: "'must be minute, hour, day of month, month and day of week, such as 0 2 * * 6 for Saturdays at 2:00, or 30 22 * * MON-FRI, or a macro such as @daily or @every 6h, or Never; it is \"' + self + '\"'"
                    timeZone:
                      type: string
                      description: The time zone of the schedule, as an IANA name such as `Europe/Berlin`.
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
                      description: The number of backups to keep on the archive volume and in the bucket. The oldest is deleted first. Archives saved by a stop do not count. Backups of an earlier JetCluster with the same name stay in the bucket until you delete them.
                      default: 7
                      minimum: 1
                      maximum: 100
                      format: int32
                    keepDays:
                      type: integer
                      description: The maximum age of a backup in days. Each successful backup deletes older ones, even if `keep` would allow them, but never the previous backup. If unset, there is no age limit.
                      minimum: 1
                      maximum: 36500
                      format: int32
                    bytesPerSecond:
                      description: The maximum number of bytes per second to read from the members, such as `50Mi`. If unset, the rate is unlimited.
                      pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]+)?$
                      maxLength: 40
                      x-kubernetes-validations:
                        - rule: isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('100k')) >= 0
                          message: must be 100k or more, and be written as 50Mi (not 50MB)
                      x-kubernetes-int-or-string: true
                    autoRestore:
                      type: object
                      description: Restores the newest backup or archive automatically after all members are lost, and keeps clients out meanwhile. Jobs repeat what they did since the backup. If unset, the operator asks first.
                      required:
                        - maxAgeSeconds
                      properties:
                        maxAgeSeconds:
                          type: integer
                          description: The greatest age that the backup may have when the loss is detected.
                          minimum: 1
                          maximum: 31536000
                          format: int32
                        minIntervalSeconds:
                          type: integer
                          description: A cluster that is lost again within this time after an automatic restore waits for your decision.
                          default: 3600
                          minimum: 0
                          maximum: 31536000
                          format: int32
                    to:
                      type: object
                      description: Where to upload each verified backup, and the archive of each stop. If unset, they are only kept on the archive volume.
                      x-kubernetes-validations:
                        - rule: has(self.s3) != has(self.azure)
                          message: set exactly one of s3 and azure
                      properties:
                        s3:
                          type: object
                          description: A bucket in Amazon S3 or an S3-compatible store. docs/reference/backup-storage.md lists the required permissions.
                          required:
                            - bucket
                          properties:
                            bucket:
                              type: string
                              description: The name of an existing bucket.
                              minLength: 1
                              maxLength: 128
                              x-kubernetes-validations:
                                - rule: self.matches(r"^(s3://)?[a-z0-9][-._a-z0-9]{1,61}[a-z0-9]/?$")
                                  message: must be a bucket name
                                  messageExpression: "'must be a bucket name of 3 to 63 lowercase letters, digits, dots, hyphens or underscores (a path belongs in prefix); it is \"' + self + '\"'"
                            prefix:
                              type: string
                              description: The path in the bucket. Each cluster needs its own. Defaults to `NAMESPACE/NAME`.
                              minLength: 1
                              maxLength: 512
                              x-kubernetes-validations:
                                - rule: oldSelf.hasValue() && oldSelf.value() == self || self.matches(r"^/?([-A-Za-z0-9!_.*'()=+@:,]+/?)+$") && !self.matches(r'(^|/)[.][.]?(/|$)')
                                  message: must be a relative path
                                  messageExpression: "'must be a relative path such as team/orders, made of letters, digits and -_.!*()=+@:, with single slashes and no . or .. segments; it is \"' + self + '\"'"
                                  optionalOldSelf: true
                            endpoint:
                              type: string
                              description: The URL of an S3-compatible store. Omit it for Amazon S3.
                              minLength: 1
                              maxLength: 512
                              x-kubernetes-validations:
                                - rule: isURL(self) && url(self).getScheme() in ['http', 'https'] && url(self).getHost() != '' && !self.contains('@')
                                  message: must be a URL with http or https, without a user, such as https://minio.example.com:9000
                            region:
                              type: string
                              description: The bucket's region. If unset, the store is asked for it.
                              minLength: 1
                              maxLength: 63
                              x-kubernetes-validations:
                                - rule: self.matches(r"^[-A-Za-z0-9]+$")
                                  message: must be a region code
                                  messageExpression: "'must be a region code such as eu-central-1; it is \"' + self + '\"'"
                            pathStyle:
                              type: boolean
                              description: Puts the bucket name in the URL path instead of the host name. Most self-hosted stores need this.
                              default: false
                            credentialsSecretRef:
                              type: object
                              description: A Secret with the keys AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and, optionally, AWS_SESSION_TOKEN. If unset, the cloud identity of `serviceAccountName` is used.
                              required:
                                - name
                              properties:
                                name:
                                  type: string
                                  description: A Secret in this namespace.
                                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                  minLength: 1
                                  maxLength: 253
                            serviceAccountName:
                              type: string
                              description: A ServiceAccount whose cloud identity has access to the bucket.
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              minLength: 1
                              maxLength: 253
                            authorityConfigMapRef:
                              type: object
                              description: The CA certificates to trust instead of the public ones.
                              required:
                                - name
                              properties:
                                name:
                                  type: string
                                  description: A ConfigMap in this namespace.
                                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                  minLength: 1
                                  maxLength: 253
                                key:
                                  type: string
                                  description: The key that holds the PEM certificates.
                                  default: ca.crt
                                  pattern: ^[-._a-zA-Z0-9]+$
                                  minLength: 1
                                  maxLength: 253
                            env:
                              type: array
                              description: Environment variables for the access to the bucket, such as HTTPS_PROXY.
                              maxItems: 16
                              x-kubernetes-list-type: map
                              x-kubernetes-list-map-keys:
                                - name
                              items:
                                type: object
                                required:
                                  - name
                                x-kubernetes-validations:
                                  - rule: "!(has(self.value) && has(self.valueFrom))"
                                    message: set either value or valueFrom, not both
                                properties:
                                  name:
                                    type: string
                                    description: The name of the variable.
                                    pattern: ^[-._a-zA-Z][-._a-zA-Z0-9]*$
                                    minLength: 1
                                    maxLength: 253
                                  value:
                                    type: string
                                    description: The value of the variable.
                                    maxLength: 4096
                                  valueFrom:
                                    type: object
                                    description: The source of the value.
                                    required:
                                      - secretKeyRef
                                    properties:
                                      secretKeyRef:
                                        type: object
                                        description: A key of a Secret.
                                        required:
                                          - name
                                          - key
                                        properties:
                                          name:
                                            type: string
                                            description: A Secret in this namespace.
                                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                            minLength: 1
                                            maxLength: 253
                                          key:
                                            type: string
                                            description: The key in the Secret.
                                            pattern: ^[-._a-zA-Z0-9]+$
                                            minLength: 1
                                            maxLength: 253
                        azure:
                          type: object
                          description: A container in Azure Blob Storage.
                          required:
                            - account
                            - container
                          properties:
                            account:
                              type: string
                              description: The name of the storage account.
                              minLength: 1
                              maxLength: 128
                              x-kubernetes-validations:
                                - rule: self.matches(r"^[a-z0-9]{3,24}$")
                                  message: must be a storage account name
                                  messageExpression: "'must be a storage account name of 3 to 24 lowercase letters or digits; it is \"' + self + '\"'"
                            container:
                              type: string
                              description: The name of an existing container.
                              minLength: 1
                              maxLength: 128
                              x-kubernetes-validations:
                                - rule: self.matches(r"^[a-z0-9][-a-z0-9]{1,61}[a-z0-9]$")
                                  message: must be a container name
                                  messageExpression: "'must be a container name of 3 to 63 lowercase letters, digits or hyphens (a path belongs in prefix); it is \"' + self + '\"'"
                            prefix:
                              type: string
                              description: The path in the bucket. Each cluster needs its own. Defaults to `NAMESPACE/NAME`.
                              minLength: 1
                              maxLength: 512
                              x-kubernetes-validations:
                                - rule: oldSelf.hasValue() && oldSelf.value() == self || self.matches(r"^/?([-A-Za-z0-9!_.*'()=+@:,]+/?)+$") && !self.matches(r'(^|/)[.][.]?(/|$)')
                                  message: must be a relative path
                                  messageExpression: "'must be a relative path such as team/orders, made of letters, digits and -_.!*()=+@:, with single slashes and no . or .. segments; it is \"' + self + '\"'"
                                  optionalOldSelf: true
                            endpoint:
                              type: string
                              description: The URL of the account. Defaults to `https://ACCOUNT.blob.core.windows.net`.
                              minLength: 1
                              maxLength: 512
                              x-kubernetes-validations:
                                - rule: isURL(self) && url(self).getScheme() in ['http', 'https'] && url(self).getHost() != '' && !self.contains('@') && !self.contains('?')
                                  message: must be the account's URL with http or https; a SAS token belongs in credentialsSecretRef
                            credentialsSecretRef:
                              type: object
                              description: A Secret with the key AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN. If unset, the workload identity of `serviceAccountName` is used.
                              required:
                                - name
                              properties:
                                name:
                                  type: string
                                  description: A Secret in this namespace.
                                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                  minLength: 1
                                  maxLength: 253
                            serviceAccountName:
                              type: string
                              description: A ServiceAccount whose cloud identity has access to the bucket.
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              minLength: 1
                              maxLength: 253
                            authorityConfigMapRef:
                              type: object
                              description: The CA certificates to trust instead of the public ones.
                              required:
                                - name
                              properties:
                                name:
                                  type: string
                                  description: A ConfigMap in this namespace.
                                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                  minLength: 1
                                  maxLength: 253
                                key:
                                  type: string
                                  description: The key that holds the PEM certificates.
                                  default: ca.crt
                                  pattern: ^[-._a-zA-Z0-9]+$
                                  minLength: 1
                                  maxLength: 253
                            env:
                              type: array
                              description: Environment variables for the access to the bucket, such as HTTPS_PROXY.
                              maxItems: 16
                              x-kubernetes-list-type: map
                              x-kubernetes-list-map-keys:
                                - name
                              items:
                                type: object
                                required:
                                  - name
                                x-kubernetes-validations:
                                  - rule: "!(has(self.value) && has(self.valueFrom))"
                                    message: set either value or valueFrom, not both
                                properties:
                                  name:
                                    type: string
                                    description: The name of the variable.
                                    pattern: ^[-._a-zA-Z][-._a-zA-Z0-9]*$
                                    minLength: 1
                                    maxLength: 253
                                  value:
                                    type: string
                                    description: The value of the variable.
                                    maxLength: 4096
                                  valueFrom:
                                    type: object
                                    description: The source of the value.
                                    required:
                                      - secretKeyRef
                                    properties:
                                      secretKeyRef:
                                        type: object
                                        description: A key of a Secret.
                                        required:
                                          - name
                                          - key
                                        properties:
                                          name:
                                            type: string
                                            description: A Secret in this namespace.
                                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                            minLength: 1
                                            maxLength: 253
                                          key:
                                            type: string
                                            description: The key in the Secret.
                                            pattern: ^[-._a-zA-Z0-9]+$
                                            minLength: 1
                                            maxLength: 253
                restoreFrom:
                  type: object
                  description: The backup or running cluster that a new cluster starts from. The source may have any name, namespace and size. If `version` is unset, its engine version is used if that is supported. This field only applies at creation and can be removed later.
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: "restoreFrom cannot be changed: a cluster is restored only when it is created; create another one instead"
                    - rule: "!(has(self.name) && has(self.ifNoBackup) && self.ifNoBackup == 'StartEmpty')"
                      message: "ifNoBackup: StartEmpty cannot be combined with name, because a named backup must exist; remove one of them"
                    - rule: "[has(self.s3), has(self.azure), has(self.cluster)].exists_one(isSet, isSet)"
                      message: set exactly one of s3 and azure, or set only cluster
                    - rule: "!has(self.cluster) || !(has(self.name) || has(self.ifNoBackup) || has(self.suspendJobs))"
                      message: cluster cannot be combined with name, ifNoBackup or suspendJobs; its jobs always arrive suspended
                  properties:
                    s3:
                      type: object
                      description: A bucket in Amazon S3 or an S3-compatible store. docs/reference/backup-storage.md lists the required permissions.
                      required:
                        - bucket
                      properties:
                        bucket:
                          type: string
                          description: The name of an existing bucket.
                          minLength: 1
                          maxLength: 128
                          x-kubernetes-validations:
                            - rule: self.matches(r"^(s3://)?[a-z0-9][-._a-z0-9]{1,61}[a-z0-9]/?$")
                              message: must be a bucket name
                              messageExpression: "'must be a bucket name of 3 to 63 lowercase letters, digits, dots, hyphens or underscores (a path belongs in prefix); it is \"' + self + '\"'"
                        prefix:
                          type: string
                          description: The path in the bucket. Each cluster needs its own. Defaults to `NAMESPACE/NAME`.
                          minLength: 1
                          maxLength: 512
                          x-kubernetes-validations:
                            - rule: oldSelf.hasValue() && oldSelf.value() == self || self.matches(r"^/?([-A-Za-z0-9!_.*'()=+@:,]+/?)+$") && !self.matches(r'(^|/)[.][.]?(/|$)')
                              message: must be a relative path
                              messageExpression: "'must be a relative path such as team/orders, made of letters, digits and -_.!*()=+@:, with single slashes and no . or .. segments; it is \"' + self + '\"'"
                              optionalOldSelf: true
                        endpoint:
                          type: string
                          description: The URL of an S3-compatible store. Omit it for Amazon S3.
                          minLength: 1
                          maxLength: 512
                          x-kubernetes-validations:
                            - rule: isURL(self) && url(self).getScheme() in ['http', 'https'] && url(self).getHost() != '' && !self.contains('@')
                              message: must be a URL with http or https, without a user, such as https://minio.example.com:9000
                        region:
                          type: string
                          description: The bucket's region. If unset, the store is asked for it.
                          minLength: 1
                          maxLength: 63
                          x-kubernetes-validations:
                            - rule: self.matches(r"^[-A-Za-z0-9]+$")
                              message: must be a region code
                              messageExpression: "'must be a region code such as eu-central-1; it is \"' + self + '\"'"
                        pathStyle:
                          type: boolean
                          description: Puts the bucket name in the URL path instead of the host name. Most self-hosted stores need this.
                          default: false
                        credentialsSecretRef:
                          type: object
                          description: A Secret with the keys AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and, optionally, AWS_SESSION_TOKEN. If unset, the cloud identity of `serviceAccountName` is used.
                          required:
                            - name
                          properties:
                            name:
                              type: string
                              description: A Secret in this namespace.
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              minLength: 1
                              maxLength: 253
                        serviceAccountName:
                          type: string
                          description: A ServiceAccount whose cloud identity has access to the bucket.
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          minLength: 1
                          maxLength: 253
                        authorityConfigMapRef:
                          type: object
                          description: The CA certificates to trust instead of the public ones.
                          required:
                            - name
                          properties:
                            name:
                              type: string
                              description: A ConfigMap in this namespace.
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              minLength: 1
                              maxLength: 253
                            key:
                              type: string
                              description: The key that holds the PEM certificates.
                              default: ca.crt
                              pattern: ^[-._a-zA-Z0-9]+$
                              minLength: 1
                              maxLength: 253
                        env:
                          type: array
                          description: Environment variables for the access to the bucket, such as HTTPS_PROXY.
                          maxItems: 16
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                          items:
                            type: object
                            required:
                              - name
                            x-kubernetes-validations:
                              - rule: "!(has(self.value) && has(self.valueFrom))"
                                message: set either value or valueFrom, not both
                            properties:
                              name:
                                type: string
                                description: The name of the variable.
                                pattern: ^[-._a-zA-Z][-._a-zA-Z0-9]*$
                                minLength: 1
                                maxLength: 253
                              value:
                                type: string
                                description: The value of the variable.
                                maxLength: 4096
                              valueFrom:
                                type: object
                                description: The source of the value.
                                required:
                                  - secretKeyRef
                                properties:
                                  secretKeyRef:
                                    type: object
                                    description: A key of a Secret.
                                    required:
                                      - name
                                      - key
                                    properties:
                                      name:
                                        type: string
                                        description: A Secret in this namespace.
                                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                        minLength: 1
                                        maxLength: 253
                                      key:
                                        type: string
                                        description: The key in the Secret.
                                        pattern: ^[-._a-zA-Z0-9]+$
                                        minLength: 1
                                        maxLength: 253
                    azure:
                      type: object
                      description: A container in Azure Blob Storage.
                      required:
                        - account
                        - container
                      properties:
                        account:
                          type: string
                          description: The name of the storage account.
                          minLength: 1
                          maxLength: 128
                          x-kubernetes-validations:
                            - rule: self.matches(r"^[a-z0-9]{3,24}$")
                              message: must be a storage account name
                              messageExpression: "'must be a storage account name of 3 to 24 lowercase letters or digits; it is \"' + self + '\"'"
                        container:
                          type: string
                          description: The name of an existing container.
                          minLength: 1
                          maxLength: 128
                          x-kubernetes-validations:
                            - rule: self.matches(r"^[a-z0-9][-a-z0-9]{1,61}[a-z0-9]$")
                              message: must be a container name
                              messageExpression: "'must be a container name of 3 to 63 lowercase letters, digits or hyphens (a path belongs in prefix); it is \"' + self + '\"'"
                        prefix:
                          type: string
                          description: The path in the bucket. Each cluster needs its own. Defaults to `NAMESPACE/NAME`.
                          minLength: 1
                          maxLength: 512
                          x-kubernetes-validations:
                            - rule: oldSelf.hasValue() && oldSelf.value() == self || self.matches(r"^/?([-A-Za-z0-9!_.*'()=+@:,]+/?)+$") && !self.matches(r'(^|/)[.][.]?(/|$)')
                              message: must be a relative path
                              messageExpression: "'must be a relative path such as team/orders, made of letters, digits and -_.!*()=+@:, with single slashes and no . or .. segments; it is \"' + self + '\"'"
                              optionalOldSelf: true
                        endpoint:
                          type: string
                          description: The URL of the account. Defaults to `https://ACCOUNT.blob.core.windows.net`.
                          minLength: 1
                          maxLength: 512
                          x-kubernetes-validations:
                            - rule: isURL(self) && url(self).getScheme() in ['http', 'https'] && url(self).getHost() != '' && !self.contains('@') && !self.contains('?')
                              message: must be the account's URL with http or https; a SAS token belongs in credentialsSecretRef
                        credentialsSecretRef:
                          type: object
                          description: A Secret with the key AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN. If unset, the workload identity of `serviceAccountName` is used.
                          required:
                            - name
                          properties:
                            name:
                              type: string
                              description: A Secret in this namespace.
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              minLength: 1
                              maxLength: 253
                        serviceAccountName:
                          type: string
                          description: A ServiceAccount whose cloud identity has access to the bucket.
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          minLength: 1
                          maxLength: 253
                        authorityConfigMapRef:
                          type: object
                          description: The CA certificates to trust instead of the public ones.
                          required:
                            - name
                          properties:
                            name:
                              type: string
                              description: A ConfigMap in this namespace.
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              minLength: 1
                              maxLength: 253
                            key:
                              type: string
                              description: The key that holds the PEM certificates.
                              default: ca.crt
                              pattern: ^[-._a-zA-Z0-9]+$
                              minLength: 1
                              maxLength: 253
                        env:
                          type: array
                          description: Environment variables for the access to the bucket, such as HTTPS_PROXY.
                          maxItems: 16
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                          items:
                            type: object
                            required:
                              - name
                            x-kubernetes-validations:
                              - rule: "!(has(self.value) && has(self.valueFrom))"
                                message: set either value or valueFrom, not both
                            properties:
                              name:
                                type: string
                                description: The name of the variable.
                                pattern: ^[-._a-zA-Z][-._a-zA-Z0-9]*$
                                minLength: 1
                                maxLength: 253
                              value:
                                type: string
                                description: The value of the variable.
                                maxLength: 4096
                              valueFrom:
                                type: object
                                description: The source of the value.
                                required:
                                  - secretKeyRef
                                properties:
                                  secretKeyRef:
                                    type: object
                                    description: A key of a Secret.
                                    required:
                                      - name
                                      - key
                                    properties:
                                      name:
                                        type: string
                                        description: A Secret in this namespace.
                                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                        minLength: 1
                                        maxLength: 253
                                      key:
                                        type: string
                                        description: The key in the Secret.
                                        pattern: ^[-._a-zA-Z0-9]+$
                                        minLength: 1
                                        maxLength: 253
                    cluster:
                      type: object
                      description: "A running cluster to copy, which is only read. It needs `suspend: true` (see docs/guide/migration.md)."
                      required:
                        - address
                        - clusterName
                      properties:
                        address:
                          type: string
                          description: The host of one member, or a Service. The port defaults to 5701.
                          minLength: 1
                          maxLength: 260
                          x-kubernetes-validations:
                            - rule: self.matches(r'^(?:\[([0-9a-fA-F:]+)\]|(\w[-.\w]*))(?::([1-9][0-9]{0,4}))?$')
                              message: must be one HOST or HOST:PORT
                              messageExpression: "'must be one HOST or HOST:PORT, with an IPv6 address in brackets; it is \"' + self + '\"'"
                        clusterName:
                          type: string
                          description: The name that its clients use. Hazelcast's default is `dev`.
                          minLength: 1
                          maxLength: 253
                    name:
                      type: string
                      description: The ID, number or directory name of the backup, such as `backup-7` or `archive-2`. Unset or `latest` means the newest complete copy that no restore has discarded.
                      minLength: 1
                      maxLength: 64
                      x-kubernetes-validations:
                        - rule: self.matches(r"^(latest|(generation-|backup-|archive-)?[1-9][0-9]{0,8}(-[0-9a-f]{16})?)$")
                          message: must be a backup number
                          messageExpression: "'must be a backup number such as 7, an ID such as backup-7, latest, or a directory name such as generation-7-0123456789abcdef; it is \"' + self + '\"'"
                    suspendJobs:
                      type: boolean
                      description: Keeps all jobs suspended, and deploys no JetJob, until you accept `resume-jobs`. Defaults to true for a copy with jobs, unless `backup.to` is the same place or is combined with StartEmpty.
                    ifNoBackup:
                      type: string
                      description: What to do if the bucket has nothing under the prefix. Wait, the default, keeps checking. StartEmpty starts an empty cluster. A missing, unreachable or forbidden bucket never counts as empty.
                      enum:
                        - Wait
                        - StartEmpty
                jobs:
                  type: object
                  description: How the operator handles streaming jobs.
                  default:
                    duringDisruption: KeepRunning
                    resume: Automatic
                    quorumRefresh: Automatic
                  properties:
                    duringDisruption:
                      type: string
                      description: How streaming jobs are handled during a scale-down or rolling update. KeepRunning lets Hazelcast restart them, which may replay events since the last snapshot. Suspend suspends them first and resumes them afterwards. Jobs without auto-scaling are always suspended.
                      default: KeepRunning
                      enum:
                        - KeepRunning
                        - Suspend
                    resume:
                      type: string
                      description: Whether jobs suspended by a member failure or split brain are resumed. Automatic resumes them once the cluster has a quorum. Manual leaves them suspended and lists them in status. With either value, jobs that the operator suspended for a change, stop or start are resumed, and jobs that a user suspended are not.
                      default: Automatic
                      enum:
                        - Automatic
                        - Manual
                    quorumRefresh:
                      type: string
                      description: How a scale-down treats jobs with split-brain protection, which need more than half of the largest cluster size they have run on. Automatic lowers their quorum for the new size, and suspends them for that if necessary. Refuse blocks scaling below the quorum, as Automatic does before Hazelcast 5.3.
                      default: Automatic
                      enum:
                        - Refuse
                        - Automatic
                    allowJetJobs:
                      type: boolean
                      description: Whether JetJobs in this namespace may run in the cluster. Anyone who can write a JetJob can then run code in the members and read the namespace's Secrets. If you turn it off, existing jobs keep running but are no longer managed.
                splitBrain:
                  type: object
                  description: How the operator handles a split brain, in which members form separate clusters.
                  default:
                    settleSeconds: 60
                    minority: SuspendJobs
                  properties:
                    settleSeconds:
                      type: integer
                      description: How long the member list must be stable before jobs are resumed.
                      default: 60
                      minimum: 0
                      maximum: 3600
                      format: int32
                    minority:
                      type: string
                      description: How the minority side of a split is handled. Hold leaves it alone. SuspendJobs suspends the jobs without split-brain protection that still run there.
                      default: SuspendJobs
                      enum:
                        - Hold
                        - SuspendJobs
                network:
                  type: object
                  description: Network access to the members. Changes to policy and clients take effect immediately.
                  default:
                    policy: Restricted
                    clients: []
                  properties:
                    policy:
                      type: string
                      description: Restricted creates a NetworkPolicy that allows members, the operator and the listed clients, and allows Prometheus on the metrics port. None creates no NetworkPolicy, so any pod that reaches port 5701 can shut down the cluster.
                      default: Restricted
                      enum:
                        - Restricted
                        - None
                    clients:
                      type: array
                      description: Clients that may connect to the members. Each entry is a NetworkPolicy peer with selectors or an ipBlock.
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
                            description: Selects pods by label, in the cluster's namespace unless namespaceSelector is set.
                            x-kubernetes-map-type: atomic
                            properties:
                              matchLabels:
                                type: object
                                description: Labels that must have exactly these values.
                                maxProperties: 64
                                x-kubernetes-validations:
                                  - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                                    message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", optionally after a DNS name and "/"
                                additionalProperties:
                                  type: string
                                  pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9])?$
                                  maxLength: 63
                              matchExpressions:
                                type: array
                                description: Label requirements, all of which must be met.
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
                                      description: Label key that the requirement applies to.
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
                                      description: Required for In and NotIn. Must be empty for Exists and DoesNotExist.
                                      maxItems: 32
                                      x-kubernetes-list-type: atomic
                                      items:
                                        type: string
                                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9])?$
                                        maxLength: 63
                          namespaceSelector:
                            type: object
                            description: Selects namespaces by label. All of their pods match unless podSelector is set.
                            x-kubernetes-map-type: atomic
                            properties:
                              matchLabels:
                                type: object
                                description: Labels that must have exactly these values.
                                maxProperties: 64
                                x-kubernetes-validations:
                                  - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                                    message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", optionally after a DNS name and "/"
                                additionalProperties:
                                  type: string
                                  pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9])?$
                                  maxLength: 63
                              matchExpressions:
                                type: array
                                description: Label requirements, all of which must be met.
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
                                      description: Label key that the requirement applies to.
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
                                      description: Required for In and NotIn. Must be empty for Exists and DoesNotExist.
                                      maxItems: 32
                                      x-kubernetes-list-type: atomic
                                      items:
                                        type: string
                                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9])?$
                                        maxLength: 63
                          ipBlock:
                            type: object
                            description: Selects clients outside Kubernetes by the source address that members see. This is a node's address if the load balancer does not preserve the client's. Cannot be combined with selectors.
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
                                description: CIDR range, such as 10.20.0.0/16 or 2001:db8::/32.
                                minLength: 1
                                maxLength: 43
                                x-kubernetes-validations:
                                  - rule: self.matches('^(25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])([.](25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])){3}/(3[0-2]|[12]?[0-9])$') || self.matches('^([0-9a-fA-F]{1,4}:){7}[0-9a-fA-F]{1,4}/(12[0-8]|1[01][0-9]|[1-9]?[0-9])$') || (self.matches('^([0-9a-fA-F]{1,4}(:[0-9a-fA-F]{1,4})*)?::([0-9a-fA-F]{1,4}(:[0-9a-fA-F]{1,4})*)?/(12[0-8]|1[01][0-9]|[1-9]?[0-9])$') && !self.matches('([0-9a-fA-F]{1,4}[:/]+){8}'))
                                    message: must be a range of IPv4 addresses, such as 10.20.0.0/16 or 10.20.0.7/32 for one address, or of IPv6 addresses, such as 2001:db8::/32
                                    messageExpression: "'must be a range of IPv4 addresses, such as 10.20.0.0/16 or 10.20.0.7/32 for one address, or of IPv6 addresses, such as 2001:db8::/32; it is ' + self"
                              except:
                                type: array
                                description: Ranges within `cidr` to exclude.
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
                    failureDetection:
                      type: string
                      description: Heartbeat, the default, removes a silent member after 60 seconds. Ping removes it after 10 to 15 unless its node answers on TCP port 7. A network outage of that length then splits the cluster, which can destroy jobs, undo acknowledged writes and bring deleted entries back. Use Ping only for data that can be rebuilt. Changing it triggers a rolling update.
                      enum:
                        - Heartbeat
                        - Ping
                    ipFamily:
                      type: string
                      description: IP family of the member addresses. If set, members listen on both families, the client Service uses every family that Kubernetes offers, and JVM options or properties that prefer a family are overridden. If omitted, members use IPv4 only. Changing to or from IPv6 restarts all members together; other changes trigger a rolling update.
                      enum:
                        - IPv4
                        - IPv6
                tls:
                  type: object
                  description: Mutual TLS, with the operator's certificates or your own. If omitted, a new cluster gets it and an existing one keeps what it has.
                  required:
                    - mode
                  x-kubernetes-validations:
                    - rule: "!has(self.secretName) || has(self.caBundle)"
                      message: "secretName needs caBundle, because the operator cannot read the Secret: copy its ca.crt there"
                  properties:
                    mode:
                      type: string
                      description: Required admits only members and clients with a certificate. AllowPlainClients also admits clients without TLS. A change to or from Disabled triggers a rolling update.
                      enum:
                        - Required
                        - AllowPlainClients
                        - Disabled
                    clients:
                      type: array
                      description: Each client gets the Secret `CLUSTER-client-NAME-tls`. Removing a client ends its connections. network.clients must admit it too.
                      maxItems: 32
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
                            description: Name of the client.
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                            minLength: 1
                            maxLength: 40
                    secretName:
                      type: string
                      description: Your own certificate for the members, as from cert-manager. Needs caBundle. A change triggers a rolling update.
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                      minLength: 1
                      maxLength: 253
                    caBundle:
                      type: string
                      description: Your CAs in PEM. Their certificates count if they have the URI of the members or of a named client.
                      minLength: 1
                      maxLength: 16384
                      x-kubernetes-validations:
                        - rule: self.contains('-----BEGIN CERTIFICATE-----') && !self.contains('PRIVATE KEY')
                          message: must be certificates in PEM, without base64 around them and without a key
                deletion:
                  type: object
                  description: What happens when the JetCluster is deleted.
                  default:
                    graceful: true
                  properties:
                    graceful:
                      type: boolean
                      description: Whether to stop the cluster and save its state before deleting it, so that a new JetCluster with the same name can start from its volumes.
                      default: true
                    timeoutSeconds:
                      type: integer
                      description: Time limit for the graceful stop. When it expires, the cluster is deleted even if its state has not been saved. If unset, a deletion waits until the state is saved. If you set it during a deletion, the time counts from then.
                      minimum: 1
                      maximum: 86400
                      format: int32
                maintenanceWindows:
                  type: array
                  description: Times at which changes that restart members may begin. Without windows, they begin immediately. A change that has begun continues after the window closes. Scaling, stops and repairs do not wait for a window.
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
                        description: Unique name of the window, shown in status.
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        minLength: 1
                        maxLength: 63
                      schedule:
                        type: string
                        description: When the window opens, as a cron expression (minute, hour, day of month, month, day of week). A local time that is skipped by daylight saving occurs an hour later; a repeated time counts once.
                        minLength: 1
                        maxLength: 256
                        x-kubernetes-validations:
                          - rule: self.matches(r'^(\*|[0-5]?[0-9](-[0-5]?[0-9])?)(/[1-9][0-9]?)?(,(\*|[0-5]?[0-9](-[0-5]?[0-9])?)(/[1-9][0-9]?)?)* (\*|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?)(/[1-9][0-9]?)?(,(\*|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?)(/[1-9][0-9]?)?)* (\*|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?)(/[1-9][0-9]?)?(,(\*|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?)(/[1-9][0-9]?)?)* (\*|(0?[1-9]|1[0-2]|JAN|FEB|MAR|APR|MAY|JUN|JUL|AUG|SEP|OCT|NOV|DEC)(-(0?[1-9]|1[0-2]|JAN|FEB|MAR|APR|MAY|JUN|JUL|AUG|SEP|OCT|NOV|DEC))?)(/[1-9][0-9]?)?(,(\*|(0?[1-9]|1[0-2]|JAN|FEB|MAR|APR|MAY|JUN|JUL|AUG|SEP|OCT|NOV|DEC)(-(0?[1-9]|1[0-2]|JAN|FEB|MAR|APR|MAY|JUN|JUL|AUG|SEP|OCT|NOV|DEC))?)(/[1-9][0-9]?)?)* (\*|([0-7]|SUN|MON|TUE|WED|THU|FRI|SAT)(-([0-7]|SUN|MON|TUE|WED|THU|FRI|SAT))?)(/[1-9][0-9]?)?(,(\*|([0-7]|SUN|MON|TUE|WED|THU|FRI|SAT)(-([0-7]|SUN|MON|TUE|WED|THU|FRI|SAT))?)(/[1-9][0-9]?)?)*$')
                            message: must be minute, hour, day of month, month and day of week, such as 0 2 * * 6 for Saturdays at 2:00, or 30 22 * * MON-FRI
                            messageExpression: "'must be minute, hour, day of month, month and day of week, such as 0 2 * * 6 for Saturdays at 2:00, or 30 22 * * MON-FRI; it is \"' + self + '\"'"
                      durationSeconds:
                        type: integer
                        description: How long the window stays open.
                        minimum: 60
                        maximum: 604800
                        format: int32
                      timeZone:
                        type: string
                        description: The time zone of the schedule, as an IANA name such as `Europe/Berlin`.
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
                  description: Whether PersistentVolumeClaims (PVCs) are kept when they are no longer used.
                  default:
                    whenDeleted: Retain
                    whenScaled: Retain
                  properties:
                    whenDeleted:
                      type: string
                      description: Whether to keep the PVCs when the JetCluster is deleted. Delete discards the state that is saved on them. A graceful deletion still keeps the PVC if spec.backup.to lacks its latest backup or archive.
                      default: Retain
                      enum:
                        - Retain
                        - Delete
                    whenScaled:
                      type: string
                      description: Whether to keep the PVCs of members that a scale-down removed. It does not apply to a stop.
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
                      description: The content of hazelcast.yaml below its root key `hazelcast`. Keys that the operator manages are accepted only with values that agree with its own. docs/reference/engine-keys.md lists them, and says which changes cause a rolling update and which a full restart, and why. `kubectl jet import` converts an existing file.
                      maxProperties: 256
                      properties:
                        cluster-name:
                          type: string
                          description: Managed by the operator.
                          maxLength: 1024
                        license-key:
                          type: string
                          description: Managed by the operator.
                          maxLength: 1024
                          x-kubernetes-validations:
                            - rule: "false"
                              message: "config.hazelcast.license-key is managed by the operator: put the key in a Secret and use spec.licenseKeySecretRef"
                              reason: FieldValueForbidden
                        instance-name:
                          description: Rolling update.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        lite-member:
                          type: object
                          description: Managed by the operator.
                          maxProperties: 256
                          x-kubernetes-validations:
                            - rule: has(self.enabled) && !self.enabled
                              message: "config.hazelcast.lite-member is managed by the operator and is accepted only as {enabled: false}: remove it, because every member holds data"
                              reason: FieldValueForbidden
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              type: boolean
                              description: See the parent.
                        member-attributes:
                          description: Rolling update.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        network:
                          type: object
                          description: See its keys.
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            port:
                              type: object
                              description: Managed by the operator.
                              maxProperties: 256
                              x-kubernetes-validations:
                                - rule: size(dyn(self)) == [has(self.port) && self.port == 5701, has(self.auto__dash__increment), has(self.port__dash__count)].filter(x, x).size()
                                  message: "config.hazelcast.network.port is managed by the operator and is accepted only as {port: 5701, auto-increment: any, port-count: any}: remove it, because members always listen on port 5701"
                                  reason: FieldValueForbidden
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                port:
                                  type: integer
                                  description: See the parent.
                                  format: int64
                                auto-increment:
                                  type: boolean
                                  description: See the parent.
                                port-count:
                                  type: integer
                                  description: See the parent.
                                  format: int64
                            join:
                              type: object
                              description: Managed by the operator.
                              maxProperties: 256
                              x-kubernetes-validations:
                                - rule: size(dyn(self)) == [has(self.kubernetes) && size(dyn(self.kubernetes)) == [has(self.kubernetes.enabled) && self.kubernetes.enabled == true].filter(x, x).size(), has(self.multicast) && has(self.multicast.enabled) && !self.multicast.enabled, has(self.tcp__dash__ip) && has(self.tcp__dash__ip.enabled) && !self.tcp__dash__ip.enabled, has(self.auto__dash__detection) && has(self.auto__dash__detection.enabled) && !self.auto__dash__detection.enabled, has(self.aws) && has(self.aws.enabled) && !self.aws.enabled, has(self.gcp) && has(self.gcp.enabled) && !self.gcp.enabled, has(self.azure) && has(self.azure.enabled) && !self.azure.enabled, has(self.eureka) && has(self.eureka.enabled) && !self.eureka.enabled].filter(x, x).size()
                                  message: "config.hazelcast.network.join is managed by the operator and is accepted only as {kubernetes: {enabled: true}, multicast: {enabled: false}, tcp-ip: {enabled: false}, auto-detection: {enabled: false}, aws: {enabled: false}, gcp: {enabled: false}, azure: {enabled: false}, eureka: {enabled: false}}: remove it, because members discover each other through the headless Service"
                                  reason: FieldValueForbidden
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                kubernetes:
                                  type: object
                                  description: See the parent.
                                  maxProperties: 256
                                  x-kubernetes-preserve-unknown-fields: true
                                  properties:
                                    enabled:
                                      type: boolean
                                      description: See the parent.
                                multicast:
                                  type: object
                                  description: See the parent.
                                  maxProperties: 256
                                  x-kubernetes-preserve-unknown-fields: true
                                  properties:
                                    enabled:
                                      type: boolean
                                      description: See the parent.
                                tcp-ip:
                                  type: object
                                  description: See the parent.
                                  maxProperties: 256
                                  x-kubernetes-preserve-unknown-fields: true
                                  properties:
                                    enabled:
                                      type: boolean
                                      description: See the parent.
                                auto-detection:
                                  type: object
                                  description: See the parent.
                                  maxProperties: 256
                                  x-kubernetes-preserve-unknown-fields: true
                                  properties:
                                    enabled:
                                      type: boolean
                                      description: See the parent.
                                aws:
                                  type: object
                                  description: See the parent.
                                  maxProperties: 256
                                  x-kubernetes-preserve-unknown-fields: true
                                  properties:
                                    enabled:
                                      type: boolean
                                      description: See the parent.
                                gcp:
                                  type: object
                                  description: See the parent.
                                  maxProperties: 256
                                  x-kubernetes-preserve-unknown-fields: true
                                  properties:
                                    enabled:
                                      type: boolean
                                      description: See the parent.
                                azure:
                                  type: object
                                  description: See the parent.
                                  maxProperties: 256
                                  x-kubernetes-preserve-unknown-fields: true
                                  properties:
                                    enabled:
                                      type: boolean
                                      description: See the parent.
                                eureka:
                                  type: object
                                  description: See the parent.
                                  maxProperties: 256
                                  x-kubernetes-preserve-unknown-fields: true
                                  properties:
                                    enabled:
                                      type: boolean
                                      description: See the parent.
                            rest-api:
                              type: object
                              description: Managed by the operator.
                              maxProperties: 256
                              x-kubernetes-validations:
                                - rule: size(dyn(self)) == [has(self.enabled) && self.enabled == true, has(self.endpoint__dash__groups) && size(dyn(self.endpoint__dash__groups)) == [has(self.endpoint__dash__groups.HEALTH_CHECK) && size(dyn(self.endpoint__dash__groups.HEALTH_CHECK)) == [has(self.endpoint__dash__groups.HEALTH_CHECK.enabled) && self.endpoint__dash__groups.HEALTH_CHECK.enabled == true].filter(x, x).size(), has(self.endpoint__dash__groups.CLUSTER_READ) && size(dyn(self.endpoint__dash__groups.CLUSTER_READ)) == [has(self.endpoint__dash__groups.CLUSTER_READ.enabled) && self.endpoint__dash__groups.CLUSTER_READ.enabled == true].filter(x, x).size(), has(self.endpoint__dash__groups.CLUSTER_WRITE) && size(dyn(self.endpoint__dash__groups.CLUSTER_WRITE)) == [has(self.endpoint__dash__groups.CLUSTER_WRITE.enabled) && self.endpoint__dash__groups.CLUSTER_WRITE.enabled == true].filter(x, x).size(), has(self.endpoint__dash__groups.DATA) && has(self.endpoint__dash__groups.DATA.enabled) && !self.endpoint__dash__groups.DATA.enabled].filter(x, x).size()].filter(x, x).size()
                                  message: "config.hazelcast.network.rest-api is managed by the operator and is accepted only as {enabled: true, endpoint-groups: {HEALTH_CHECK: {enabled: true}, CLUSTER_READ: {enabled: true}, CLUSTER_WRITE: {enabled: true}, DATA: {enabled: false}}}: remove it, because the operator enables the endpoint groups that it needs"
                                  reason: FieldValueForbidden
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                enabled:
                                  type: boolean
                                  description: See the parent.
                                endpoint-groups:
                                  type: object
                                  description: See the parent.
                                  maxProperties: 256
                                  x-kubernetes-preserve-unknown-fields: true
                                  properties:
                                    HEALTH_CHECK:
                                      type: object
                                      description: See the parent.
                                      maxProperties: 256
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        enabled:
                                          type: boolean
                                          description: See the parent.
                                    CLUSTER_READ:
                                      type: object
                                      description: See the parent.
                                      maxProperties: 256
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        enabled:
                                          type: boolean
                                          description: See the parent.
                                    CLUSTER_WRITE:
                                      type: object
                                      description: See the parent.
                                      maxProperties: 256
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        enabled:
                                          type: boolean
                                          description: See the parent.
                                    DATA:
                                      type: object
                                      description: See the parent.
                                      maxProperties: 256
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        enabled:
                                          type: boolean
                                          description: See the parent.
                            public-address:
                              type: string
                              description: Managed by the operator.
                              maxLength: 1024
                              x-kubernetes-validations:
                                - rule: "false"
                                  message: "config.hazelcast.network.public-address is managed by the operator: remove it, because members use their pod's address; for outside clients use spec.externalAccess"
                                  reason: FieldValueForbidden
                            ssl:
                              type: object
                              description: Managed by the operator.
                              maxProperties: 256
                              x-kubernetes-validations:
                                - rule: has(self.enabled) && !self.enabled
                                  message: "config.hazelcast.network.ssl is managed by the operator and is accepted only as {enabled: false}: remove it, because encryption is not supported; use a service mesh to encrypt traffic"
                                  reason: FieldValueForbidden
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                enabled:
                                  type: boolean
                                  description: See the parent.
                            symmetric-encryption:
                              type: object
                              description: Managed by the operator.
                              maxProperties: 256
                              x-kubernetes-validations:
                                - rule: has(self.enabled) && !self.enabled
                                  message: "config.hazelcast.network.symmetric-encryption is managed by the operator and is accepted only as {enabled: false}: remove it, because encryption is not supported; use a service mesh to encrypt traffic"
                                  reason: FieldValueForbidden
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                enabled:
                                  type: boolean
                                  description: See the parent.
                            socket-interceptor:
                              type: object
                              description: Managed by the operator.
                              maxProperties: 256
                              x-kubernetes-validations:
                                - rule: has(self.enabled) && !self.enabled
                                  message: "config.hazelcast.network.socket-interceptor is managed by the operator and is accepted only as {enabled: false}: remove it, because it would lock out the operator and the probes"
                                  reason: FieldValueForbidden
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                enabled:
                                  type: boolean
                                  description: See the parent.
                            member-address-provider:
                              type: object
                              description: Managed by the operator.
                              maxProperties: 256
                              x-kubernetes-validations:
                                - rule: has(self.enabled) && !self.enabled
                                  message: "config.hazelcast.network.member-address-provider is managed by the operator and is accepted only as {enabled: false}: remove it, because members use their pod's address; for outside clients use spec.externalAccess"
                                  reason: FieldValueForbidden
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                enabled:
                                  type: boolean
                                  description: See the parent.
                            interfaces:
                              type: object
                              description: Managed by the operator.
                              maxProperties: 256
                              x-kubernetes-validations:
                                - rule: has(self.enabled) && !self.enabled
                                  message: "config.hazelcast.network.interfaces is managed by the operator and is accepted only as {enabled: false}: remove it, because members use their pod's address; for outside clients use spec.externalAccess"
                                  reason: FieldValueForbidden
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                enabled:
                                  type: boolean
                                  description: See the parent.
                            reuse-address:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            outbound-ports:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            failure-detector:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            memcache-protocol:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            tpc-socket:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        advanced-network:
                          type: object
                          description: Managed by the operator.
                          maxProperties: 256
                          x-kubernetes-validations:
                            - rule: has(self.enabled) && !self.enabled
                              message: "config.hazelcast.advanced-network is managed by the operator and is accepted only as {enabled: false}: use the network section instead"
                              reason: FieldValueForbidden
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              type: boolean
                              description: See the parent.
                        partition-group:
                          type: object
                          description: See its keys.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              description: Full restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            group-type:
                              type: string
                              description: How members are grouped. The replicas of a partition are kept in different groups. A change causes a full restart.
                              nullable: true
                              maxLength: 64
                              x-kubernetes-preserve-unknown-fields: true
                            member-group:
                              description: Full restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        cp-subsystem:
                          type: object
                          description: See its keys.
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
                              description: Full restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            session-time-to-live-seconds:
                              description: Full restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            session-heartbeat-interval-seconds:
                              description: Full restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            missing-cp-member-auto-removal-seconds:
                              description: Full restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            fail-on-indeterminate-operation-state:
                              description: Full restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            persistence-enabled:
                              description: Full restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            base-dir:
                              description: Full restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            data-load-timeout-seconds:
                              description: Full restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            cp-member-priority:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            auto-step-down-when-leader:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            map-limit:
                              description: Full restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            raft-algorithm:
                              description: Full restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            semaphores:
                              description: Full restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            locks:
                              description: Full restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            maps:
                              description: Full restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        split-brain-protection:
                          description: Rolling update.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        persistence:
                          type: object
                          description: Managed by the operator.
                          maxProperties: 256
                          x-kubernetes-validations:
                            - rule: has(self.enabled) && !self.enabled
                              message: "config.hazelcast.persistence is managed by the operator and is accepted only as {enabled: false} outside HotRestart mode: use spec.losslessRestart"
                              reason: FieldValueForbidden
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              type: boolean
                              description: See the parent.
                        hot-restart-persistence:
                          type: object
                          description: Managed by the operator.
                          maxProperties: 256
                          x-kubernetes-validations:
                            - rule: has(self.enabled) && !self.enabled
                              message: "config.hazelcast.hot-restart-persistence is managed by the operator and is accepted only as {enabled: false} outside HotRestart mode: use spec.losslessRestart"
                              reason: FieldValueForbidden
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              type: boolean
                              description: See the parent.
                        properties:
                          type: object
                          description: Managed by the operator.
                          maxProperties: 256
                          x-kubernetes-validations:
                            - rule: "false"
                              message: "config.hazelcast.properties is managed by the operator: move its entries to spec.config.properties, and put true and false in quotes"
                              reason: FieldValueForbidden
                          x-kubernetes-preserve-unknown-fields: true
                        import:
                          type: object
                          description: Managed by the operator.
                          maxProperties: 256
                          x-kubernetes-validations:
                            - rule: "false"
                              message: "config.hazelcast.import is managed by the operator: copy the content of the imported files here"
                              reason: FieldValueForbidden
                          x-kubernetes-preserve-unknown-fields: true
                        hazelcast:
                          type: object
                          description: Managed by the operator.
                          maxProperties: 256
                          x-kubernetes-validations:
                            - rule: "false"
                              message: "config.hazelcast.hazelcast is managed by the operator: remove this root key and move its content up one level"
                              reason: FieldValueForbidden
                          x-kubernetes-preserve-unknown-fields: true
                        config-replacers:
                          description: Full restart.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        jet:
                          type: object
                          description: See its keys.
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              type: boolean
                              description: Managed by the operator.
                              x-kubernetes-validations:
                                - rule: self == true
                                  message: "config.hazelcast.jet.enabled is managed by the operator and is accepted only as true: remove it, because the Jet engine is always enabled"
                                  reason: FieldValueForbidden
                            backup-count:
                              type: integer
                              description: Managed by the operator.
                              format: int64
                            lossless-restart-enabled:
                              type: boolean
                              description: Managed by the operator.
                            resource-upload-enabled:
                              type: boolean
                              description: Managed by the operator.
                            instance:
                              type: object
                              description: Managed by the operator.
                              maxProperties: 256
                              x-kubernetes-validations:
                                - rule: "false"
                                  message: "config.hazelcast.jet.instance is managed by the operator: move its keys directly below jet, because the engine has deprecated this section"
                                  reason: FieldValueForbidden
                              x-kubernetes-preserve-unknown-fields: true
                            cooperative-thread-count:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            flow-control-period:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            scale-up-delay-millis:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            max-processor-accumulated-records:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            edge-defaults:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        serialization:
                          type: object
                          description: See its keys.
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            byte-order:
                              type: string
                              description: Managed by the operator.
                              maxLength: 1024
                              x-kubernetes-validations:
                                - rule: self == "BIG_ENDIAN"
                                  message: "config.hazelcast.serialization.byte-order is managed by the operator and is accepted only as BIG_ENDIAN: remove it, because the operator can only read data in the default byte order"
                                  reason: FieldValueForbidden
                            use-native-byte-order:
                              type: boolean
                              description: Managed by the operator.
                              x-kubernetes-validations:
                                - rule: self == false
                                  message: "config.hazelcast.serialization.use-native-byte-order is managed by the operator and is accepted only as false: remove it, because the operator can only read data in the default byte order"
                                  reason: FieldValueForbidden
                            enable-compression:
                              description: Full restart. Saved state cannot be read after a change.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            global-serializer:
                              type: object
                              description: See its keys.
                              nullable: true
                              maxProperties: 256
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                class-name:
                                  description: Full restart. Replacing an existing value makes saved state unreadable.
                                  nullable: true
                                  x-kubernetes-preserve-unknown-fields: true
                                override-java-serialization:
                                  description: Full restart.
                                  nullable: true
                                  x-kubernetes-preserve-unknown-fields: true
                            allow-override-default-serializers:
                              description: Full restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            serializers:
                              description: Full restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            compact-serialization:
                              description: Full restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            data-serializable-factories:
                              description: Full restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            portable-factories:
                              description: Full restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            portable-version:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            enable-shared-object:
                              description: Full restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            allow-unsafe:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            check-class-def-errors:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            java-serialization-filter:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        tpc:
                          type: object
                          description: See its keys.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            eventloop-count:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        native-memory:
                          type: object
                          description: See its keys.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            allocator-type:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            size:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            capacity:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            min-block-size:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            page-size:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            metadata-space-percentage:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            persistent-memory:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            persistent-memory-directory:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        local-device:
                          description: Rolling update.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        security:
                          type: object
                          description: See its keys.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              description: Full restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            realms:
                              description: Full restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            member-authentication:
                              description: Full restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            client-authentication:
                              description: Full restart.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            client-permission-policy:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            client-permissions:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            client-block-unmapped-actions:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            security-interceptors:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        management-center:
                          type: object
                          description: See its keys.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            scripting-enabled:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            console-enabled:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            data-access-enabled:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            trusted-interfaces:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        rest:
                          type: object
                          description: See its keys.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            port:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            security-realm:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            token-validity-seconds:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            lockout-duration-seconds:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            max-login-attempts:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            ssl:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        metrics:
                          type: object
                          description: See its keys.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            management-center:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            jmx:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            collection-frequency-seconds:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        auditlog:
                          type: object
                          description: See its keys.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            factory-class-name:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            properties:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        instance-tracking:
                          type: object
                          description: See its keys.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            file-name:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            format-pattern:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        integrity-checker:
                          type: object
                          description: See its keys.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        dynamic-configuration:
                          type: object
                          description: See its keys.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            persistence-enabled:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            backup-dir:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            backup-count:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        user-code-deployment:
                          type: object
                          description: See its keys.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            enabled:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            class-cache-mode:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            provider-mode:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            blacklist-prefixes:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            whitelist-prefixes:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            provider-filter:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        user-code-namespaces:
                          description: Rolling update.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        listeners:
                          description: Rolling update.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        wan-replication:
                          description: Rolling update.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        data-connection:
                          description: Rolling update.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        external-data-store:
                          description: Rolling update.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        sql:
                          type: object
                          description: See its keys.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            executor-pool-size:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            statement-timeout-millis:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            catalog-persistence-enabled:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            java-reflection-filter:
                              description: Rolling update.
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
                          description: Rolling update.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        multimap:
                          description: Rolling update.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        replicatedmap:
                          description: Rolling update.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        queue:
                          description: Rolling update.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        list:
                          description: Rolling update.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        set:
                          description: Rolling update.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        topic:
                          description: Rolling update.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        reliable-topic:
                          description: Rolling update.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        ringbuffer:
                          description: Rolling update.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        vector-collection:
                          description: Rolling update.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        executor-service:
                          description: Rolling update.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        durable-executor-service:
                          description: Rolling update.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        scheduled-executor-service:
                          description: Rolling update.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        cardinality-estimator:
                          description: Rolling update.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        flake-id-generator:
                          description: Rolling update, or a full restart for epoch-start, bits-sequence, bits-node-id, node-id-offset.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        pn-counter:
                          description: Rolling update.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        crdt-replication:
                          type: object
                          description: See its keys.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            max-concurrent-replication-targets:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            replication-period-millis:
                              description: Rolling update.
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
                          description: See its keys.
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            backup-count:
                              type: integer
                              description: Managed by the operator.
                              format: int64
                            lossless-restart-enabled:
                              type: boolean
                              description: Managed by the operator.
                            cooperative-thread-count:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            flow-control-period:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            scale-up-delay-millis:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        edge-defaults:
                          type: object
                          description: See its keys.
                          nullable: true
                          maxProperties: 256
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            queue-size:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            packet-size-limit:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                            receive-window-multiplier:
                              description: Rolling update.
                              nullable: true
                              x-kubernetes-preserve-unknown-fields: true
                        config-replacers:
                          description: Full restart.
                          nullable: true
                          x-kubernetes-preserve-unknown-fields: true
                        properties:
                          type: object
                          description: Managed by the operator.
                          maxProperties: 256
                          x-kubernetes-validations:
                            - rule: "false"
                              message: "config.hazelcastJet.properties is managed by the operator: move its entries to spec.config.properties, and put true and false in quotes"
                              reason: FieldValueForbidden
                          x-kubernetes-preserve-unknown-fields: true
                        import:
                          type: object
                          description: Managed by the operator.
                          maxProperties: 256
                          x-kubernetes-validations:
                            - rule: "false"
                              message: "config.hazelcastJet.import is managed by the operator: copy the content of the imported files here"
                              reason: FieldValueForbidden
                          x-kubernetes-preserve-unknown-fields: true
                        hazelcast-jet:
                          type: object
                          description: Managed by the operator.
                          maxProperties: 256
                          x-kubernetes-validations:
                            - rule: "false"
                              message: "config.hazelcastJet.hazelcast-jet is managed by the operator: remove this root key and move its content up one level"
                              reason: FieldValueForbidden
                          x-kubernetes-preserve-unknown-fields: true
                      x-kubernetes-preserve-unknown-fields: true
                    properties:
                      type: object
                      description: Engine properties by name, such as `hazelcast.partition.count`. Values are strings or integers, so put `true` and `false` in quotes. A change causes a rolling update, or a full restart if all members must agree on the property.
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
                      description: Values for `$SECRET{name}` placeholders in `hazelcast` and `properties`. Only member pods can read them, and values of four or more characters are masked in member logs. Changing this list causes a rolling update. The SecretsCurrent condition reports when a Secret's value has changed.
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
                  description: JVM settings of the members.
                  default:
                    heapPercent: 60
                    options: []
                  properties:
                    heapPercent:
                      type: integer
                      description: Heap size as a percentage of the container's memory limit. The rest is left for threads, buffers and metaspace. Changing it triggers a rolling update.
                      default: 60
                      minimum: 10
                      maximum: 90
                      format: int32
                    options:
                      type: array
                      description: Additional JVM options, one per item, such as `-XX:+UseZGC`. Whitespace and quotes are not allowed. Options that the operator manages, including the maximum heap size, are rejected. Changing it triggers a rolling update.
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
                  description: Compute resources of each member. A cluster that starts empty defaults to a memory request and limit of 2Gi, and a CPU request of 100m. status.inEffect.resources shows the values in effect. Changing it triggers a rolling update.
                  properties:
                    requests:
                      type: object
                      description: "Resources reserved for each member, for example `cpu: 2`."
                      maxProperties: 16
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                          message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", optionally after a DNS name and "/"
                        - rule: "self.all(key, type(self[key]) == int ? self[key] >= 0 : isQuantity(self[key]) && !self[key].startsWith('-'))"
                          message: quantities must not be negative, and each must be written as 500m, 2 or 1.5Gi (not 1.5GB)
                      additionalProperties:
                        pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]+)?$
                        maxLength: 40
                        x-kubernetes-int-or-string: true
                    limits:
                      type: object
                      description: Resource limits of each member. The heap size is derived from `memory`.
                      maxProperties: 16
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                          message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", optionally after a DNS name and "/"
                        - rule: "self.all(key, type(self[key]) == int ? self[key] >= 0 : isQuantity(self[key]) && !self[key].startsWith('-'))"
                          message: quantities must not be negative, and each must be written as 500m, 2 or 1.5Gi (not 1.5GB)
                      additionalProperties:
                        pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]+)?$
                        maxLength: 40
                        x-kubernetes-int-or-string: true
                scheduling:
                  type: object
                  description: Scheduling constraints for the member pods. Changing it triggers a rolling update.
                  properties:
                    nodeSelector:
                      type: object
                      description: Labels that a member's node must have.
                      maxProperties: 64
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                          message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", optionally after a DNS name and "/"
                      additionalProperties:
                        type: string
                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9])?$
                        maxLength: 63
                    affinity:
                      type: object
                      description: Affinity of the member pods.
                      properties:
                        nodeAffinity:
                          type: object
                          description: Node affinity, as in a pod spec.
                          maxProperties: 16
                          x-kubernetes-preserve-unknown-fields: true
                        podAffinity:
                          type: object
                          description: Pod affinity, as in a pod spec.
                          maxProperties: 16
                          x-kubernetes-preserve-unknown-fields: true
                        podAntiAffinity:
                          type: object
                          description: Pod anti-affinity, as in a pod spec.
                          maxProperties: 16
                          x-kubernetes-preserve-unknown-fields: true
                    tolerations:
                      type: array
                      description: Tolerations of the member pods.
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
                            description: Taint key. Omit it with operator Exists to match all taints.
                            pattern: ^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?\/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$
                            minLength: 1
                            maxLength: 317
                          operator:
                            type: string
                            description: How the taint is matched. Defaults to Equal.
                            enum:
                              - Exists
                              - Equal
                          value:
                            type: string
                            description: Taint value to match with operator Equal.
                            pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9])?$
                            maxLength: 63
                          effect:
                            type: string
                            description: Taint effect to match. If omitted, all effects match.
                            enum:
                              - NoSchedule
                              - PreferNoSchedule
                              - NoExecute
                          tolerationSeconds:
                            type: integer
                            description: How long the pod stays on a node after a NoExecute taint is added. If omitted, it stays indefinitely.
                            minimum: 0
                            maximum: 2147483647
                            format: int32
                    topologySpreadConstraints:
                      type: array
                      description: How members are spread across zones or nodes.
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
                            description: Maximum difference in the number of members between two topology domains.
                            minimum: 1
                            maximum: 1000
                            format: int32
                          topologyKey:
                            type: string
                            description: Node label that defines the topology domains, such as `topology.kubernetes.io/zone`.
                            pattern: ^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?\/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$
                            minLength: 1
                            maxLength: 317
                          whenUnsatisfiable:
                            type: string
                            description: Whether the constraint is required or preferred.
                            enum:
                              - DoNotSchedule
                              - ScheduleAnyway
                          labelSelector:
                            type: object
                            description: Pods to count. Defaults to the members of this cluster.
                            x-kubernetes-map-type: atomic
                            properties:
                              matchLabels:
                                type: object
                                description: Labels that must have exactly these values.
                                maxProperties: 64
                                x-kubernetes-validations:
                                  - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                                    message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", optionally after a DNS name and "/"
                                additionalProperties:
                                  type: string
                                  pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9])?$
                                  maxLength: 63
                              matchExpressions:
                                type: array
                                description: Label requirements, all of which must be met.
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
                                      description: Label key that the requirement applies to.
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
                                      description: Required for In and NotIn. Must be empty for Exists and DoesNotExist.
                                      maxItems: 32
                                      x-kubernetes-list-type: atomic
                                      items:
                                        type: string
                                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9])?$
                                        maxLength: 63
                          minDomains:
                            type: integer
                            description: Minimum number of domains. Requires DoNotSchedule.
                            minimum: 1
                            maximum: 1000
                            format: int32
                          nodeAffinityPolicy:
                            type: string
                            description: Whether to count only nodes that match affinity and nodeSelector. Defaults to Honor.
                            enum:
                              - Honor
                              - Ignore
                          nodeTaintsPolicy:
                            type: string
                            description: Whether to exclude nodes with taints that the pod does not tolerate. Defaults to Ignore.
                            enum:
                              - Honor
                              - Ignore
                    priorityClassName:
                      type: string
                      description: PriorityClass of the member pods.
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                      minLength: 1
                      maxLength: 253
                podMetadata:
                  type: object
                  description: Additional labels and annotations for the member pods. Changing it triggers a rolling update.
                  properties:
                    labels:
                      type: object
                      description: Labels to add.
                      maxProperties: 64
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                          message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", optionally after a DNS name and "/"
                        - rule: "!self.exists(k, k.startsWith('jet-operator.io/') || k == 'app.kubernetes.io/managed-by')"
                          message: "podMetadata.labels: keys below jet-operator.io/ and app.kubernetes.io/managed-by belong to the operator"
                          reason: FieldValueForbidden
                      additionalProperties:
                        type: string
                        pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9])?$
                        maxLength: 63
                    annotations:
                      type: object
                      description: Annotations to add.
                      maxProperties: 64
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                          message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", optionally after a DNS name and "/"
                        - rule: "!self.exists(k, k.startsWith('jet-operator.io/') || k == 'app.kubernetes.io/managed-by')"
                          message: "podMetadata.annotations: keys below jet-operator.io/ and app.kubernetes.io/managed-by belong to the operator"
                          reason: FieldValueForbidden
                      additionalProperties:
                        type: string
                        maxLength: 16384
                env:
                  type: array
                  description: Additional environment variables for the `engine` container. Variables that the operator manages are rejected. Changing it triggers a rolling update. Editing a referenced Secret or ConfigMap does not; set the jet-operator.io/restart-at annotation to apply such an edit.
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
                        message: value and valueFrom cannot both be set
                    properties:
                      name:
                        type: string
                        description: Name of the variable. Must be unique.
                        pattern: ^[-._a-zA-Z][-._a-zA-Z0-9]*$
                        minLength: 1
                        maxLength: 253
                      value:
                        type: string
                        description: Literal value. Cannot be combined with valueFrom.
                        maxLength: 32768
                      valueFrom:
                        type: object
                        description: Source of the value. Cannot be combined with value.
                        x-kubernetes-validations:
                          - rule: "[has(self.secretKeyRef), has(self.configMapKeyRef), has(self.fieldRef), has(self.resourceFieldRef)].filter(x, x).size() == 1"
                            message: exactly one of secretKeyRef, configMapKeyRef, fieldRef and resourceFieldRef must be given
                        properties:
                          secretKeyRef:
                            type: object
                            description: Selects a key of a Secret.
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
                                description: Key to read.
                                pattern: ^[-._a-zA-Z0-9]+$
                                minLength: 1
                                maxLength: 253
                              optional:
                                type: boolean
                                description: Whether the pod may start if the Secret or the key is missing.
                          configMapKeyRef:
                            type: object
                            description: Selects a key of a ConfigMap.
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
                                description: Key to read.
                                pattern: ^[-._a-zA-Z0-9]+$
                                minLength: 1
                                maxLength: 253
                              optional:
                                type: boolean
                                description: Whether the pod may start if the ConfigMap or the key is missing.
                          fieldRef:
                            type: object
                            description: Selects a field of the pod.
                            required:
                              - fieldPath
                            properties:
                              fieldPath:
                                type: string
                                description: Path of the field, such as `metadata.name`.
                                minLength: 1
                                maxLength: 256
                          resourceFieldRef:
                            type: object
                            description: Selects a resource request or limit of the `engine` container.
                            required:
                              - resource
                            properties:
                              resource:
                                type: string
                                description: Resource to select, such as `limits.memory`.
                                minLength: 1
                                maxLength: 128
                              divisor:
                                description: Unit of the value. Defaults to 1.
                                pattern: ^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]+)?$
                                maxLength: 40
                                x-kubernetes-int-or-string: true
                imagePullSecrets:
                  type: array
                  description: Secrets used to pull images. Changing it triggers a rolling update.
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
                  description: Security context of the member pods. They run as non-root, without privileges or capabilities, unless podTemplate overrides this. Changing it triggers a rolling update.
                  properties:
                    runAsUser:
                      type: integer
                      description: User ID that Hazelcast runs as. Must not be 0. Defaults to 1000.
                      minimum: 1
                      maximum: 2147483647
                      format: int32
                    runAsGroup:
                      type: integer
                      description: Primary group ID that Hazelcast runs as. Defaults to 1000.
                      minimum: 0
                      maximum: 2147483647
                      format: int32
                    fsGroup:
                      type: integer
                      description: Group ID that owns the volumes. Defaults to 1000.
                      minimum: 0
                      maximum: 2147483647
                      format: int32
                    fsGroupChangePolicy:
                      type: string
                      description: When volume ownership is changed. Defaults to OnRootMismatch.
                      enum:
                        - OnRootMismatch
                        - Always
                    supplementalGroups:
                      type: array
                      description: Additional group IDs.
                      maxItems: 16
                      x-kubernetes-list-type: set
                      items:
                        type: integer
                        minimum: 0
                        maximum: 2147483647
                        format: int32
                    seccompProfile:
                      type: object
                      description: Seccomp profile. Defaults to RuntimeDefault.
                      required:
                        - type
                      x-kubernetes-validations:
                        - rule: (self.type == 'Localhost') == has(self.localhostProfile)
                          message: localhostProfile must be given with type Localhost, and only then
                      properties:
                        type:
                          type: string
                          description: RuntimeDefault uses the container runtime's profile. Localhost uses a file on the node.
                          enum:
                            - RuntimeDefault
                            - Localhost
                        localhostProfile:
                          type: string
                          description: Path of the profile, relative to the kubelet's seccomp directory. Required with Localhost.
                          minLength: 1
                          maxLength: 1024
                containerSecurityContext:
                  type: object
                  description: Security context of the `engine` container. It overrides podSecurityContext. Changing it triggers a rolling update.
                  properties:
                    runAsUser:
                      type: integer
                      description: User ID of the container. Must not be 0. Defaults to the value in podSecurityContext.
                      minimum: 1
                      maximum: 2147483647
                      format: int32
                    runAsGroup:
                      type: integer
                      description: Primary group ID of the container. Defaults to the value in podSecurityContext.
                      minimum: 0
                      maximum: 2147483647
                      format: int32
                    readOnlyRootFilesystem:
                      type: boolean
                      description: Whether the root filesystem is read-only. Defaults to true.
                    seccompProfile:
                      type: object
                      description: Seccomp profile. Defaults to the value in podSecurityContext.
                      required:
                        - type
                      x-kubernetes-validations:
                        - rule: (self.type == 'Localhost') == has(self.localhostProfile)
                          message: localhostProfile must be given with type Localhost, and only then
                      properties:
                        type:
                          type: string
                          description: RuntimeDefault uses the container runtime's profile. Localhost uses a file on the node.
                          enum:
                            - RuntimeDefault
                            - Localhost
                        localhostProfile:
                          type: string
                          description: Path of the profile, relative to the kubelet's seccomp directory. Required with Localhost.
                          minLength: 1
                          maxLength: 1024
                podTemplate:
                  type: object
                  description: Additional settings for the member pods. The template overrides the operator's defaults, and other fields of this spec override the template. Fields that the operator manages are rejected. The pods must satisfy the namespace's Pod Security level. Changing it triggers a rolling update.
                  properties:
                    metadata:
                      type: object
                      description: Additional labels and annotations for the member pods. Changing it triggers a rolling update.
                      properties:
                        labels:
                          type: object
                          description: Labels to add.
                          maxProperties: 64
                          x-kubernetes-validations:
                            - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                              message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", optionally after a DNS name and "/"
                            - rule: "!self.exists(k, k.startsWith('jet-operator.io/') || k == 'app.kubernetes.io/managed-by')"
                              message: "podTemplate.metadata.labels: keys below jet-operator.io/ and app.kubernetes.io/managed-by belong to the operator"
                              reason: FieldValueForbidden
                          additionalProperties:
                            type: string
                            pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9])?$
                            maxLength: 63
                        annotations:
                          type: object
                          description: Annotations to add.
                          maxProperties: 64
                          x-kubernetes-validations:
                            - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                              message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", optionally after a DNS name and "/"
                            - rule: "!self.exists(k, k.startsWith('jet-operator.io/') || k == 'app.kubernetes.io/managed-by')"
                              message: "podTemplate.metadata.annotations: keys below jet-operator.io/ and app.kubernetes.io/managed-by belong to the operator"
                              reason: FieldValueForbidden
                          additionalProperties:
                            type: string
                            maxLength: 16384
                    spec:
                      type: object
                      description: Accepts any pod spec field. If Kubernetes does not recognize a field, status reports it and the template is not applied to any pod.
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
                          message: "podTemplate.spec.restartPolicy belongs to the operator: members must run until the operator stops them"
                          reason: FieldValueForbidden
                        - rule: "!has(self.activeDeadlineSeconds)"
                          message: "podTemplate.spec.activeDeadlineSeconds belongs to the operator: members must run until the operator stops them"
                          reason: FieldValueForbidden
                        - rule: "!has(self.enableServiceLinks)"
                          message: "podTemplate.spec.enableServiceLinks belongs to the operator: the engine would take such variables for its configuration"
                          reason: FieldValueForbidden
                      properties:
                        containers:
                          type: array
                          description: Sidecars, and additions to the `engine` container (volumeMounts, envFrom, lifecycle, ports and probe thresholds). A container without a securityContext runs without capabilities.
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
                                message: "restartPolicy of the container engine belongs to the operator: members must run until the operator stops them"
                                reason: FieldValueForbidden
                              - rule: "!(self.name == 'engine' && has(self.terminationMessagePath))"
                                message: "terminationMessagePath of the container engine belongs to the operator: the status uses it to report why a member exited"
                                reason: FieldValueForbidden
                              - rule: "!(self.name == 'engine' && has(self.terminationMessagePolicy))"
                                message: "terminationMessagePolicy of the container engine belongs to the operator: the status uses it to report why a member exited"
                                reason: FieldValueForbidden
                              - rule: "!(self.name == 'engine' && has(self.startupProbe) && (has(self.startupProbe.exec) || has(self.startupProbe.httpGet) || has(self.startupProbe.tcpSocket) || has(self.startupProbe.grpc)))"
                                message: "startupProbe of the container engine: the operator manages the handler; set only timings and thresholds"
                                reason: FieldValueForbidden
                              - rule: "!(self.name == 'engine' && has(self.livenessProbe) && (has(self.livenessProbe.exec) || has(self.livenessProbe.httpGet) || has(self.livenessProbe.tcpSocket) || has(self.livenessProbe.grpc)))"
                                message: "livenessProbe of the container engine: the operator manages the handler; set only timings and thresholds"
                                reason: FieldValueForbidden
                              - rule: "!(self.name == 'engine' && has(self.readinessProbe) && (has(self.readinessProbe.exec) || has(self.readinessProbe.httpGet) || has(self.readinessProbe.tcpSocket) || has(self.readinessProbe.grpc)))"
                                message: "readinessProbe of the container engine: the operator manages the handler; set only timings and thresholds"
                                reason: FieldValueForbidden
                              - rule: "!(self.name == 'engine' && has(self.volumeMounts) && self.volumeMounts.exists(m, m.mountPath.matches('^/(((etc|var|opt|tmp|usr|bin|lib)|opt/hazelcast(-jet)?(/(bin|lib|config|logs))?)/?|((etc|var)/hazelcast|opt/jet-operator)(/.*)?)?$')))"
                                message: "a mount would hide a directory of the engine: choose another mountPath, or use spec.classPath for jars"
                                reason: FieldValueForbidden
                                messageExpression: "'a mount would hide a directory of the engine at %s: choose another mountPath, or use spec.classPath for jars'.format([self.volumeMounts.filter(m, m.mountPath.matches('^/(((etc|var|opt|tmp|usr|bin|lib)|opt/hazelcast(-jet)?(/(bin|lib|config|logs))?)/?|((etc|var)/hazelcast|opt/jet-operator)(/.*)?)?$'))[0].mountPath])"
                            properties:
                              name:
                                type: string
                                description: Use `engine` to extend the Hazelcast container. Any other name defines a sidecar.
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                minLength: 1
                                maxLength: 63
                              image:
                                type: string
                                description: "Cannot be set for the `engine` container: use spec.image, or give a sidecar another name."
                                maxLength: 4096
                              imagePullPolicy:
                                type: string
                                description: "Cannot be set for the `engine` container: use spec.image.pullPolicy."
                                maxLength: 4096
                              command:
                                type: array
                                description: "Cannot be set for the `engine` container: the operator starts the engine; use spec.jvm.options, or an init container."
                                maxItems: 256
                                x-kubernetes-list-type: atomic
                                items:
                                  type: string
                                  maxLength: 65536
                              args:
                                type: array
                                description: "Cannot be set for the `engine` container: the operator starts the engine; use spec.jvm.options, or an init container."
                                maxItems: 256
                                x-kubernetes-list-type: atomic
                                items:
                                  type: string
                                  maxLength: 65536
                              env:
                                type: array
                                description: "Cannot be set for the `engine` container: use spec.env."
                                maxItems: 256
                                x-kubernetes-list-type: atomic
                                items:
                                  type: object
                                  maxProperties: 64
                                  x-kubernetes-preserve-unknown-fields: true
                              resources:
                                type: object
                                description: "Cannot be set for the `engine` container: use spec.resources."
                                maxProperties: 64
                                x-kubernetes-preserve-unknown-fields: true
                              restartPolicy:
                                type: string
                                description: "Cannot be set for the `engine` container: members must run until the operator stops them."
                                maxLength: 4096
                              terminationMessagePath:
                                type: string
                                description: "Cannot be set for the `engine` container: the status uses it to report why a member exited."
                                maxLength: 4096
                              terminationMessagePolicy:
                                type: string
                                description: "Cannot be set for the `engine` container: the status uses it to report why a member exited."
                                maxLength: 4096
                              startupProbe:
                                type: object
                                description: As in a pod spec. For the `engine` container, only timings and thresholds may be set.
                                maxProperties: 64
                                properties:
                                  exec:
                                    type: object
                                    description: As in a pod spec.
                                    maxProperties: 64
                                    x-kubernetes-preserve-unknown-fields: true
                                  httpGet:
                                    type: object
                                    description: As in a pod spec.
                                    maxProperties: 64
                                    x-kubernetes-preserve-unknown-fields: true
                                  tcpSocket:
                                    type: object
                                    description: As in a pod spec.
                                    maxProperties: 64
                                    x-kubernetes-preserve-unknown-fields: true
                                  grpc:
                                    type: object
                                    description: As in a pod spec.
                                    maxProperties: 64
                                    x-kubernetes-preserve-unknown-fields: true
                                x-kubernetes-preserve-unknown-fields: true
                              livenessProbe:
                                type: object
                                description: As in a pod spec. For the `engine` container, only timings and thresholds may be set.
                                maxProperties: 64
                                properties:
                                  exec:
                                    type: object
                                    description: As in a pod spec.
                                    maxProperties: 64
                                    x-kubernetes-preserve-unknown-fields: true
                                  httpGet:
                                    type: object
                                    description: As in a pod spec.
                                    maxProperties: 64
                                    x-kubernetes-preserve-unknown-fields: true
                                  tcpSocket:
                                    type: object
                                    description: As in a pod spec.
                                    maxProperties: 64
                                    x-kubernetes-preserve-unknown-fields: true
                                  grpc:
                                    type: object
                                    description: As in a pod spec.
                                    maxProperties: 64
                                    x-kubernetes-preserve-unknown-fields: true
                                x-kubernetes-preserve-unknown-fields: true
                              readinessProbe:
                                type: object
                                description: As in a pod spec. For the `engine` container, only timings and thresholds may be set.
                                maxProperties: 64
                                properties:
                                  exec:
                                    type: object
                                    description: As in a pod spec.
                                    maxProperties: 64
                                    x-kubernetes-preserve-unknown-fields: true
                                  httpGet:
                                    type: object
                                    description: As in a pod spec.
                                    maxProperties: 64
                                    x-kubernetes-preserve-unknown-fields: true
                                  tcpSocket:
                                    type: object
                                    description: As in a pod spec.
                                    maxProperties: 64
                                    x-kubernetes-preserve-unknown-fields: true
                                  grpc:
                                    type: object
                                    description: As in a pod spec.
                                    maxProperties: 64
                                    x-kubernetes-preserve-unknown-fields: true
                                x-kubernetes-preserve-unknown-fields: true
                              ports:
                                type: array
                                description: As in a pod spec. To allow traffic to these ports, add your own NetworkPolicy.
                                maxItems: 32
                                x-kubernetes-list-type: atomic
                                items:
                                  type: object
                                  maxProperties: 64
                                  required:
                                    - containerPort
                                  x-kubernetes-validations:
                                    - rule: self.containerPort != 5701 && !(has(self.name) && self.name in ['member', 'metrics'])
                                      message: "port 5701 and the names member and metrics are reserved for the engine: choose another"
                                      reason: FieldValueForbidden
                                  properties:
                                    name:
                                      type: string
                                      description: As in a pod spec.
                                      minLength: 1
                                      maxLength: 15
                                    containerPort:
                                      type: integer
                                      description: As in a pod spec.
                                      minimum: 1
                                      maximum: 65535
                                      format: int32
                                  x-kubernetes-preserve-unknown-fields: true
                              volumeMounts:
                                type: array
                                description: As in a pod spec.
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
                                      description: Absolute path without `.` or `..` segments.
                                      pattern: ^(\/\.?[^/.][^/]*)*\/?$
                                      minLength: 1
                                      maxLength: 256
                                  x-kubernetes-preserve-unknown-fields: true
                            x-kubernetes-preserve-unknown-fields: true
                        initContainers:
                          type: array
                          description: Init containers, which run before those of the operator. With restartPolicy Always, an init container is a sidecar that stops after Hazelcast.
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
                                description: As in a pod spec.
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                minLength: 1
                                maxLength: 63
                              image:
                                type: string
                                description: As in a pod spec.
                                maxLength: 4096
                            x-kubernetes-preserve-unknown-fields: true
                        volumes:
                          type: array
                          description: Additional volumes.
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
                                description: As in a pod spec.
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                minLength: 1
                                maxLength: 63
                            x-kubernetes-preserve-unknown-fields: true
                        terminationGracePeriodSeconds:
                          type: integer
                          description: Grace period of the pod. Defaults to 660. A departing member has this time minus 60 seconds to hand over its partitions or be saved.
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
                          description: "Not allowed: members must run until the operator stops them."
                          maxLength: 4096
                        activeDeadlineSeconds:
                          type: integer
                          description: "Not allowed: members must run until the operator stops them."
                          format: int64
                        enableServiceLinks:
                          type: boolean
                          description: "Not allowed: the engine would take such variables for its configuration."
                      x-kubernetes-preserve-unknown-fields: true
                serviceAccount:
                  type: object
                  description: Settings for the ServiceAccount that the operator creates for the members. To use your own, set podTemplate.spec.serviceAccountName. Changing it triggers a rolling update, because a pod receives its identity when it is created.
                  properties:
                    annotations:
                      type: object
                      description: Annotations to add, for example for a cloud workload identity.
                      maxProperties: 64
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                          message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", optionally after a DNS name and "/"
                      additionalProperties:
                        type: string
                        maxLength: 16384
                classPath:
                  type: array
                  description: Classes and JARs to add to each member's class path before Hazelcast starts. Each entry adds its directory and the JARs in it, in list order. Changing it triggers a rolling update.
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
                        description: Name of the entry, used in status messages.
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        minLength: 1
                        maxLength: 40
                      image:
                        type: object
                        description: Copies a directory from a container image. The image is pulled with imagePullSecrets.
                        required:
                          - reference
                          - path
                        properties:
                          reference:
                            type: string
                            description: Image reference with a tag or digest. The image must contain `cp`.
                            pattern: ^[a-z0-9][-\w.:/@]*$
                            minLength: 1
                            maxLength: 512
                          path:
                            type: string
                            description: Directory in the image, such as /jars.
                            pattern: ^\/[-+\w][-+.\w]*(\/[-+\w][-+.\w]*)*\/?$
                            minLength: 1
                            maxLength: 512
                      configMap:
                        type: object
                        description: Uses the keys of a ConfigMap (at most 1 MiB) as files. Editing the ConfigMap does not restart members, so use a new name for new content.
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
                        description: Uses a PVC that all members can mount at once (ReadOnlyMany or ReadWriteMany).
                        required:
                          - claimName
                        properties:
                          claimName:
                            type: string
                            description: Name of the PVC.
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                            minLength: 1
                            maxLength: 253
                          path:
                            type: string
                            description: Directory on the volume, such as jars/v2. Defaults to the root.
                            pattern: ^[-+\w][-+.\w]*(\/[-+\w][-+.\w]*)*\/?$
                            minLength: 1
                            maxLength: 512
                      url:
                        type: string
                        description: URL of a JAR that needs no authentication. Every new pod downloads it and cannot start while it is unavailable.
                        pattern: ^https?:\/\/[^\s/@]+\/\S+$
                        minLength: 1
                        maxLength: 2048
                      sha256:
                        type: string
                        description: SHA-256 checksum of the JAR at url, as printed by `sha256sum`.
                        pattern: ^[0-9a-fA-F]{64}$
                        minLength: 1
                        maxLength: 64
                service:
                  type: object
                  description: The Service that clients connect to. It has the name of the JetCluster and uses port 5701. Changes take effect immediately.
                  default:
                    type: ClusterIP
                  properties:
                    type:
                      type: string
                      description: Type of the client Service. Clients outside Kubernetes must also be listed in network.clients.
                      default: ClusterIP
                      enum:
                        - ClusterIP
                        - NodePort
                        - LoadBalancer
                    externalTrafficPolicy:
                      type: string
                      description: Traffic policy for types NodePort and LoadBalancer. Local preserves the client's source address, so that network.clients can match it, and only nodes that run a member accept connections. With Cluster, the default, members may see a node's address instead.
                      enum:
                        - Cluster
                        - Local
                    annotations:
                      type: object
                      description: Annotations for the client Service, for example to configure a load balancer.
                      maxProperties: 64
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                          message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", optionally after a DNS name and "/"
                      additionalProperties:
                        type: string
                        maxLength: 16384
                externalAccess:
                  type: object
                  description: Exposes each member through its own Service, `<name>-<ordinal>-external`. Clients outside Kubernetes must set the property hazelcast.discovery.public.ip.enabled and be allowed by an `ipBlock` in network.clients. Clients inside Kubernetes keep using pod addresses. Requires the Helm value rbac.externalAccess. Adding or removing it triggers a rolling update, which waits until every Service has an address.
                  required:
                    - type
                  x-kubernetes-validations:
                    - rule: "self.type == 'NodePort' ? !has(self.loadBalancerClass) : !has(self.nodeAddress)"
                      message: nodeAddress requires type NodePort, and loadBalancerClass requires type LoadBalancer
                  properties:
                    type:
                      type: string
                      description: Type of each member's Service. Changing it gives the members new addresses and triggers a rolling update. A change from LoadBalancer to NodePort removes the old addresses immediately, so external clients are disconnected until the members have restarted.
                      enum:
                        - NodePort
                        - LoadBalancer
                    nodeAddress:
                      type: string
                      description: Node address that a member advertises to clients with type NodePort. Defaults to InternalIP. ExternalIP requires the Helm value rbac.nodes. Changing it triggers a rolling update.
                      enum:
                        - InternalIP
                        - ExternalIP
                    loadBalancerClass:
                      type: string
                      description: Load balancer implementation to use with type LoadBalancer, as in a Service.
                      pattern: ^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?\/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$
                      minLength: 1
                      maxLength: 317
                    annotations:
                      type: object
                      description: Annotations for each member's Service, for example to configure load balancers.
                      maxProperties: 64
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches(r'^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]$'))
                          message: every key must be a name of at most 63 letters, digits, "-", "_" and ".", optionally after a DNS name and "/"
                      additionalProperties:
                        type: string
                        maxLength: 16384
                monitoring:
                  type: object
                  description: Settings for Hazelcast's metrics and for the load signals of jobs.
                  default:
                    engineMetricsPort: 8080
                  properties:
                    engineMetricsPort:
                      type: integer
                      description: Port on which each member serves Prometheus metrics. Changing it triggers a rolling update.
                      default: 8080
                      minimum: 1024
                      maximum: 65535
                      x-kubernetes-validations:
                        - rule: self != 5701
                          message: port 5701 is reserved for members and clients
                      format: int32
                    loadSignals:
                      type: object
                      description: If set, even to {}, the operator samples each job's throughput, queue fill and watermark lag every 15 seconds. It publishes them as metrics and in status.load, and adds the JobsKeepingUp condition. Changes take effect immediately.
                      properties:
                        windowSeconds:
                          type: integer
                          description: Length of the period in which a job's queues must be mostly full before it counts as falling behind.
                          default: 300
                          minimum: 30
                          maximum: 3600
                          format: int32
                logLevel:
                  type: string
                  description: Log level of the members. It changes without a restart.
                  enum:
                    - ERROR
                    - WARN
                    - INFO
                    - DEBUG
                    - TRACE
                resourceUpload:
                  type: boolean
                  description: Whether clients may upload the classes of their jobs. Changing it triggers a rolling update.
                  default: true
            status:
              type: object
              description: Observed state of the cluster. It does not change while the cluster is in a steady state.
              properties:
                observedGeneration:
                  type: integer
                  description: The metadata.generation that this status is based on, or -1 until the operator has seen the JetCluster.
                  minimum: -1
                  format: int64
                replicas:
                  type: integer
                  description: Current replica count of the StatefulSet.
                  minimum: 0
                  maximum: 2147483647
                  format: int32
                selector:
                  type: string
                  description: Label selector for the member pods, used by the scale subresource.
                  maxLength: 1024
                version:
                  type: string
                  description: Hazelcast version that the cluster runs or is changing to.
                  maxLength: 128
                inEffect:
                  type: object
                  description: The values in effect for settings whose defaults the operator chooses.
                  properties:
                    backupSchedule:
                      type: string
                      description: When backups are taken, or `Never`. Absent unless the mode is `Archive`.
                      maxLength: 1024
                    resources:
                      type: object
                      description: Compute resources in the members' pod template. A LimitRange may add to them.
                      properties:
                        requests:
                          type: object
                          description: Resources reserved for each member.
                          maxProperties: 16
                          additionalProperties:
                            type: string
                            maxLength: 1024
                        limits:
                          type: object
                          description: Resource limits of each member.
                          maxProperties: 16
                          additionalProperties:
                            type: string
                            maxLength: 1024
                tls:
                  type: object
                  description: Set while the cluster has TLS. The condition TlsInEffect shows whether the members have applied it.
                  required:
                    - stage
                  properties:
                    stage:
                      type: string
                      description: The setting that the members have been given.
                      enum:
                        - Accepted
                        - Preferred
                        - RequiredOfMembers
                        - Required
                    expiresAt:
                      type: string
                      description: When the first certificate expires, unless it is renewed.
                      format: date-time
                      maxLength: 64
                    authorities:
                      type: array
                      description: The certificates of the trusted CAs, the current one first.
                      maxItems: 16
                      x-kubernetes-list-type: atomic
                      items:
                        type: string
                        maxLength: 4096
                    firstUid:
                      type: string
                      description: UID of the JetCluster that the CA was made for.
                      maxLength: 1024
                    plainClients:
                      type: array
                      description: Addresses of up to 20 clients that are connected without TLS.
                      maxItems: 20
                      x-kubernetes-list-type: atomic
                      items:
                        type: string
                        maxLength: 1024
                readyMembers:
                  type: integer
                  description: Number of members whose pod is ready.
                  minimum: 0
                  maximum: 2147483647
                  format: int32
                updatedMembers:
                  type: integer
                  description: Number of members with the current pod template and settings.
                  minimum: 0
                  maximum: 2147483647
                  format: int32
                members:
                  type: array
                  description: Last observed state of each member.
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
                        description: Hazelcast member UUID.
                        maxLength: 128
                      address:
                        type: string
                        description: IP address of the pod.
                        maxLength: 1024
                      zone:
                        type: string
                        description: Zone that Hazelcast has recorded for the member. Set only with spec.zoneAware.
                        maxLength: 1024
                      publicAddress:
                        type: string
                        description: Address that the member advertises to clients outside Kubernetes. Set only with spec.externalAccess.
                        maxLength: 1024
                      state:
                        type: string
                        description: Joined, Joining, Leaving, or Unknown if the member does not respond.
                        maxLength: 128
                      master:
                        type: boolean
                        description: Whether the member is the master, which is the oldest member in its member list.
                      safe:
                        type: boolean
                        description: Whether the member reports that all partition backups are in place and no partition is migrating.
                      lacksJobClassesPatch:
                        type: boolean
                        description: Set if the member lacks the operator's patch for job state whose classes are not Serializable.
                      lacksKafkaPatch:
                        type: boolean
                        description: Set if the member lacks the operator's corrections for Kafka jobs with default settings.
                      agentVersion:
                        type: integer
                        description: Version of its agent, or 0 if a correction of jobs is off.
                        minimum: 0
                        format: int64
                views:
                  type: array
                  description: The different member lists (views) that members report. Set only when members disagree, as in a split brain.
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
                        description: Pods that report this view.
                        maxItems: 99
                        x-kubernetes-list-type: atomic
                        items:
                          type: string
                          maxLength: 1024
                clusterId:
                  type: string
                  description: Hazelcast cluster ID when all members were last seen together. If it changes without a stop, all state was lost.
                  maxLength: 128
                clusterState:
                  type: string
                  description: Hazelcast cluster state, such as ACTIVE. Lists several states if members disagree.
                  maxLength: 1024
                quorum:
                  type: object
                  description: Shows whether enough members are connected.
                  required:
                    - base
                    - needed
                    - live
                  properties:
                    base:
                      type: integer
                      description: "Cluster size that the quorum is based on: the largest size since the last completed scale-down."
                      minimum: 0
                      maximum: 2147483647
                      format: int32
                    needed:
                      type: integer
                      description: "Number of members needed for a quorum: more than half of base, or what neededBy needs."
                      minimum: 0
                      maximum: 2147483647
                      format: int32
                    neededBy:
                      type: string
                      description: The job or split-brain protection that needs more than a majority.
                      maxLength: 1024
                    live:
                      type: integer
                      description: Number of data members in the largest view.
                      minimum: 0
                      maximum: 2147483647
                      format: int32
                quorumSummary:
                  type: string
                  description: Live members and quorum base, such as `3 of 3` or `3 of 3, 3 needed`.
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
                        description: Hazelcast job ID.
                        maxLength: 128
                      name:
                        type: string
                        description: Name of the job, if it has one.
                        maxLength: 1024
                      status:
                        type: string
                        description: Job status as Hazelcast reports it, such as RUNNING. The operator adds UNKNOWN (the job list cannot be read) and VANISHED (the job disappeared without ending).
                        maxLength: 128
                      protected:
                        type: boolean
                        description: Whether the job has split-brain protection.
                      quorum:
                        type: integer
                        description: Number of members that a protected job needs in order to run.
                        minimum: 0
                        maximum: 2147483647
                        format: int32
                      losesStateOnRestart:
                        type: boolean
                        description: Set if the job has no processing guarantee and has a stage that may hold state.
                      reason:
                        type: string
                        description: Why the job is not running.
                        maxLength: 4096
                      suspendedBy:
                        type: string
                        description: "What suspended the job: `Request` (a user or the operator) or `Engine` (Hazelcast, after a failure)."
                        maxLength: 128
                      snapshot:
                        type: object
                        description: Whether the job's snapshots contain all of its state. Set only for jobs with large state.
                        required:
                          - state
                        properties:
                          state:
                            type: string
                            description: Complete, Incomplete (Hazelcast is losing snapshot entries) or Unchecked.
                            maxLength: 128
                          emitted:
                            type: integer
                            description: Number of entries that the job wrote to the checked snapshots. Set when Incomplete.
                            minimum: 0
                            format: int64
                          stored:
                            type: integer
                            description: Number of those entries that Hazelcast stored. Set when Incomplete.
                            minimum: 0
                            format: int64
                savedJobs:
                  type: array
                  description: The jobs in the archive of a stopped or starting cluster, at most 100.
                  maxItems: 100
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - id
                  items:
                    type: object
                    required:
                      - id
                    properties:
                      id:
                        type: string
                        description: Hazelcast job ID.
                        maxLength: 128
                      name:
                        type: string
                        description: Name of the job, if it has one.
                        maxLength: 1024
                jobsListedAt:
                  type: string
                  description: When the job list was last read from Hazelcast, to within a day. Hazelcast forgets finished jobs after a week, so an older list is not used to detect lost jobs.
                  format: date-time
                  maxLength: 64
                jobsSummary:
                  type: string
                  description: Running and active streaming jobs, such as `4/4`.
                  maxLength: 128
                load:
                  type: object
                  description: Load signals. Set only with spec.monitoring.loadSignals or spec.autoscaling.
                  required:
                    - jobs
                  properties:
                    jobs:
                      type: array
                      description: Load of each active job that is not suspended, at most 100.
                      maxItems: 100
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - id
                      items:
                        type: object
                        required:
                          - id
                          - state
                        properties:
                          id:
                            type: string
                            description: Hazelcast job ID, as in status.jobs.
                            maxLength: 128
                          state:
                            type: string
                            description: KeepingUp, CatchingUp (a falling lag), FallingBehind (a high lag that is not falling), BackPressured (full queues and no watermark) or Unknown (too few samples, or no lag to judge by).
                            maxLength: 128
                          slowStage:
                            type: string
                            description: The vertex that causes back-pressure, if the queues are full.
                            maxLength: 1024
                          measurements:
                            type: object
                            description: Rounded measurements. They are refreshed every five minutes, after one minute if they have changed a lot, and whenever a job's state changes.
                            required:
                              - sampledAt
                              - itemsPerSecond
                              - queueFillPercent
                            properties:
                              sampledAt:
                                type: string
                                description: When the measurements were sampled.
                                format: date-time
                                maxLength: 64
                              itemsPerSecond:
                                type: integer
                                description: Rate at which items leave the job's sources.
                                minimum: 0
                                format: int64
                              queueFillPercent:
                                type: integer
                                description: How full the input queues of the fullest processor are.
                                minimum: 0
                                maximum: 100
                                format: int32
                              kafkaLag:
                                type: array
                                description: The lag of each Kafka source.
                                maxItems: 16
                                x-kubernetes-list-type: atomic
                                items:
                                  type: object
                                  required:
                                    - source
                                  properties:
                                    source:
                                      type: string
                                      description: Name of the stage.
                                      maxLength: 1024
                                    records:
                                      type: integer
                                      description: Records that it has yet to fetch. Absent if the brokers do not answer.
                                      minimum: 0
                                      format: int64
                              catchUpSeconds:
                                type: integer
                                description: Estimated time until a falling Kafka lag is gone.
                                minimum: 0
                                format: int64
                              lagSeconds:
                                type: integer
                                description: How far the slowest watermark is behind the clock. Omitted if the job is idle or has no watermark.
                                minimum: 0
                                format: int64
                autoscaling:
                  type: object
                  description: The recommended size. Set only with spec.autoscaling.
                  required:
                    - members
                    - recommendedMembers
                    - reason
                    - message
                    - time
                  properties:
                    members:
                      type: integer
                      description: Size that the cluster has or is changing to.
                      minimum: 0
                      format: int64
                    recommendedMembers:
                      type: integer
                      description: Size that the cluster should have.
                      minimum: 0
                      format: int64
                    reason:
                      type: string
                      description: Reason for the recommendation, such as Overloaded or HotKey.
                      maxLength: 128
                    message:
                      type: string
                      description: The numbers behind the recommendation, and any remedy.
                      maxLength: 4096
                    signal:
                      type: string
                      description: What those numbers measure, such as Cpu or Heap.
                      maxLength: 128
                    time:
                      type: string
                      description: When those numbers were measured.
                      format: date-time
                      maxLength: 64
                    job:
                      type: string
                      description: The job that decides the size.
                      maxLength: 1024
                    stage:
                      type: string
                      description: The stage that limits that job.
                      maxLength: 1024
                    warning:
                      type: string
                      description: Settings that do not suit autoscaling.
                      maxLength: 4096
                    lastChange:
                      type: object
                      description: The last change of size.
                      required:
                        - from
                        - to
                        - time
                        - message
                      properties:
                        from:
                          type: integer
                          description: Size before the change.
                          minimum: 0
                          format: int64
                        to:
                          type: integer
                          description: Size after the change.
                          minimum: 0
                          format: int64
                        time:
                          type: string
                          description: When the change began.
                          format: date-time
                          maxLength: 64
                        message:
                          type: string
                          description: Why the size changed.
                          maxLength: 4096
                    underusedSince:
                      type: string
                      description: Since when fewer members would have been enough.
                      format: date-time
                      maxLength: 64
                    sufficientMembers:
                      type: integer
                      description: Smallest size that has been enough since then.
                      minimum: 0
                      format: int64
                    delayFactor:
                      type: integer
                      description: Multiplies the delay after a scale-down was undone.
                      minimum: 0
                      format: int64
                    capacities:
                      type: array
                      description: Known limits of jobs.
                      maxItems: 100
                      x-kubernetes-list-type: atomic
                      items:
                        type: object
                        required:
                          - id
                          - itemsPerMinute
                          - members
                          - time
                          - state
                        properties:
                          id:
                            type: string
                            description: ID of the job.
                            maxLength: 128
                          itemsPerMinute:
                            type: integer
                            description: Throughput of the job at its limit.
                            minimum: 0
                            format: int64
                          members:
                            type: integer
                            description: Size of the cluster at that time.
                            minimum: 0
                            format: int64
                          time:
                            type: string
                            description: When it was measured.
                            format: date-time
                            maxLength: 64
                          state:
                            type: string
                            description: Measured, LowerBound, BeforeScaleUp or ScaleUpIneffective.
                            maxLength: 128
                    resourcesHash:
                      type: string
                      description: Identifies the resources that the capacities apply to.
                      maxLength: 128
                jobsToSubmit:
                  type: array
                  description: Jobs that you must resubmit after a change of the Hazelcast minor version, at most 100. An entry is removed when a job with its name is running.
                  maxItems: 100
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    required:
                      - name
                    properties:
                      name:
                        type: string
                        description: Name of the job, or its ID if it had no name.
                        maxLength: 1024
                      snapshot:
                        type: string
                        description: Exported snapshot that holds the job's state; use it as `initialSnapshotName`. Omitted if the job has no saved state, for example because it has no processing guarantee.
                        maxLength: 1024
                      command:
                        type: string
                        description: Command that submits the job. Run it in a pod that can reach the cluster, and replace JAR with your JAR and its arguments.
                        maxLength: 4096
                      statement:
                        type: string
                        description: "For an SQL job: the CREATE JOB statement that starts it from its state."
                        maxLength: 4096
                jobLock:
                  type: object
                  description: The JetJob that holds the cluster's lock while it replaces its job. Scaling, restarts, stops, scheduled backups and evictions wait until it is released.
                  required:
                    - name
                    - uid
                    - token
                  properties:
                    name:
                      type: string
                      description: Name of the JetJob.
                      maxLength: 1024
                    jobName:
                      type: string
                      description: Its `spec.jobName`, if it has one.
                      maxLength: 1024
                    uid:
                      type: string
                      description: UID of the JetJob.
                      maxLength: 1024
                    token:
                      type: string
                      description: The token of the JetJob's `status.lockRequest`.
                      maxLength: 128
                operation:
                  type: object
                  description: The operation in progress.
                  required:
                    - kind
                    - step
                    - startedAt
                  properties:
                    kind:
                      type: string
                      description: Type of operation, such as Form, Grow, Shrink, Roll, Stop or Start.
                      maxLength: 128
                    from:
                      type: integer
                      description: Number of members before the operation.
                      minimum: 0
                      maximum: 2147483647
                      format: int32
                    to:
                      type: integer
                      description: Number of members after the operation.
                      minimum: 0
                      maximum: 2147483647
                      format: int32
                    step:
                      type: string
                      description: Current step.
                      maxLength: 128
                    startedAt:
                      type: string
                      description: When the operation started.
                      format: date-time
                      maxLength: 64
                    stepStartedAt:
                      type: string
                      description: When the current step started.
                      format: date-time
                      maxLength: 64
                    waitingFor:
                      type: string
                      description: What the operation is waiting for.
                      maxLength: 4096
                    progress:
                      type: object
                      description: Progress of saving or restoring an archive. Updated at most every ten seconds.
                      required:
                        - step
                        - entries
                        - entriesTotal
                        - bytes
                        - bytesPerSecond
                      properties:
                        step:
                          type: string
                          description: "Current phase: copying, reading back or restoring."
                          maxLength: 128
                        entries:
                          type: integer
                          description: Number of entries processed so far.
                          minimum: 0
                          format: int64
                        entriesTotal:
                          type: integer
                          description: Total number of entries.
                          minimum: 0
                          format: int64
                        bytes:
                          type: integer
                          description: Bytes of keys and values processed so far.
                          minimum: 0
                          format: int64
                        bytesPerSecond:
                          type: integer
                          description: Average throughput of this phase.
                          minimum: 0
                          format: int64
                        secondsLeft:
                          type: integer
                          description: Estimated time until this phase ends, based on the remaining entries.
                          minimum: 0
                          format: int64
                lastOperation:
                  type: object
                  description: The most recent operation that ended.
                  required:
                    - kind
                    - result
                    - finishedAt
                  properties:
                    kind:
                      type: string
                      description: Type of operation.
                      maxLength: 128
                    result:
                      type: string
                      description: Result of the operation, such as Succeeded.
                      maxLength: 128
                    finishedAt:
                      type: string
                      description: When the operation ended.
                      format: date-time
                      maxLength: 64
                    message:
                      type: string
                      description: Why the operation was aborted. After a stop or a start, lists the data that was dropped and the jobs that could not be suspended.
                      maxLength: 4096
                blockedBy:
                  type: array
                  description: Failed checks that block the operator's next step.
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
                        description: Name of the check that failed.
                        maxLength: 128
                      observed:
                        type: string
                        description: What the operator observed.
                        maxLength: 4096
                      needed:
                        type: string
                        description: What the check requires.
                        maxLength: 4096
                      remedy:
                        type: string
                        description: What you can do to resolve it.
                        maxLength: 4096
                      command:
                        type: string
                        description: "The suggested command. Read the remedy first: it says when to run it and what may be lost."
                        maxLength: 4096
                      remedies:
                        type: array
                        description: Best first. Empty if you can only wait.
                        maxItems: 16
                        x-kubernetes-list-type: atomic
                        items:
                          type: object
                          required:
                            - action
                          properties:
                            action:
                              type: string
                              description: What to do.
                              maxLength: 4096
                            command:
                              type: string
                              description: Its command.
                              maxLength: 4096
                            accepts:
                              type: string
                              description: What it accepts.
                              maxLength: 4096
                            manifest:
                              type: string
                              description: Its line for the manifest.
                              maxLength: 4096
                            role:
                              type: string
                              description: Absent for an alternative.
                              enum:
                                - NextStep
                                - Inspect
                                - LastResort
                                - JobRepair
                      note:
                        type: string
                        description: Holds for all remedies.
                        maxLength: 4096
                      since:
                        type: string
                        description: When the check first failed.
                        format: date-time
                        maxLength: 64
                problems:
                  type: array
                  description: The parts of the messages of conditions.
                  maxItems: 32
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    required:
                      - condition
                      - observed
                      - needed
                      - remedies
                    properties:
                      condition:
                        type: string
                        description: Type of the condition.
                        maxLength: 128
                      observed:
                        type: string
                        description: What the operator observed.
                        maxLength: 4096
                      needed:
                        type: string
                        description: What the check requires.
                        maxLength: 4096
                      note:
                        type: string
                        description: Holds for all remedies.
                        maxLength: 4096
                      remedies:
                        type: array
                        description: Best first. Empty if you can only wait.
                        maxItems: 16
                        x-kubernetes-list-type: atomic
                        items:
                          type: object
                          required:
                            - action
                          properties:
                            action:
                              type: string
                              description: What to do.
                              maxLength: 4096
                            command:
                              type: string
                              description: Its command.
                              maxLength: 4096
                            accepts:
                              type: string
                              description: What it accepts.
                              maxLength: 4096
                            role:
                              type: string
                              description: Absent for an alternative.
                              enum:
                                - NextStep
                                - Inspect
                                - LastResort
                                - JobRepair
                notices:
                  type: array
                  description: What the messages say, as codes.
                  maxItems: 32
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    required:
                      - code
                    properties:
                      code:
                        type: string
                        description: Such as `Split`.
                        maxLength: 128
                      detail:
                        type: string
                        description: Its subject.
                        maxLength: 4096
                acceptances:
                  type: array
                  description: What the operator asks you to accept.
                  maxItems: 64
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    required:
                      - action
                      - value
                      - explainedBy
                    properties:
                      action:
                        type: string
                        description: The action, as `kubectl jet accept` takes it.
                        maxLength: 128
                      value:
                        type: string
                        description: The value of the accept annotation that confirms it.
                        maxLength: 1024
                      explainedBy:
                        type: string
                        description: The check in blockedBy, or the condition, that explains it.
                        maxLength: 128
                usedAcceptances:
                  type: array
                  description: The last used accept value of each action since the spec was edited.
                  maxItems: 64
                  x-kubernetes-list-type: atomic
                  items:
                    type: string
                    maxLength: 1024
                memory:
                  type: object
                  description: The last measurement of the members' heaps. Small changes do not update it.
                  required:
                    - members
                    - fixedBytes
                    - replicaBytes
                  properties:
                    members:
                      type: array
                      description: The members that were measured.
                      maxItems: 99
                      x-kubernetes-list-type: atomic
                      items:
                        type: object
                        required:
                          - name
                          - heapBytes
                          - usedBytes
                        properties:
                          name:
                            type: string
                            description: Name of the pod.
                            maxLength: 1024
                          heapBytes:
                            type: integer
                            description: Maximum size of the heap.
                            minimum: 0
                            format: int64
                          usedBytes:
                            type: integer
                            description: Estimated heap use without garbage, at the moment when jobs take snapshots.
                            minimum: 0
                            format: int64
                    sizedBy:
                      type: object
                      description: The settings that resulted in these heaps.
                      required:
                        - limitBytes
                        - heapPercent
                      properties:
                        limitBytes:
                          type: integer
                          description: The memory limit in the spec, or 0 if there is none.
                          minimum: 0
                          format: int64
                        heapPercent:
                          type: integer
                          description: The value of spec.jvm.heapPercent.
                          minimum: 0
                          format: int64
                    fixedBytes:
                      type: integer
                      description: Heap that each member needs at any cluster size.
                      minimum: 0
                      format: int64
                    possiblyFixedBytes:
                      type: integer
                      description: Further heap of each member that may hold replicated maps, so that more members would not free it.
                      minimum: 0
                      format: int64
                    replicatedMaps:
                      type: object
                      description: The replicated maps, which a joining member requests all at once. Absent if they are small.
                      required:
                        - name
                        - bytes
                      properties:
                        name:
                          type: string
                          description: Name of the one with the most entries.
                          maxLength: 1024
                        bytes:
                          type: integer
                          description: Estimated size of all of them.
                          minimum: 0
                          format: int64
                    largestUnit:
                      type: object
                      description: The largest data that migrates in one piece, such as a queue or a map's partition. Absent if it is small.
                      required:
                        - kind
                        - name
                        - bytes
                        - bufferBytes
                      properties:
                        kind:
                          type: string
                          description: Kind of the data structure, such as queue.
                          maxLength: 1024
                        name:
                          type: string
                          description: Name of the data structure.
                          maxLength: 1024
                        bytes:
                          type: integer
                          description: Estimated serialized size of the unit.
                          minimum: 0
                          format: int64
                        bufferBytes:
                          type: integer
                          description: Additional heap that a member needs while it sends its units.
                          minimum: 0
                          format: int64
                    replicaBytes:
                      type: array
                      description: "Heap that the data takes in the whole cluster: first for the owners, then for each partition backup."
                      maxItems: 7
                      x-kubernetes-list-type: atomic
                      items:
                        type: integer
                        minimum: 0
                        format: int64
                restartedOutOfHeap:
                  type: array
                  description: Pods whose member restarted after it ran out of heap.
                  maxItems: 99
                  x-kubernetes-list-type: atomic
                  items:
                    type: string
                    maxLength: 1024
                notKept:
                  type: array
                  description: Data that a stop would lose, or that was lost if the cluster is stopped. Lists at most 100 items and omits those that match spec.losslessRestart.mayLose.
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
                        description: Kind of item, such as `job`, `queue` or `cache`.
                        maxLength: 128
                      name:
                        type: string
                        description: Name of the item, or the ID of an unnamed job.
                        maxLength: 1024
                      amount:
                        type: integer
                        description: Approximate number of entries, items or tasks, or the value of a counter. Omitted if unknown.
                        format: int64
                archive:
                  type: object
                  description: The newest verified archive or backup, which is what a restore uses. Set only in Archive mode.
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
                      description: Sequence number of the archive on the volume.
                      minimum: 0
                      maximum: 2147483647
                      format: int32
                    digest:
                      type: string
                      description: SHA-256 digest of the manifest.
                      maxLength: 1024
                    verifiedAt:
                      type: string
                      description: When the archive was read back and verified.
                      format: date-time
                      maxLength: 64
                    copiedSince:
                      type: string
                      description: When the backup started. Jobs and maps are as they were at that time or at a later point during the copy. Omitted for an archive that a stop saved.
                      format: date-time
                      maxLength: 64
                    location:
                      type: string
                      description: URL of the copy in object storage, such as `s3://bucket/prefix/generation-…`.
                      maxLength: 4096
                    version:
                      type: string
                      description: Hazelcast version that the data came from. With another minor version, jobs must be resubmitted.
                      maxLength: 128
                    entries:
                      type: integer
                      description: Total number of map entries.
                      minimum: 0
                      format: int64
                    bytes:
                      type: integer
                      description: Total bytes of keys and values.
                      minimum: 0
                      format: int64
                    jobs:
                      type: integer
                      description: Number of streaming jobs.
                      minimum: 0
                      maximum: 2147483647
                      format: int32
                    encryptedWith:
                      type: string
                      description: The key that encrypted the copy. Omitted if it is not encrypted.
                      maxLength: 1024
                    storedBytes:
                      type: integer
                      description: Size of the files on the volume.
                      minimum: 0
                      format: int64
                    seconds:
                      type: integer
                      description: Time taken to copy and verify the data.
                      minimum: 0
                      format: int64
                    bytesPerSecond:
                      type: integer
                      description: Bytes of keys and values per second, including verification.
                      minimum: 0
                      format: int64
                backupInBucket:
                  type: object
                  description: The copy that a recovery from object storage would use. It differs from `archive` until that has been uploaded.
                  required:
                    - copiedSince
                    - location
                  properties:
                    copiedSince:
                      type: string
                      description: When the backup started, or the archive was saved.
                      format: date-time
                      maxLength: 64
                    location:
                      type: string
                      description: URL of the backup, such as `s3://bucket/prefix/generation-…`.
                      maxLength: 4096
                lastRestore:
                  type: object
                  description: The last restore of an earlier state. A start after a stop does not count.
                  required:
                    - from
                    - stateAt
                    - restoredAt
                    - automatic
                  properties:
                    from:
                      type: string
                      description: The restored copy, such as `backup-7`.
                      maxLength: 128
                    stateAt:
                      type: string
                      description: The moment that the cluster went back to.
                      format: date-time
                      maxLength: 64
                    restoredAt:
                      type: string
                      description: When the copy was restored.
                      format: date-time
                      maxLength: 64
                    automatic:
                      type: boolean
                      description: Whether spec.backup.autoRestore began the restore.
                    skipped:
                      type: string
                      description: The newer copies that were not restored, and why.
                      maxLength: 4096
                migration:
                  type: object
                  description: The result of copying spec.restoreFrom.cluster.
                  required:
                    - version
                    - copiedSince
                    - seconds
                    - runningJobs
                    - notCopied
                    - warnings
                  properties:
                    version:
                      type: string
                      description: The source's engine version.
                      maxLength: 1024
                    copiedSince:
                      type: string
                      description: When the copy began.
                      format: date-time
                      maxLength: 64
                    seconds:
                      type: integer
                      description: How long it took.
                      minimum: 0
                      format: int64
                    runningJobs:
                      type: integer
                      description: The number of jobs that were not suspended.
                      minimum: 0
                      format: int64
                    clients:
                      type: integer
                      description: The number of connected clients. Absent if unknown.
                      minimum: 0
                      format: int64
                    notCopied:
                      type: array
                      description: What was left out, as `kind/name`.
                      maxItems: 1000
                      x-kubernetes-list-type: atomic
                      items:
                        type: string
                        maxLength: 4096
                    warnings:
                      type: array
                      description: What to check before you rely on the copy.
                      maxItems: 1000
                      x-kubernetes-list-type: atomic
                      items:
                        type: string
                        maxLength: 4096
                lastBackupFailure:
                  type: object
                  description: Set until a later backup or a restore resolves it.
                  required:
                    - since
                    - message
                  properties:
                    since:
                      type: string
                      description: When backups began to fail.
                      format: date-time
                      maxLength: 64
                    message:
                      type: string
                      description: The latest cause.
                      maxLength: 4096
                    reason:
                      type: string
                      description: Its code, such as `VolumeFull`.
                      maxLength: 128
                pendingTemplate:
                  type: object
                  description: A pod template that has not been applied yet, or not to every pod.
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
                      description: Why the template is pending or which pods lack it, and how to apply it.
                      maxLength: 4096
                conditions:
                  type: array
                  description: Standard Kubernetes conditions, including Ready, Reconciling and Stalled.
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
                        description: Type of the condition, for example Ready.
                        pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*\/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                        maxLength: 316
                      status:
                        type: string
                        description: Status of the condition.
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                      observedGeneration:
                        type: integer
                        description: The metadata.generation that the condition is based on.
                        minimum: 0
                        format: int64
                      lastTransitionTime:
                        type: string
                        description: When `status` last changed.
                        format: date-time
                        maxLength: 64
                      reason:
                        type: string
                        description: Machine-readable reason for the status, in CamelCase.
                        pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                        minLength: 1
                        maxLength: 1024
                      message:
                        type: string
                        description: Human-readable explanation of the status.
                        maxLength: 32768
              default:
                observedGeneration: -1
          x-kubernetes-validations:
            - rule: self.metadata.name.size() <= 40 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
              message: 'metadata.name must have at most 40 characters, begin with a letter a-z, contain only a-z, 0-9 and "-", and not end with "-": pod and host names are derived from it'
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
            - rule: "!has(self.spec.restoreFrom) || !has(self.spec.restoreFrom.cluster) || self.spec.suspend || oldSelf.hasValue() && (!oldSelf.value().spec.suspend || has(self.status) && has(self.status.archive))"
              optionalOldSelf: true
              message: must be true until restoreFrom.cluster has been copied; if you need no copy, remove restoreFrom
              fieldPath: .spec.suspend

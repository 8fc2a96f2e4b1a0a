# Made from src/api by `npm run generate`; edit that.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: jetjobs.jet-operator.io
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: jet-operator.io
  scope: Namespaced
  names:
    kind: JetJob
    listKind: JetJobList
    plural: jetjobs
    singular: jetjob
    shortNames:
      - jj
  versions:
    - name: v1beta1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Cluster
          type: string
          jsonPath: .spec.cluster
          description: The JetCluster that runs the job.
        - name: Phase
          type: string
          jsonPath: .status.phase
          description: The phase of the JetJob.
        - name: Status
          type: string
          jsonPath: .status.jobStatus
          description: The job's status in Hazelcast.
        - name: Revision
          type: integer
          jsonPath: .status.revision
          description: The current revision.
        - name: Restarts
          type: integer
          jsonPath: .status.restarts
          description: How often this revision was resumed after a failure.
        - name: Reason
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].reason
          description: The reason of the Ready condition.
        - name: Data
          type: string
          jsonPath: .status.flow.state
          description: Whether data flows through the job.
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
          description: Time since creation.
        - name: In
          type: integer
          jsonPath: .status.flow.items.in
          description: Items read, with -o wide.
          priority: 1
        - name: Out
          type: integer
          jsonPath: .status.flow.items.out
          description: Items written, with -o wide.
          priority: 1
        - name: Last error
          type: string
          jsonPath: .status.lastError.message
          description: The most recent failure, with -o wide.
          priority: 1
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          type: object
          description: A streaming job in a JetCluster. The operator submits it, and upgrades it from its last snapshot when the spec changes.
          required:
            - spec
          properties:
            apiVersion:
              type: string
              description: Always jet-operator.io/v1beta1.
            kind:
              type: string
              description: Always JetJob.
            metadata:
              type: object
            spec:
              type: object
              description: Desired state of the job.
              required:
                - cluster
              x-kubernetes-validations:
                - rule: has(self.jar) != has(self.sql)
                  message: exactly one of jar and sql must be given
                - rule: "has(self.jobName) ? has(oldSelf.jobName) && self.jobName == oldSelf.jobName : !has(oldSelf.jobName)"
                  message: jobName cannot be added, changed or removed, because it identifies the job with its state
              properties:
                cluster:
                  type: string
                  description: Name of the JetCluster, in the same namespace. It must set `spec.jobs.allowJetJobs`.
                  pattern: ^[a-z]([-a-z0-9]*[a-z0-9])?$
                  minLength: 1
                  maxLength: 40
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: "cluster cannot be changed, because the job's state is in that cluster: create another JetJob"
                jobName:
                  type: string
                  description: The job's name in Hazelcast, if it is not the JetJob's name. Set it to adopt a job whose name Kubernetes does not accept.
                  pattern: ^[^\x00-\x1f\x7f]+$
                  minLength: 1
                  maxLength: 200
                jar:
                  type: object
                  description: A Java program whose `main` method submits exactly one job through `Hazelcast.bootstrappedInstance()`, or `Jet.bootstrappedInstance()` on Jet 4.5.
                  x-kubernetes-validations:
                    - rule: "[has(self.image), has(self.url), has(self.s3), has(self.configMap), has(self.upload)].filter(x, x).size() == 1"
                      message: exactly one of image, url, s3, configMap and upload must be given
                    - rule: has(self.image) == has(self.path)
                      message: path must be given with image, and only then
                    - rule: "!has(self.url) || has(self.sha256)"
                      message: sha256 must be given with url
                    - rule: "!has(self.upload) || has(self.sha256)"
                      message: sha256 must be given with upload
                    - rule: "!has(self.s3) || has(self.sha256)"
                      message: sha256 must be given with s3
                    - rule: "!(has(self.credentialsSecretRef) || has(self.authoritySecretRef)) || has(self.s3) || has(self.url) && self.url.startsWith('https://')"
                      message: credentialsSecretRef and authoritySecretRef need s3 or a url that begins with https://
                  x-kubernetes-map-type: atomic
                  properties:
                    image:
                      type: string
                      description: Image that contains the JAR, with a tag or digest. The image must contain `cp`. Use a new tag for new content, because pushing to the same tag does not create a revision.
                      pattern: ^[a-z0-9][-\w.:/@]*$
                      minLength: 1
                      maxLength: 512
                    path:
                      type: string
                      description: Absolute path of the JAR in the image, such as /jobs/fraud.jar.
                      pattern: ^(\/[-+\w][-+.\w]*)+$
                      minLength: 1
                      maxLength: 512
                    url:
                      type: string
                      description: HTTP or HTTPS URL of the JAR.
                      pattern: ^https?:\/\/[^\s/@]+\/\S+$
                      minLength: 1
                      maxLength: 2048
                    s3:
                      type: object
                      description: Object in Amazon S3 or a compatible store. Without credentialsSecretRef, the serviceAccountName of the cluster's podTemplate must have access to it.
                      required:
                        - bucket
                        - key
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
                        key:
                          type: string
                          description: Key of the object, such as jobs/fraud-1.4.jar.
                          minLength: 1
                          maxLength: 1024
                          x-kubernetes-validations:
                            - rule: "!self.matches(r'(^|/)[.]{0,2}(/|$)|[[:cntrl:]]')"
                              message: must be a relative path such as jobs/fraud-1.4.jar, with single slashes and no . or .. segments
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
                          description: Puts the bucket name in the URL path. Most self-hosted stores need this.
                    credentialsSecretRef:
                      type: object
                      description: Secret for the download. For url, it has the keys username and password, or token. For s3, it has AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and, optionally, AWS_SESSION_TOKEN.
                      required:
                        - name
                      properties:
                        name:
                          type: string
                          description: Name of the Secret, in the JetJob's namespace.
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          minLength: 1
                          maxLength: 253
                    authoritySecretRef:
                      type: object
                      description: Secret with the CA that signed the certificate of the server in url or s3.
                      required:
                        - name
                      properties:
                        name:
                          type: string
                          description: Name of the Secret, in the JetJob's namespace.
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          minLength: 1
                          maxLength: 253
                        key:
                          type: string
                          description: Key that holds the PEM certificates. Defaults to ca.crt.
                          pattern: ^[-._a-zA-Z0-9]+$
                          minLength: 1
                          maxLength: 253
                    upload:
                      type: string
                      description: File name of a JAR that `kubectl jet submit` has stored in the cluster for this JetJob.
                      pattern: ^[-+.\w]+$
                      minLength: 1
                      maxLength: 128
                    sha256:
                      type: string
                      description: SHA-256 checksum of the JAR, as printed by `sha256sum`. Required with url, s3 and upload.
                      pattern: ^[0-9a-fA-F]{64}$
                      minLength: 1
                      maxLength: 64
                    configMap:
                      type: object
                      description: ConfigMap that holds the JAR (at most 1 MiB). Use a new name or key for new content, because editing the ConfigMap does not create a revision, and a rollback needs the previous JAR.
                      required:
                        - name
                        - key
                      properties:
                        name:
                          type: string
                          description: Name of the ConfigMap.
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          minLength: 1
                          maxLength: 253
                        key:
                          type: string
                          description: Key that holds the JAR.
                          pattern: ^[-._a-zA-Z0-9]+$
                          minLength: 1
                          maxLength: 253
                    mainClass:
                      type: string
                      description: Class whose `main` method defines the job. Defaults to `Main-Class` in the JAR's manifest.
                      pattern: ^[A-Za-z_$][\w$]*(\.[A-Za-z_$][\w$]*)*$
                      minLength: 1
                      maxLength: 512
                    arguments:
                      type: array
                      description: Arguments for `main`. They are passed unchanged, without a shell.
                      maxItems: 64
                      x-kubernetes-list-type: atomic
                      items:
                        type: string
                        maxLength: 2048
                sql:
                  type: object
                  description: An SQL job. It needs Hazelcast 5.4 or later.
                  required:
                    - statement
                  properties:
                    mappings:
                      type: array
                      description: Statements that begin with `CREATE OR REPLACE` and define the mappings, views, types and data connections that the job uses. They run in order before each submission. Inside a string literal, `${NAME}` is replaced with that variable of `pod.env`, so that a password can come from a Secret.
                      maxItems: 32
                      x-kubernetes-list-type: atomic
                      items:
                        type: string
                        minLength: 1
                        maxLength: 4096
                    statement:
                      type: string
                      description: The `SINK INTO` or `INSERT INTO` statement that the job runs.
                      minLength: 1
                      maxLength: 16384
                pod:
                  type: object
                  description: The short-lived pod that runs `main` or creates the SQL mappings before a revision is submitted.
                  properties:
                    env:
                      type: array
                      description: Environment variables for `main` and for SQL mappings. The job's stages run in the members and cannot read them. Changing the list creates a revision; editing a referenced Secret or ConfigMap does not.
                      maxItems: 64
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                      items:
                        type: object
                        required:
                          - name
                        x-kubernetes-validations:
                          - rule: has(self.value) != has(self.valueFrom)
                            message: exactly one of value and valueFrom must be given
                        properties:
                          name:
                            type: string
                            description: Name of the variable. Must be unique.
                            pattern: ^[_a-zA-Z][_a-zA-Z0-9]*$
                            minLength: 1
                            maxLength: 253
                          value:
                            type: string
                            description: Literal value.
                            maxLength: 2048
                          valueFrom:
                            type: object
                            description: Source of the value.
                            x-kubernetes-validations:
                              - rule: has(self.secretKeyRef) != has(self.configMapKeyRef)
                                message: exactly one of secretKeyRef and configMapKeyRef must be given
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
                                    description: Name of the Secret, in the JetJob's namespace.
                                    pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                    minLength: 1
                                    maxLength: 253
                                  key:
                                    type: string
                                    description: Key to read.
                                    pattern: ^[-._a-zA-Z0-9]+$
                                    minLength: 1
                                    maxLength: 253
                              configMapKeyRef:
                                type: object
                                description: Selects a key of a ConfigMap.
                                required:
                                  - name
                                  - key
                                properties:
                                  name:
                                    type: string
                                    description: Name of the ConfigMap, in the JetJob's namespace.
                                    pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                    minLength: 1
                                    maxLength: 253
                                  key:
                                    type: string
                                    description: Key to read.
                                    pattern: ^[-._a-zA-Z0-9]+$
                                    minLength: 1
                                    maxLength: 253
                    files:
                      type: array
                      description: Read-only files for `main`, such as a model or a trust store. The members do not have them. Changing the list creates a revision; editing a referenced Secret or ConfigMap does not.
                      maxItems: 16
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - mountPath
                      items:
                        type: object
                        required:
                          - mountPath
                        x-kubernetes-validations:
                          - rule: has(self.configMap) != has(self.secret)
                            message: exactly one of configMap and secret must be given
                        properties:
                          mountPath:
                            type: string
                            description: Absolute path of the directory or file, such as /etc/fraud. Must be unique.
                            pattern: ^(\/\.?[-+\w][-+.\w]*)+$
                            minLength: 1
                            maxLength: 256
                            x-kubernetes-validations:
                              - rule: "!self.matches('^/(bin|etc|etc/passwd|lib|lib64|opt|opt/hazelcast(-jet)?(/bin|/lib)?|tmp|usr|usr/bin|usr/lib|(dev|proc|sys|opt/jet-operator)(/.*)?)$')"
                                message: "must not hide files of the system, Hazelcast or the operator: use a path of your own, such as /etc/fraud"
                          configMap:
                            type: object
                            description: The ConfigMap to mount.
                            required:
                              - name
                            properties:
                              name:
                                type: string
                                description: Name of the ConfigMap, in the JetJob's namespace.
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                minLength: 1
                                maxLength: 253
                              key:
                                type: string
                                description: Mounts only this key, as a file. Without it, mountPath is a directory with all keys.
                                pattern: ^[-._a-zA-Z0-9]+$
                                minLength: 1
                                maxLength: 253
                          secret:
                            type: object
                            description: The Secret to mount.
                            required:
                              - name
                            properties:
                              name:
                                type: string
                                description: Name of the Secret, in the JetJob's namespace.
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                                minLength: 1
                                maxLength: 253
                              key:
                                type: string
                                description: Mounts only this key, as a file. Without it, mountPath is a directory with all keys.
                                pattern: ^[-._a-zA-Z0-9]+$
                                minLength: 1
                                maxLength: 253
                    resources:
                      type: object
                      description: Compute resources of the pod.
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
                    imagePullSecrets:
                      type: array
                      description: Secrets used to pull the JAR's image, in addition to the cluster's.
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
                            description: Name of a Secret of type dockerconfigjson.
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                            minLength: 1
                            maxLength: 253
                config:
                  type: object
                  description: Overrides of the job's configuration. For an omitted field, the value that a JAR sets in its `JobConfig` applies, and otherwise the default. `status.inEffect` shows the result. Metrics and suspend-on-failure are always enabled.
                  properties:
                    processingGuarantee:
                      type: string
                      description: The job's processing guarantee. With None, the job takes no snapshots. The default is ExactlyOnce, or None for a job that reads no stream.
                      enum:
                        - ExactlyOnce
                        - AtLeastOnce
                        - None
                    splitBrainProtection:
                      type: boolean
                      description: Whether the job runs only on the majority side of a split. The default is true for an SQL job, and for a JAR's streaming job with a guarantee if the cluster refreshes job quorums.
                    snapshotIntervalSeconds:
                      type: integer
                      description: Time between two snapshots. The default is 10.
                      minimum: 1
                      maximum: 86400
                      format: int32
                acceptFindings:
                  type: array
                  description: The [findings](findings.md) that are intended, each as `NAME:STAGE`, or as `NAME` for all stages. An accepted finding neither holds back a revision nor appears in `status.warnings`. A change does not restart the job.
                  maxItems: 64
                  x-kubernetes-list-type: set
                  items:
                    type: string
                    pattern: ^(BatchSourceInStream|CollectionInKey|DefaultJournalCapacity|DistinctInWindow|GeneratedStream|IngestionTime|JdbcWithoutXa|JournalOfAnotherJob|KafkaStartsAtLatest|KafkaTransactionTimeout|KafkaDefaultTimeout|NonDurableSubscription|OrderedCollectionInState|OvertakingUpdates|PartitionAwareKey|PlainPassword|RandomServerName|RepeatedItems|RepeatedRows|RepeatedUpdates|ShadowedClass|SinkFunctionInJar|SourceWithoutReplay|SourceWithoutSnapshot|StreamingInsert|TimeoutInBacklog|TimestampsAfterSource|TransientField|UndecidedGuarantee|UnkeyedJoin|UnkeyedWindow|UnorderedCalls|UnserializableState|UnsupportedField|DeletedRecords|PartialWindows|SharedConsumerGroup|SharedInput|SharedOutput|SourceWithoutTime|UncheckedStart|IdleKafkaPartition|IdleKafkaPartitionInSql)(:[ -~]+)?$
                    minLength: 1
                    maxLength: 256
                kafka:
                  type: object
                  description: Requests to the job's Kafka sources. They create no revision.
                  properties:
                    skip:
                      type: array
                      description: Records that the job's sources leave out, from the job's next start on.
                      maxItems: 100
                      x-kubernetes-list-type: atomic
                      items:
                        type: object
                        required:
                          - topic
                          - partition
                          - offset
                        x-kubernetes-validations:
                          - rule: "!has(self.lastOffset) || self.lastOffset >= self.offset"
                            message: lastOffset must not be below offset
                        properties:
                          topic:
                            type: string
                            description: The record's topic.
                            pattern: ^[-._a-zA-Z0-9]+$
                            minLength: 1
                            maxLength: 249
                          partition:
                            type: integer
                            description: The record's partition.
                            minimum: 0
                            maximum: 2147483647
                            format: int32
                          offset:
                            type: integer
                            description: The record's offset.
                            minimum: 0
                            format: int64
                          lastOffset:
                            type: integer
                            description: Also skips the following records, up to and including this one.
                            minimum: 0
                            format: int64
                          ifUnreadable:
                            type: boolean
                            description: Whether only a source that fails on the record leaves it out. Otherwise every source of the topic does.
                    seek:
                      type: object
                      description: Moves the job's position and keeps all its other state, once for each value of this field. A value that the JetJob has at its creation is not applied.
                      required:
                        - token
                      x-kubernetes-validations:
                        - rule: "!(has(self.offset) && has(self.time))"
                          message: only one of offset and time can be given
                        - rule: has(self.offset) || has(self.time) || (has(self.resetWatermark) && self.resetWatermark)
                          message: "one of offset, time and resetWatermark: true must be given"
                        - rule: "!has(self.offset) || has(self.partition)"
                          message: offset needs a topic and a partition
                        - rule: "!has(self.partition) || has(self.topic)"
                          message: partition needs a topic
                      x-kubernetes-map-type: atomic
                      properties:
                        topic:
                          type: string
                          description: The topic to move. The default is all topics of the job.
                          pattern: ^[-._a-zA-Z0-9]+$
                          minLength: 1
                          maxLength: 249
                        partition:
                          type: integer
                          description: The partition to move. The default is all partitions.
                          minimum: 0
                          maximum: 2147483647
                          format: int32
                        offset:
                          type: integer
                          description: The offset of the next record to read.
                          minimum: 0
                          format: int64
                        time:
                          type: string
                          description: Continues at the first record whose Kafka timestamp is not before this time.
                          format: date-time
                          maxLength: 64
                        resetWatermark:
                          type: boolean
                          description: Whether all stages forget their watermarks, so that older events are no longer dropped as late.
                        token:
                          type: string
                          description: Any text. Change it to make the same move again.
                          minLength: 1
                          maxLength: 63
                suspend:
                  type: boolean
                  description: Whether the job is suspended with a final snapshot. Other changes of the spec are applied when it is resumed.
                  default: false
                startFrom:
                  type: object
                  description: Replaces the job's state, once for each value of this field. Output that the job has produced since that state is produced again.
                  required:
                    - token
                  x-kubernetes-validations:
                    - rule: "(has(self.snapshot) ? 1 : 0) + (has(self.copy) ? 1 : 0) + (has(self.empty) && self.empty ? 1 : 0) + (has(self.time) ? 1 : 0) == 1"
                      message: "exactly one of snapshot, copy, time and empty: true must be given"
                  x-kubernetes-map-type: atomic
                  properties:
                    snapshot:
                      type: string
                      description: Name of an exported snapshot in the cluster, such as one from status.snapshotCopies.
                      pattern: ^[!-~]+$
                      minLength: 1
                      maxLength: 253
                    copy:
                      type: object
                      description: A backup, or the archive of a stop, that has the job's state. It applies once for each token, so other edits have no effect afterwards.
                      required:
                        - original
                      x-kubernetes-validations:
                        - rule: "(has(self.s3) ? 1 : 0) + (has(self.azure) ? 1 : 0) + (has(self.cluster) ? 1 : 0) == 1"
                          message: exactly one of s3, azure and cluster must be given
                      properties:
                        s3:
                          type: object
                          description: A bucket in Amazon S3 or an S3-compatible store.
                          required:
                            - bucket
                            - prefix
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
                              description: The path under which the source cluster stores its copies. It is `NAMESPACE/NAME` unless that cluster sets another.
                              minLength: 1
                              maxLength: 512
                              x-kubernetes-validations:
                                - rule: self.matches(r"^/?([-A-Za-z0-9!_.*'()=+@:,]+/?)+$") && !self.matches(r'(^|/)[.][.]?(/|$)')
                                  message: must be a relative path
                                  messageExpression: "'must be a relative path such as team/orders, made of letters, digits and -_.!*()=+@:, with single slashes and no . or .. segments; it is \"' + self + '\"'"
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
                              description: A Secret with the keys AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and, optionally, AWS_SESSION_TOKEN. Without it, the ServiceAccount of the cluster's podTemplate needs access. It only lists and reads.
                              required:
                                - name
                              properties:
                                name:
                                  type: string
                                  description: A Secret in this namespace.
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
                        azure:
                          type: object
                          description: A container in Azure Blob Storage.
                          required:
                            - account
                            - container
                            - prefix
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
                              description: The path under which the source cluster stores its copies. It is `NAMESPACE/NAME` unless that cluster sets another.
                              minLength: 1
                              maxLength: 512
                              x-kubernetes-validations:
                                - rule: self.matches(r"^/?([-A-Za-z0-9!_.*'()=+@:,]+/?)+$") && !self.matches(r'(^|/)[.][.]?(/|$)')
                                  message: must be a relative path
                                  messageExpression: "'must be a relative path such as team/orders, made of letters, digits and -_.!*()=+@:, with single slashes and no . or .. segments; it is \"' + self + '\"'"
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
                              description: A Secret with the key AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN. Without it, the ServiceAccount of the cluster's podTemplate needs access. It only lists and reads.
                              required:
                                - name
                              properties:
                                name:
                                  type: string
                                  description: A Secret in this namespace.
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
                        cluster:
                          type: string
                          description: A JetCluster in this namespace whose archive volume has the copy. It must set `spec.jobs.allowJetJobs`.
                          pattern: ^[a-z]([-a-z0-9]*[a-z0-9])?$
                          minLength: 1
                          maxLength: 40
                        name:
                          type: string
                          description: The ID, number or directory name of the backup, such as `backup-7` or `archive-2`. Unset or `latest` means the newest complete copy that no restore has discarded.
                          minLength: 1
                          maxLength: 64
                          x-kubernetes-validations:
                            - rule: self.matches(r"^(latest|(generation-|backup-|archive-)?[1-9][0-9]{0,8}(-[0-9a-f]{16})?)$")
                              message: must be a backup number
                              messageExpression: "'must be a backup number such as 7, an ID such as backup-7, latest, or a directory name such as generation-7-0123456789abcdef; it is \"' + self + '\"'"
                        job:
                          type: string
                          description: The name of the job in the copy. Defaults to the name of this JetJob's job.
                          minLength: 1
                          maxLength: 200
                        original:
                          type: string
                          description: Running means that the copied job still runs or may ever be resumed, so its transactions are left to it. With Gone, this job commits the output that was pending in the snapshot.
                          enum:
                            - Running
                            - Gone
                        maps:
                          type: array
                          description: The maps to load from the same copy before the job starts. A map that has other entries is never written.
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
                                description: The name of the map, in the copy and in this cluster.
                                minLength: 1
                                maxLength: 255
                                x-kubernetes-validations:
                                  - rule: "!self.startsWith('__') && !self.startsWith('hz:')"
                                    message: must not begin with __ or hz:, because such maps belong to Hazelcast
                              allowSideEffects:
                                type: boolean
                                description: Lets the map's MapStore or event journal see the writes.
                        keySecretRef:
                          type: object
                          description: A Secret with the key of an encrypted copy. Defaults to the keys of `cluster`, or of this JetJob's cluster for a bucket.
                          required:
                            - name
                          properties:
                            name:
                              type: string
                              description: A Secret in this namespace.
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              minLength: 1
                              maxLength: 253
                        allowUnencrypted:
                          type: boolean
                          description: Accepts a copy that is not encrypted, although there are keys.
                    empty:
                      type: boolean
                      description: Set it to true to start without state.
                    time:
                      type: string
                      description: Starts without state, and [reads Kafka](../guide/sources-and-sinks.md#replaying-a-topic) from this time on, such as 2026-03-01T08:00:00Z.
                      format: date-time
                      pattern: ^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-][01]\d:[0-5]\d)$
                      minLength: 1
                      maxLength: 40
                    token:
                      type: string
                      description: Any text. Change it to start from the same state again.
                      minLength: 1
                      maxLength: 63
                upgrade:
                  type: object
                  description: How the job moves to a new revision.
                  default:
                    mode: KeepState
                    dropStateOf: []
                    progressDeadlineSeconds: 600
                  properties:
                    mode:
                      type: string
                      description: KeepState starts a new revision from the last snapshot of the previous one, which needs a processing guarantee. FromScratch starts each new revision without state.
                      default: KeepState
                      enum:
                        - KeepState
                        - FromScratch
                    dropStateOf:
                      type: array
                      description: Names of the stages (vertices) whose state may be dropped because the new revision no longer has them. Without it, such an upgrade is refused.
                      default: []
                      maxItems: 64
                      x-kubernetes-list-type: set
                      items:
                        type: string
                        minLength: 1
                        maxLength: 512
                    progressDeadlineSeconds:
                      type: integer
                      description: Time that a new revision has to complete its first snapshot, in addition to one snapshot interval. After that, it is rolled back. The time starts again when the cluster has been unavailable.
                      default: 600
                      minimum: 10
                      maximum: 86400
                      format: int32
                adopt:
                  type: boolean
                  description: Whether to take over a job of the same name that was submitted in another way. The job is upgraded to this spec as `upgrade.mode` says, and cannot be rolled back.
                  default: false
                deletionPolicy:
                  type: string
                  description: What deleting the JetJob does. Retain suspends the job and keeps its state for the next JetJob of this name. Cancel cancels the job and deletes its state. Orphan leaves the job running. The default is Retain, except for a job that has completed or has no snapshots.
                  enum:
                    - Cancel
                    - Retain
                    - Orphan
            status:
              type: object
              description: Observed state of the job.
              properties:
                observedGeneration:
                  type: integer
                  description: The metadata.generation that this status is based on, or -1 until the operator has seen the JetJob.
                  minimum: -1
                  format: int64
                phase:
                  type: string
                  description: One of Pending, Deploying, Stable, Upgrading, RollingBack, RolledBack, Suspended, Restarting, Completed, Failed, Deleting, Unknown.
                  maxLength: 128
                jobStatus:
                  type: string
                  description: Job status as Hazelcast reports it, such as RUNNING. The operator adds CANCELED, and UNKNOWN if the cluster cannot be queried.
                  maxLength: 128
                jobId:
                  type: string
                  description: Hazelcast job ID of the current revision.
                  maxLength: 128
                revision:
                  type: integer
                  description: Number of the revision that runs or ran last.
                  minimum: 0
                  format: int64
                programHash:
                  type: string
                  description: Hash of that revision's JAR or SQL, environment and configuration.
                  maxLength: 128
                revisionPending:
                  type: boolean
                  description: Whether the spec asks for a revision whose rollout has not begun.
                packages:
                  type: array
                  description: The JAR's own Java packages and its classes without a package, whose lines `kubectl jet logs` shows.
                  maxItems: 100
                  x-kubernetes-list-type: atomic
                  items:
                    type: string
                    maxLength: 1024
                lastSnapshot:
                  type: object
                  description: The job's last snapshot. While the job runs, this field is refreshed every five minutes.
                  required:
                    - completedAt
                    - bytes
                    - durationMillis
                  properties:
                    completedAt:
                      type: string
                      description: When the snapshot was completed.
                      format: date-time
                      maxLength: 64
                    bytes:
                      type: integer
                      description: Size of the snapshot.
                      minimum: 0
                      format: int64
                    durationMillis:
                      type: integer
                      description: Time that the snapshot took.
                      minimum: 0
                      format: int64
                kafkaRetention:
                  type: object
                  description: The shortest retention among the job's Kafka topics, as the job last saw it.
                  required:
                    - topic
                    - seconds
                  properties:
                    topic:
                      type: string
                      description: The topic.
                      maxLength: 1024
                    seconds:
                      type: integer
                      description: How long it keeps a record.
                      minimum: 0
                      format: int64
                skipped:
                  type: array
                  description: The Kafka records that `spec.kafka.skip` has dropped, in all revisions.
                  maxItems: 100
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    required:
                      - source
                      - topic
                      - partition
                      - offset
                      - lastOffset
                      - records
                    properties:
                      source:
                        type: string
                        description: The stage that has left the records out.
                        maxLength: 1024
                      topic:
                        type: string
                        description: Their topic.
                        maxLength: 1024
                      partition:
                        type: integer
                        description: Their partition.
                        minimum: 0
                        format: int64
                      offset:
                        type: integer
                        description: The first of them.
                        minimum: 0
                        format: int64
                      lastOffset:
                        type: integer
                        description: The last of them.
                        minimum: 0
                        format: int64
                      records:
                        type: integer
                        description: Their number.
                        minimum: 0
                        format: int64
                flow:
                  type: object
                  description: Whether data flows through the job.
                  properties:
                    state:
                      type: string
                      description: Flowing, Idle (no recent input), NoInput (a new revision has read nothing, unlike an earlier one, or Kafka does not answer) or Blocked. Absent unless the job runs.
                      maxLength: 128
                    items:
                      type: object
                      description: The counts since the job last started. They are refreshed with the state, and every five to ten minutes.
                      required:
                        - in
                        - out
                        - countedAt
                      properties:
                        in:
                          type: integer
                          description: Items that have left the sources.
                          minimum: 0
                          format: int64
                        out:
                          type: integer
                          description: Items that have reached the sinks.
                          minimum: 0
                          format: int64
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
                        countedAt:
                          type: string
                          description: When the items were counted.
                          format: date-time
                          maxLength: 64
                    lastKafkaLag:
                      type: array
                      description: The last known lag of a job that does not run. Everything that was written since then adds to it.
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
                    blocked:
                      type: object
                      description: Set when the job is found to be blocked, and kept until it makes progress.
                      required:
                        - since
                      properties:
                        since:
                          type: string
                          description: Since when the job has made no progress.
                          format: date-time
                          maxLength: 64
                        stage:
                          type: string
                          description: The stage that holds the job up, if it is known.
                          maxLength: 1024
                    lateEvents:
                      type: object
                      description: The events that the job has dropped as late. Absent unless a stage counts them.
                      required:
                        - execution
                        - firstSeenAt
                        - read
                        - dropped
                        - excess
                      properties:
                        execution:
                          type: string
                          description: The ID of the execution that was counted. Each restart begins another one.
                          maxLength: 128
                        firstSeenAt:
                          type: string
                          description: When the operator first saw this execution.
                          format: date-time
                          maxLength: 64
                        read:
                          type: integer
                          description: Items that have left its sources.
                          minimum: 0
                          format: int64
                        dropped:
                          type: integer
                          description: Late events that it has dropped.
                          minimum: 0
                          format: int64
                        excess:
                          type: integer
                          description: The part of them that is attributed to its restart.
                          minimum: 0
                          format: int64
                        usualPerMillion:
                          type: integer
                          description: Late events per million items before this execution, if known.
                          minimum: 0
                          format: int64
                        warning:
                          type: object
                          description: Set for an hour after a restart that was followed by unusually many late events.
                          required:
                            - restartSeenAt
                            - events
                          properties:
                            restartSeenAt:
                              type: string
                              description: When the operator saw the restart.
                              format: date-time
                              maxLength: 64
                            events:
                              type: integer
                              description: The late events beyond the usual share.
                              minimum: 0
                              format: int64
                    lastInputRevision:
                      type: integer
                      description: The last revision that was seen to read an item.
                      minimum: 0
                      format: int64
                warnings:
                  type: array
                  description: The records that the job has lost, and how a restart or a restore can change the results of the current revision.
                  maxItems: 100
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    required:
                      - reason
                      - message
                    properties:
                      reason:
                        type: string
                        description: ResultsMayChange, InputMayBeSkipped, PlainPassword, InputDelayed, InputExpiring, InputLost, OutputLost, RecordsSkipped, DroppedAsLate or JournalOverflowed.
                        maxLength: 128
                      message:
                        type: string
                        description: The stage, what happens to it, and the remedy.
                        maxLength: 4096
                lastError:
                  type: object
                  description: The most recent failure of the job. It stays after the job has recovered.
                  required:
                    - at
                    - revision
                    - message
                  properties:
                    at:
                      type: string
                      description: When the operator saw the failure.
                      format: date-time
                      maxLength: 64
                    revision:
                      type: integer
                      description: The revision that failed.
                      minimum: 0
                      format: int64
                    message:
                      type: string
                      description: The error.
                      maxLength: 4096
                restarts:
                  type: integer
                  description: How often the operator has resumed this revision after a failure.
                  minimum: 0
                  format: int64
                rollout:
                  type: object
                  description: The deployment, upgrade or rollback in progress.
                  required:
                    - kind
                    - revision
                    - step
                    - startedAt
                    - stepStartedAt
                  properties:
                    kind:
                      type: string
                      description: Deploy, Upgrade, Rollback, or Resubmit after a change of the cluster's version.
                      maxLength: 128
                    revision:
                      type: integer
                      description: The revision that is being rolled out.
                      minimum: 0
                      format: int64
                    step:
                      type: string
                      description: Preparing, Copying, Canceling, Submitting or Verifying.
                      maxLength: 128
                    startedAt:
                      type: string
                      description: When the rollout started.
                      format: date-time
                      maxLength: 64
                    stepStartedAt:
                      type: string
                      description: When the current step started.
                      format: date-time
                      maxLength: 64
                    waitingFor:
                      type: string
                      description: What the step is waiting for.
                      maxLength: 4096
                revisions:
                  type: array
                  description: The last ten submitted jobs, newest first.
                  maxItems: 10
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    required:
                      - revision
                      - jobId
                      - submittedAt
                    properties:
                      revision:
                        type: integer
                        description: Number of the revision.
                        minimum: 0
                        format: int64
                      jobId:
                        type: string
                        description: Hazelcast job ID.
                        maxLength: 128
                      source:
                        type: string
                        description: Where the JAR came from, or `SQL`.
                        maxLength: 1024
                      startedFrom:
                        type: string
                        description: The exported snapshot that it started from, if any.
                        maxLength: 1024
                      replayedFrom:
                        type: string
                        description: The Kafka time that it started from, if any. Windows that begin before it have only the later records.
                        format: date-time
                        maxLength: 64
                      droppedState:
                        type: string
                        description: The stages whose state it did not take over, if any.
                        maxLength: 1024
                      submittedAt:
                        type: string
                        description: When the job was submitted.
                        format: date-time
                        maxLength: 64
                stateReplacedAt:
                  type: string
                  description: When `spec.startFrom` last set the job's state. A recovery from an earlier copy undoes that.
                  format: date-time
                  maxLength: 64
                startFrom:
                  type: object
                  description: What became of the last `spec.startFrom.copy`.
                  required:
                    - token
                    - result
                    - message
                  properties:
                    token:
                      type: string
                      description: The token of the request.
                      maxLength: 128
                    result:
                      type: string
                      description: Pending, Applied, or Withdrawn if it has left entries in maps.
                      maxLength: 128
                    copy:
                      type: string
                      description: The ID of the backup or archive. It is chosen once.
                      maxLength: 1024
                    copiedAt:
                      type: string
                      description: When the copy was begun.
                      format: date-time
                      maxLength: 64
                    snapshotAt:
                      type: string
                      description: The time of the job's state. Output since then is produced again.
                      format: date-time
                      maxLength: 64
                    maps:
                      type: array
                      description: The maps that belong to the job.
                      maxItems: 16
                      x-kubernetes-list-type: atomic
                      items:
                        type: object
                        required:
                          - name
                          - entries
                        properties:
                          name:
                            type: string
                            description: The map.
                            maxLength: 1024
                          entries:
                            type: integer
                            description: Its entries in the copy.
                            minimum: 0
                            format: int64
                    message:
                      type: string
                      description: How old the state is, what is repeated, and what has been written.
                      maxLength: 4096
                unfinishedMaps:
                  type: array
                  description: The maps whose load for `spec.startFrom.copy` is due, or has not ended.
                  maxItems: 16
                  x-kubernetes-list-type: atomic
                  items:
                    type: string
                    maxLength: 1024
                snapshotCopies:
                  type: array
                  description: Exported snapshots of this job that `spec.startFrom` can name, unless a restore has discarded them.
                  maxItems: 100
                  x-kubernetes-list-type: atomic
                  items:
                    type: string
                    maxLength: 1024
                snapshotRequest:
                  type: object
                  description: The last request to create or delete a named snapshot, as `kubectl jet snapshot` makes it.
                  required:
                    - request
                    - result
                    - message
                  properties:
                    request:
                      type: string
                      description: The value of the annotation.
                      maxLength: 1024
                    result:
                      type: string
                      description: InProgress, Succeeded or Failed.
                      maxLength: 128
                    message:
                      type: string
                      description: What was done, or why the request failed.
                      maxLength: 4096
                seek:
                  type: object
                  description: What became of the last value of `spec.kafka.seek`.
                  required:
                    - token
                    - result
                    - message
                  properties:
                    token:
                      type: string
                      description: The token of the request.
                      maxLength: 128
                    result:
                      type: string
                      description: Pending, InProgress, Succeeded, Failed, or Superseded if another state has replaced the position.
                      maxLength: 128
                    message:
                      type: string
                      description: The old and the new offsets, or what stands in the way.
                      maxLength: 4096
                inEffect:
                  type: object
                  description: The settings in effect, including those that the spec leaves to the operator.
                  properties:
                    processingGuarantee:
                      type: string
                      description: "The job's guarantee, as Hazelcast reports it: ExactlyOnce, AtLeastOnce or None."
                      maxLength: 128
                    splitBrainProtection:
                      type: boolean
                      description: Whether the job runs only on the majority side of a split.
                    snapshotIntervalSeconds:
                      type: integer
                      description: Time between two snapshots, rounded up. Absent without a guarantee.
                      minimum: 0
                      format: int64
                    deletionPolicy:
                      type: string
                      description: What deleting the JetJob would do now.
                      maxLength: 128
                lockRequest:
                  type: object
                  description: Set while the JetJob needs the cluster's lock, which holds back scaling, restarts and backups.
                  required:
                    - token
                    - since
                  properties:
                    token:
                      type: string
                      description: Identifies the request. The JetJob never uses a token twice.
                      maxLength: 128
                    since:
                      type: string
                      description: When the lock was requested. The oldest request is granted first.
                      format: date-time
                      maxLength: 64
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
                acceptance:
                  type: string
                  description: The value of the accept annotation that confirms the risk in blockedBy, if it can be accepted.
                  maxLength: 1024
                conditions:
                  type: array
                  description: The conditions Ready, Reconciling and Stalled.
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
              message: 'metadata.name must have at most 40 characters, begin with a letter a-z, contain only a-z, 0-9 and "-", and not end with "-": the names of helper pods are derived from it'

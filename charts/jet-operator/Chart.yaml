apiVersion: v2
name: jet-operator
description: Kubernetes operator for Hazelcast Jet clusters that keeps the state of streaming jobs through scaling, changes and restarts
type: application
version: 0.7.0
appVersion: 0.7.0
kubeVersion: ">=1.30.0-0"
keywords: [hazelcast, jet, streaming, operator]
annotations:
  artifacthub.io/license: Apache-2.0

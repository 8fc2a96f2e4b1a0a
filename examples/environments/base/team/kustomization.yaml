# What each team gets in each environment. The overlays name the namespace.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [namespace.yaml, cluster.yaml]
configurations: [jar-images.yaml]

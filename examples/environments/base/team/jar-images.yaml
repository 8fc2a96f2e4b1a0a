# Lets the field images of a Kustomization set the tag of a JetJob.
images:
  - {kind: JetJob, path: spec/jar/image}

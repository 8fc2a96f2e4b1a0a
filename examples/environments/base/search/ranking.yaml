apiVersion: jet-operator.io/v1beta1
kind: JetJob
metadata:
  name: ranking
spec:
  cluster: jet
  jar:
    image: registry.example.com/search/ranking # Each overlay sets the tag.
    path: /jobs/job.jar

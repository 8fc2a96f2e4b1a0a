apiVersion: jet-operator.io/v1beta1
kind: JetJob
metadata:
  name: fraud
spec:
  cluster: jet
  jar:
    image: registry.example.com/payments/fraud # Each overlay sets the tag.
    path: /jobs/job.jar

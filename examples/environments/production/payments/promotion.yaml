# Starts the job from the newest backup of staging, with its state and two maps. It applies once for each token, so
# it can stay in Git.
apiVersion: jet-operator.io/v1beta1
kind: JetJob
metadata:
  name: fraud
spec:
  startFrom:
    token: "1"
    copy:
      original: Running # The job in staging keeps running, so its transactions are left alone.
      s3:
        bucket: backups
        prefix: payments-staging/jet
        region: eu-central-1
        credentialsSecretRef: {name: staging-reader} # It needs only to list and read.
      maps: [{name: limits}, {name: blocked-cards}]

# Captures payments from PostgreSQL and writes each account's balance back to PostgreSQL exactly once.
apiVersion: jet-operator.io/v1beta1
kind: JetJob
metadata:
  name: balances
spec:
  cluster: accounts
  jar:
    image: registry.example.com/team/balances:1 # Use a new tag for each build.
    path: /jobs/balances.jar
    arguments: [v1] # A label for the results.
  pod:
    env:
      - {name: PGHOST, value: postgres}
      - {name: PGPORT, value: "5432"}
      - {name: PGDATABASE, value: postgres}
      - {name: PGSSLMODE, value: disable} # Use "require" if the server has TLS.
      - {name: PGUSER, value: balances}
      - name: PGPASSWORD
        valueFrom:
          secretKeyRef: {name: postgres-login, key: password}
  config:
    snapshotIntervalSeconds: 5 # Results are committed with each snapshot, so this is also their delay.

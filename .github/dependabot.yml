version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    versioning-strategy: increase
    # The cluster tests take an hour, so compatible updates share a pull request.
    groups:
      compatible:
        update-types: [minor, patch]
  - package-ecosystem: docker
    directory: /
    schedule:
      interval: weekly
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/cluster-tools]
    schedule:
      interval: weekly

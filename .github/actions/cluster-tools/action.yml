name: Cluster test tools
description: Installs Node, a JDK and micromamba. The tests install everything else themselves.
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v4
      with:
        node-version-file: .nvmrc
        cache: npm
    - uses: actions/setup-java@v4
      with:
        distribution: temurin
        java-version: "25"
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
    # The runner's containerd.io package belongs to Docker and conflicts with the distribution's containerd.
    - name: Remove Docker's container runtime
      shell: bash
      run: sudo apt-get remove --yes docker-ce containerd.io

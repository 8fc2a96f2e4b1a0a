name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/pull-request.yml

  release:
    needs: test
    permissions:
      contents: write
      packages: write
      # Cosign signs with the identity of this workflow, so there is no key to keep.
      id-token: write
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    env:
      GH_TOKEN: ${{ github.token }}
      # Set this repository variable to where the image goes, such as registry.example.com/team/jet-operator.
      IMAGE_REPOSITORY: ${{ vars.IMAGE_REPOSITORY }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version-file: .nvmrc
          cache: npm
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - uses: docker/setup-buildx-action@v3
      - uses: sigstore/cosign-installer@v4.1.2
      - name: Check that the tag matches the version
        run: test "$GITHUB_REF_NAME" = "v$(jq --raw-output .version package.json)"
      - name: Extract the release notes
        run: |
          awk -v version="${GITHUB_REF_NAME#v}" '/^## / { own = ($2 == version); next } own' CHANGELOG.md >"$RUNNER_TEMP/notes.md"
          test -s "$RUNNER_TEMP/notes.md"
      - name: Log in to the registry
        env:
          # GitHub's own registry needs neither secret.
          USERNAME: ${{ secrets.REGISTRY_USERNAME || github.actor }}
          PASSWORD: ${{ secrets.REGISTRY_PASSWORD || github.token }}
        run: |
          : "${IMAGE_REPOSITORY:?set the repository variable IMAGE_REPOSITORY}"
          docker login "${IMAGE_REPOSITORY%%/*}" --username "$USERNAME" --password-stdin <<<"$PASSWORD"
          helm registry login "${IMAGE_REPOSITORY%%/*}" --username "$USERNAME" --password-stdin <<<"$PASSWORD"
      - run: npm run release -- --repository="$IMAGE_REPOSITORY"
      - name: Sign the image, the chart and the downloads, and attach the SBOM
        working-directory: dist/release
        run: |
          image=$(jq --raw-output .image digests.json)
          cosign sign --yes --recursive "$image"
          cosign attest --yes --type cyclonedx --predicate "jet-operator-${GITHUB_REF_NAME#v}.cdx.json" "$image"
          cosign sign --yes "$(jq --raw-output .chart digests.json)"
          cosign sign-blob --yes --bundle SHA256SUMS.sigstore.json SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" dist/release/* --verify-tag --notes-file "$RUNNER_TEMP/notes.md"

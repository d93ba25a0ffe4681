# Publishes a release for a tag. The secret RELEASE_SIGNING_KEY contains the private key without passphrase, exported with
# gpg --export-secret-keys --armor. HOMEBREW_TAP_TOKEN may push to the repository ringctl/homebrew-tap.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  test:
    uses: ./.github/workflows/test.yaml
  release:
    needs: test
    permissions:
      contents: write
      packages: write
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
        with: {fetch-depth: 0}
      - uses: actions/setup-go@v5
        with: {go-version-file: .github/go-version, check-latest: true} # go.mod names the oldest version, which lacks the fixes
      - uses: mamba-org/setup-micromamba@v2
      - name: check that the charts install this version
        run: |
          grep -Fx "appVersion: ${GITHUB_REF_NAME#v}" deploy/helm/tempod/Chart.yaml
          grep -Fx "appVersion: ${GITHUB_REF_NAME#v}" deploy/helm/ringctl/Chart.yaml
      - name: install tools
        run: |
          .ci/tools conda
          echo "$HOME/.cache/ringctl-ci/bin" >> "$GITHUB_PATH"
      - name: check for known vulnerabilities in code that the programs call
        run: make vulnerabilities
      - name: import the signing key
        env:
          KEY: ${{ secrets.RELEASE_SIGNING_KEY }}
        run: |
          printf '%s' "$KEY" | gpg --batch --import
          fingerprint=$(gpg --batch --list-secret-keys --with-colons | awk -F: '/^fpr/ {print $10; exit}')
          echo "RELEASE_KEY=$fingerprint" >> "$GITHUB_ENV"
          gpg --batch --armor --export "$fingerprint" > "$RUNNER_TEMP/release-key.asc"
      - run: goreleaser release --clean --timeout 1h
        env:
          GITHUB_TOKEN: ${{ secrets.GITHUB_TOKEN }}
          GOFLAGS: -buildvcs=false
      - name: build the programs again and compare
        run: .ci/reproducible dist "$RUNNER_TEMP/again"
        env:
          GOFLAGS: -buildvcs=false
      - name: add the krew manifest, the charts and the public key
        run: |
          go run ./deploy/packages dist
          helm package deploy/helm/tempod deploy/helm/ringctl --destination dist
          gh release upload "$GITHUB_REF_NAME" dist/ring.yaml dist/{tempod,ringctl}-*.tgz "$RUNNER_TEMP/release-key.asc"
        env:
          GITHUB_TOKEN: ${{ secrets.GITHUB_TOKEN }}
      - name: publish the images, the Homebrew formula and the release
        run: |
          skopeo login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GITHUB_TOKEN"
          deploy/publish dist "${GITHUB_REF_NAME#v}"
          gh release edit "$GITHUB_REF_NAME" --draft=false
        env:
          REGISTRY: ghcr.io/ringctl
          TAP: https://x-access-token:${{ secrets.HOMEBREW_TAP_TOKEN }}@github.com/ringctl/homebrew-tap.git
          GITHUB_TOKEN: ${{ secrets.GITHUB_TOKEN }}

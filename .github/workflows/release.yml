# A tag such as v1.2.3 publishes the image and the chart to the repository's container registry, and
# creates a draft release with the files of `npm run release`.
name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/ci.yml

  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 24
          package-manager-cache: false
      - name: Check that the tag is the version in package.json
        run: test "$GITHUB_REF_NAME" = "v$(node -p 'require("./package.json").version')"
      # The executables embed the Node.js project's binaries, not the copies on npm.
      - name: Download the same Node for arm64
        working-directory: ${{ runner.temp }}
        run: |
          version=$(node --version)
          archive=node-$version-linux-arm64.tar.xz
          curl -fsS --remote-name-all "https://nodejs.org/dist/$version/"{"$archive",SHASUMS256.txt}
          sha256sum --check --ignore-missing SHASUMS256.txt
          mkdir node-arm64
          tar -xf "$archive" -C node-arm64 --strip-components=1
      - run: >
          npm run release -- --all-platforms
          --node "$(command -v node)" --other-node "$RUNNER_TEMP/node-arm64/bin/node"
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: dist/release

  # A separate job, so that no build tool runs with permission to write.
  publish:
    needs: [test, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
      packages: write
    env:
      REGISTRY: ghcr.io
    steps:
      - uses: actions/download-artifact@v5
        with:
          name: release
      - run: sha256sum --check SHA256SUMS
      - name: Log in to the registry
        env:
          TOKEN: ${{ github.token }}
        run: |
          skopeo login "$REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<< "$TOKEN"
          helm registry login "$REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<< "$TOKEN"
      # test/interop/release/kubelet.ts runs this step against a local registry.
      - name: Push the image and the chart
        run: |
          version=${GITHUB_REF_NAME#v}
          repository=$REGISTRY/${GITHUB_REPOSITORY,,}
          tar -xf "etcd-ts-image-$version.tar" -C "$RUNNER_TEMP"
          for tag in "$version" "$version-nonroot"; do
            skopeo copy --all --preserve-digests "dir:$RUNNER_TEMP/$tag" "docker://$repository:$tag"
          done
          # kubeadm needs the name etcd, and reads the tag as etcd's version.
          skopeo copy --all --preserve-digests "dir:$RUNNER_TEMP/$version" "docker://$repository/etcd:3.7.5-etcd-ts.$version"
          helm push "etcd-ts-chart-$version.tgz" "oci://$repository/charts"
      - name: Create a draft release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: >
          gh release create "$GITHUB_REF_NAME" ./* --draft --verify-tag
          --notes 'See CHANGELOG.md.'

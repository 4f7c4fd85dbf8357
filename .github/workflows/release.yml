# Publishes a release when a tag such as v0.1.0 is pushed. Started by hand, it builds everything and publishes nothing.
name: Release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  page:
    name: Web page
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6
      - name: The tag is the version of Cargo.toml
        if: github.ref_type == 'tag'
        run: test "v$(cargo pkgid -p rqchart-cli | cut -d@ -f2)" = "$GITHUB_REF_NAME"
      - name: Cargo.toml names this repository
        continue-on-error: ${{ github.ref_type != 'tag' }}
        run: |
          url=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY
          if ! grep -qixF "repository = \"$url\"" Cargo.toml; then
            echo "::error::The release would link to another repository. Run cargo run -p release -- repository $url and commit the result."
            exit 1
          fi
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7
        with: { node-version-file: web/package.json }
      - run: cargo xtask web
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7
        with:
          name: page
          path: crates/cli/page

  archives:
    name: Archives (${{ matrix.runner }})
    needs: page
    strategy:
      matrix:
        include:
          - runner: ubuntu-24.04
            targets: x86_64-unknown-linux-gnu aarch64-unknown-linux-gnu
          - runner: macos-15
            targets: aarch64-apple-darwin x86_64-apple-darwin
          - runner: windows-2025
            targets: x86_64-pc-windows-msvc
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8
        with:
          name: page
          path: crates/cli/page
      - run: cargo xtask dist ${{ matrix.targets }}
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7
        with:
          name: archives-${{ matrix.runner }}
          path: target/dist/*/rqchart-*

  files:
    name: Container image, SBOM and checksums
    needs: archives
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8
        with:
          pattern: archives-*
          merge-multiple: true
          path: target/dist
      - run: cargo xtask dist finish
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7
        with:
          name: release
          path: target/dist

  # Only the following jobs may write. They run no code of this repository or its dependencies. Each can be repeated by itself.
  publish:
    name: Publish the archives
    if: github.ref_type == 'tag'
    needs: files
    permissions:
      contents: write
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8
        with:
          name: release
      - name: Create the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" ./*/* --repo "$GITHUB_REPOSITORY" --verify-tag --generate-notes

  image:
    name: Publish the container image
    needs: publish
    permissions:
      packages: write
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    outputs:
      name: ${{ steps.image.outputs.name }}
      digest: ${{ steps.image.outputs.digest }}
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8
        with:
          name: release
      - name: Push the container image
        id: image
        env:
          TOKEN: ${{ github.token }}
        run: |
          version=${GITHUB_REF_NAME#v}
          image=ghcr.io/${GITHUB_REPOSITORY,,} # names of images have no capital letters
          skopeo login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$TOKEN"
          skopeo copy --all --preserve-digests "oci-archive:$version/rqchart-$version-image.tar:$version" "docker://$image:$version"
          echo "name=$image" >> "$GITHUB_OUTPUT"
          echo "digest=$(skopeo inspect --format '{{.Digest}}' "docker://$image:$version")" >> "$GITHUB_OUTPUT"

  attest:
    name: Attest the files and the image
    needs: image
    # A private repository has attestations only with GitHub Enterprise Cloud. There, set the variable ATTEST to true.
    if: ${{ !github.event.repository.private || vars.ATTEST == 'true' }}
    permissions:
      contents: read
      attestations: write
      id-token: write # signs the attestations
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8
        with:
          name: release
      - uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4
        with:
          subject-path: "*/*"
      - uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4
        with:
          subject-name: ${{ needs.image.outputs.name }}
          subject-digest: ${{ needs.image.outputs.digest }}

name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    # The package runs on the Debian on which it is built, and on later ones.
    container:
      image: rust:1.100-bookworm
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$PWD"
      - run: rustup toolchain install 1.96.0 --profile minimal --target wasm32-unknown-unknown
      - run: deploy/build-checker
      - run: cargo install --locked mdbook@0.5.2 mdbook-mermaid@0.17.0
      - run: deploy/build-book
      - run: deploy/build-deb
      - uses: actions/upload-artifact@v4
        with:
          name: release
          if-no-files-found: error
          overwrite: true
          path: |
            target/dist/*.deb
            target/dist/*.cdx.json
            target/dist/comity-checker.html
            target/dist/SHA256SUMS
      - run: apt-get update -qq && apt-get install -y -qq zstd
      - run: tests/small/prepare target/release/comity inputs && tar -cf inputs.tar inputs
      - uses: actions/upload-artifact@v4
        with:
          name: inputs
          if-no-files-found: error
          overwrite: true
          path: inputs.tar

  # The small program screens a file, and verifies a folder with its site that the full one has published on Linux.
  small:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        include:
          # The program needs the C library of its builder, or a later one. That of Ubuntu 22.04 is version 2.35.
          - runner: ubuntu-24.04
            container: buildpack-deps:jammy
            built: comity
            name: comity-small-linux-x86_64
            flags: ""
          # With the C runtime inside, it needs nothing installed.
          - { runner: windows-2022, built: comity.exe, name: comity.exe, flags: -C target-feature=+crt-static }
    runs-on: ${{ matrix.runner }}
    container: ${{ matrix.container }}
    timeout-minutes: 60
    defaults:
      run:
        shell: bash
    env:
      # Even if it is empty, it replaces the flags that .cargo/config.toml has for the simulation.
      RUSTFLAGS: ${{ matrix.flags }}
      CARGO_PROFILE_RELEASE_LTO: thin
      CARGO_PROFILE_RELEASE_DEBUG: "false"
      LC_ALL: C.UTF-8
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Install rustup in the container
        if: matrix.container
        run: |
          curl --proto '=https' --tlsv1.2 -sSf https://sh.rustup.rs | sh -s -- -y --default-toolchain none
          echo "$HOME/.cargo/bin" >>"$GITHUB_PATH"
      - run: rustup toolchain install 1.100.1 --profile minimal
      - run: cargo +1.100.1 build --release --locked -p comity --no-default-features
      - run: mkdir dist && cp target/release/${{ matrix.built }} dist/${{ matrix.name }}
      - uses: actions/download-artifact@v4
        with:
          name: inputs
      - run: tar -xf inputs.tar && cd inputs && ../tests/small/jobs ../dist/${{ matrix.name }}
      - uses: actions/upload-artifact@v4
        with:
          name: release-${{ matrix.runner }}
          if-no-files-found: error
          overwrite: true
          path: dist/

  # Only this job may write, and it runs no code of any dependency.
  attach:
    needs: [build, small]
    # The draft gets the package even if a small program has failed.
    if: ${{ !cancelled() && needs.build.result == 'success' }}
    runs-on: ubuntu-24.04
    permissions:
      contents: write
      id-token: write
      attestations: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v4
        with:
          pattern: release*
          merge-multiple: true
      - run: sha256sum --check SHA256SUMS
      - run: find . \( -name 'comity-small-*' -o -name comity.exe \) -printf '%P\0' | xargs -0 -r sha256sum >>SHA256SUMS
      - uses: actions/attest-build-provenance@v3
        with:
          subject-checksums: SHA256SUMS
      # A run that is repeated replaces the files of the draft. A published release is never changed.
      - name: Make a draft, unless there is one
        run: |
          case "$(gh release view "$GITHUB_REF_NAME" --json isDraft --jq .isDraft || true)" in
            true) ;;
            false) echo "$GITHUB_REF_NAME is already published" >&2 && exit 1 ;;
            *) gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes "See CHANGELOG.md." ;;
          esac
      - run: gh release upload "$GITHUB_REF_NAME" --clobber ./*
      # With a small program missing, the draft waits until that job is repeated, or a person publishes it.
      - if: needs.small.result == 'success'
        run: gh release edit "$GITHUB_REF_NAME" --draft=false

name: NixOS
on: workflow_dispatch
permissions:
  contents: read
jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container: swift:6.3.1-bookworm
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: scripts/setup dpkg-dev
      - run: scripts/package x86_64
      - uses: actions/upload-artifact@v7
        with:
          name: tarball
          path: dist/*.tar.gz
  test:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: tarball
          path: dist
      # This also gives Nix access to KVM.
      - uses: cachix/install-nix-action@v31
      - run: scripts/checks/nixos-vm-tests dist/*.tar.gz

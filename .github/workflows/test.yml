name: test
on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true

jobs:
  # All that .ci/run does anywhere: nothing is tested here that can't be tested on your machine.
  test:
    runs-on: ubuntu-latest
    # .ci/run installs a browser by apt, as root.
    container: node:24-bookworm
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      # Builds the etcd that Quorate is compared with.
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - run: bash .ci/run
        env:
          # The traces recorded from etcd are not in this repository.
          CONFORMANCE: none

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
  # This job only runs .ci/run, so you can reproduce it locally.
  test:
    runs-on: ubuntu-latest
    # .ci/run needs root to install a browser with apt.
    container: node:24-bookworm
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      # Go builds the etcd that the tests compare Quorate with.
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - run: bash .ci/run
        env:
          # The traces recorded from etcd are not in this repository.
          CONFORMANCE: none

name: test
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      suite:
        type: string
        required: true

permissions:
  contents: read

concurrency:
  group: test-${{ inputs.suite }}-${{ github.ref }}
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
        with:
          # The upgrade test builds the last release from its commit.
          fetch-depth: 0
      # In a container, the checkout belongs to another user, and git would refuse to read it.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # Go builds the etcd that the tests compare Quorate with.
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - run: bash .ci/run ${{ inputs.suite }}

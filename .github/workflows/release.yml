# Publishes the packages when a version tag is pushed. See docs/internals/releases.md.
name: release
on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions:
  contents: read

concurrency: release

jobs:
  test:
    strategy:
      matrix:
        suite: [extended, release]
    uses: ./.github/workflows/test.yml
    with:
      suite: ${{ matrix.suite }}

  test-publish:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      - run: npm ci
      - run: npm test -- publish

  publish:
    needs: [test, test-publish]
    runs-on: ubuntu-latest
    timeout-minutes: 15
    environment: npm
    permissions:
      contents: read
      # npm exchanges this identity for a short-lived token, and signs the provenance with it.
      id-token: write
    steps:
      # A tag can be moved, so this job names its actions by commit.
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
        with:
          # The release is compared with its recorded commit.
          fetch-depth: 0
          persist-credentials: false
      # Trusted publishing requires npm 11.5.1 or later, which Node 24 includes.
      - uses: actions/setup-node@249970729cb0ef3589644e2896645e5dc5ba9c38 # v6.5.0
        with:
          node-version: 24
          package-manager-cache: false
      # Install scripts must not run in a job that can publish.
      - run: npm ci --ignore-scripts
      - run: npm run release --provenance

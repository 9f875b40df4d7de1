# Runs the tests for each push. See docs/internals/releasing.md.
name: push

on:
  push:
    branches: ["**"]
  pull_request:

permissions:
  contents: read

jobs:
  tests:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0  # the tests build the last release
          persist-credentials: false
      - run: tests/in-container --privileged docker/up
      - run: tests/in-container --privileged .ci/run
      - if: ${{ !cancelled() }}  # a green run has the logs of each test that needed a rerun
        uses: actions/upload-artifact@v6
        with:
          name: logs
          path: |
            build/container/reports
            build/container/logs

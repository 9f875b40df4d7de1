# Runs each shard of a release on its own machine, and commits the results to the branch. See docs/internals/releasing.md.
name: shards

on:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  shard:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        shard: [fixed, core, sanitizers, faults, hosts, ports, backups, import, healing, failover, operating, manual, upgrade, majors, checked]
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0  # the tests build the last release
          persist-credentials: false
      - run: tests/in-container --privileged .ci/run ${{ matrix.shard }}
      - if: ${{ !cancelled() }}  # a red result must replace a green one
        uses: actions/upload-artifact@v6
        with:
          name: result-${{ matrix.shard }}
          path: tests/results/${{ matrix.shard }}.json
      - if: ${{ !cancelled() }}  # a green run has the logs of each test that needed a rerun
        uses: actions/upload-artifact@v6
        with:
          name: logs-${{ matrix.shard }}
          path: |
            build/container/reports
            build/container/logs

  results:
    needs: shard
    if: ${{ !cancelled() }}
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v6
        with:
          ref: ${{ github.ref }}
      - uses: actions/download-artifact@v7
        with:
          pattern: result-*
          path: tests/results
          merge-multiple: true
      - run: |
          git add tests/results
          git -c user.name=github-actions -c user.email=github-actions@users.noreply.github.com \
            commit -m "tests: record the shards of ${GITHUB_SHA:0:8}"
          git push

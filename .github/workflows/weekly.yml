# Runs the weekly tests, and the README's commands on what Debian has this week. See docs/internals/releasing.md.
name: weekly

on:
  schedule:
    - cron: "17 4 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  tests:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        quarter: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0  # the tests build earlier releases
          persist-credentials: false
      - run: tests/in-container --privileged .ci/run weekly/${{ matrix.quarter }}
      - if: ${{ failure() }}
        uses: actions/upload-artifact@v6
        with:
          name: logs-${{ matrix.quarter }}
          path: |
            build/container/reports
            build/container/logs
            build/container/fuzz/*-crash-*

  readme:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        debian: [bookworm, trixie]
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: tests/in-container --on debian:${{ matrix.debian }} --privileged docker/up
      - run: tests/in-container tests/run
        if: matrix.debian == 'trixie'  # the compiler of Debian 12 is too old

  # docker/up goes on when Debian moves. This job fails then, also if our patches still fit.
  sources:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: docker/build --build-arg "PG_MAJORS=17 18"
      - run: docker run --rm fluxpg fluxpg-versions --warnings > warnings
      - run: "! grep . warnings"

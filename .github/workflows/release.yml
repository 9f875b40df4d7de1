# Builds, tests and publishes the images and the package for a tag such as v0.5.0. See docs/internals/releasing.md.
name: release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions:
  contents: write  # for the release
  packages: write  # for the image

jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0  # the tests build earlier releases
          persist-credentials: false

      - name: Check that the tag names the version of the source
        run: grep -F "project(fluxpg VERSION ${GITHUB_REF_NAME#v} " CMakeLists.txt

      # The scripts need Debian, and the package must be built on Debian 12 to install on 12 and 13.
      # The container runs its own Docker engine, which needs the privileges and a volume.
      - name: Test and build
        run: |
          docker run --rm --privileged --init --volume /var/lib/docker --volume "$PWD:/source" --workdir /source --env CI=true \
            debian:bookworm bash -euc '
              # With cgroup v2, the inner engine can only limit containers if no process stays in the top group.
              mkdir /sys/fs/cgroup/init
              xargs -rn1 < /sys/fs/cgroup/cgroup.procs > /sys/fs/cgroup/init/cgroup.procs || true
              sed "s/^/+/; s/ / +/g" /sys/fs/cgroup/cgroup.controllers > /sys/fs/cgroup/cgroup.subtree_control
              apt-get update -qq
              apt-get install -y -qq git procps
              git config --global --add safe.directory /source
              docker/engine
              .ci/run
              docker/release
              FLUXPG_RELEASE=build/release tests/run containers -k test_release'

      - name: Publish the images
        env:
          TOKEN: ${{ github.token }}
        run: |
          version=${GITHUB_REF_NAME#v}
          image=ghcr.io/${GITHUB_REPOSITORY,,}:$version  # Flux misreads capital letters
          docker load --input build/release/*.image.tar.gz
          docker load --input build/release/*.extensions-image.tar.gz
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$TOKEN"
          docker tag "fluxpg:$version" "$image"
          docker tag "fluxpg:$version-extensions" "$image-extensions"
          docker push "$image"
          docker push "$image-extensions"

      - name: Publish the package
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          manual=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/docs
          gh release create "$GITHUB_REF_NAME" --verify-tag build/release/* \
            --notes "Read the [changelog]($manual/reference/changelog.md), and [how to update]($manual/tasks/update.md)."

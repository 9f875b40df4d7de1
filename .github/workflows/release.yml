# Builds, tests and publishes the images and the package for a tag such as v0.6.0. See docs/internals/releasing.md.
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
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0  # for the commits that the results name
          persist-credentials: false

      - name: Check that the tag names the version of the source
        run: grep -F "project(fluxpg VERSION ${GITHUB_REF_NAME#v} " CMakeLists.txt

      - name: Check the results of the shards, build, and test the files
        run: tests/in-container --privileged docker/release

      - name: Publish the images
        env:
          TOKEN: ${{ github.token }}
        run: |
          version=${GITHUB_REF_NAME#v}
          image=ghcr.io/${GITHUB_REPOSITORY,,}:$version  # Flux misreads capital letters
          docker load --input build/container/release/*.image.tar.gz
          docker load --input build/container/release/*.extensions-image.tar.gz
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
          gh release create "$GITHUB_REF_NAME" --verify-tag build/container/release/* \
            --notes "Read the [changelog]($manual/reference/changelog.md), and [how to update]($manual/tasks/update.md)."

# Publishes a release for a tag such as v1.0.0. docs/internals/releases.md lists the variables and secrets.
name: Release

on:
  push:
    tags: ['v[0-9]*']

permissions:
  contents: read

concurrency: release

jobs:
  test:
    uses: ./.github/workflows/suite.yml
    with:
      arguments: --all

  release:
    needs: test
    runs-on: ubuntu-latest
    timeout-minutes: 180
    environment: release
    permissions:
      contents: write
      packages: write
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
      - name: Name the release
        run: |
          echo "VERSION=${GITHUB_REF_NAME#v}" >>"$GITHUB_ENV"
          echo "IMAGE=ghcr.io/${GITHUB_REPOSITORY,,}" >>"$GITHUB_ENV"
      - name: Build and sign
        env:
          MAINTAINER: ${{ vars.RELEASE_MAINTAINER }}
          GROUP: ${{ vars.RELEASE_GROUP }}
          SIGNING_KEY: ${{ secrets.SIGNING_KEY }}
          HOLDFAST_KEY_PASSPHRASE: ${{ secrets.SIGNING_PASSPHRASE }}
        run: |
          gpg --batch --import <<<"$SIGNING_KEY"
          unset SIGNING_KEY
          key=$(gpg --list-secret-keys --with-colons | awk -F : '$1 == "fpr" && !seen++ { print $10 }')
          src/main/packaging/build release "$VERSION" "-Dholdfast.url=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" \
            "-Dholdfast.maintainer=$MAINTAINER" "-Dholdfast.group=$GROUP" "-Dholdfast.image=$IMAGE" "-Dholdfast.key=$key"
          gpg --batch --yes --delete-secret-keys "$key"
      - name: Check the bundle, the tarball and the image
        run: |
          integration-tests/release.sh --built "$VERSION"
          docker run --rm "$IMAGE:$VERSION" --version | grep -Fx "Holdfast Version: $VERSION"
      # Maven Central is the step that is most likely to refuse, so nothing else is public before it has the version.
      - name: Publish the bundle, and wait until Maven Central has it
        env:
          CENTRAL_TOKEN: ${{ secrets.CENTRAL_USERNAME }}:${{ secrets.CENTRAL_PASSWORD }}
        run: src/main/packaging/publish "target/packages/holdfast-$VERSION-central.zip"
      - name: Push the image and the chart
        env:
          TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          docker push "$IMAGE:$VERSION"
          helm push "target/packages/holdfast-$VERSION.tgz" "oci://$IMAGE/charts"
      - name: Create the GitHub release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          options=(--verify-tag --title "Holdfast $VERSION")
          [[ $VERSION != *-* ]] || options+=(--prerelease)
          gh release create "$GITHUB_REF_NAME" "${options[@]}" \
            --notes "See the [changelog]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/CHANGELOG.md)." target/packages/*

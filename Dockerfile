# Runs bin/release in a container. Jib, in the folder dist/images, defines the images themselves.
#
#   bin/release --docker --registry REGISTRY
#   docker build --pull --build-arg REGISTRY=REGISTRY --output dist/target/release .
#
# The first form also fetches the base images with Docker's login, and passes on the proxy and the commit.

# Needs Temurin 25 and Maven.
ARG BUILD_IMAGE=docker.io/library/maven:3.9-eclipse-temurin-25

FROM ${BUILD_IMAGE} AS build
LABEL dev.quorate.build=true
WORKDIR /quorate
COPY . .
# These are the options of bin/release of the same names. An empty one has its default.
ARG REGISTRY=localhost/quorate
ARG BASE OTHER_BASE DROP_IN_BASE OTHER_DROP_IN_BASE JMODS REPRODUCIBLE
# The context has no .git.
ARG COMMIT
# bin/trial has no use for the tarball with a Java runtime.
ARG SKIP_RUNTIME_TARBALL=false
RUN printf '%s\n' "-Dgit.head=$COMMIT" "-Dquorate.runtime.skip=$SKIP_RUNTIME_TARBALL" >>.mvn/maven.config \
    && bin/release --no-docker --registry "$REGISTRY" \
      ${BASE:+--base "$BASE"} ${OTHER_BASE:+--other-base "$OTHER_BASE"} \
      ${DROP_IN_BASE:+--drop-in-base "$DROP_IN_BASE"} ${OTHER_DROP_IN_BASE:+--other-drop-in-base "$OTHER_DROP_IN_BASE"} \
      ${JMODS:+--jmods "$JMODS"} ${REPRODUCIBLE:+--reproducible} 2>&1 \
    && mv dist/target/release /release && rm -rf ./*/target ./*/*/target "$HOME/.m2/repository"

FROM scratch
COPY --from=build /release /

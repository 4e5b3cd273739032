# An image with imagegen, from the package that scripts/package wrote:
#   podman build --file Containerfile --tag imagegen dist
#   podman run --rm --volume "$PWD:/project" imagegen lint units
FROM debian:12-slim
RUN --mount=type=bind,target=/dist apt-get update \
  && apt-get install --yes --no-install-recommends /dist/imagegen_*_amd64.deb && rm -r /var/lib/apt/lists/*
WORKDIR /project
ENTRYPOINT ["imagegen"]

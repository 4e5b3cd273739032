#!/bin/sh
# get-image MISSING-STATUS VERB …: all that imagegen asks of podman, docker and skopeo. The verbs but `resolve` leave the
# directory `raw`, with the image in any form that `docker save` has had.
missing=$1 verb=$2
shift 2
umask 022

# choose PROGRAM…
choose() {
  for engine; do ! command -v "$engine" >/dev/null || return 0; done
  exit "$missing"
}

# A registry on this machine needs no certificate, as for Docker.
trust() {
  case $1 in localhost[:/]* | 127.0.0.1[:/]*) tls=--tls-verify=false ;; *) tls= ;; esac
}

# save IMAGE: with plain layers. imagegen compresses only the new ones, and alike for each engine.
save() {
  if [ "$engine" = podman ]; then
    podman save --quiet --format oci-dir --uncompressed -o raw "$1"
  else
    docker save -o raw.tar "$1" && archive raw.tar
  fi
}

# archive PATH
archive() {
  if [ -d "$1" ]; then ln -s "$1" raw; else mkdir raw && tar -xf "$1" -C raw --force-local --no-same-owner && chmod -R u+rwX raw; fi
}

# build DIRECTORY DOCKERFILE ARCHITECTURE: the context has only the files that standard input names, and never the secret store.
build() {
  choose podman docker
  tar -cf context.tar -C "$1" --dereference --hard-dereference --mode=u=rwX,go=rX --null --verbatim-files-from -T - &&
    mkdir context && tar -xf context.tar -C context --no-same-owner --touch && rm context.tar || return
  "$engine" build --platform "linux/$3" --file "context/$2" --iidfile id context >&2 && save "$(cat id)"
}

# fetch REPOSITORY@DIGEST ARCHITECTURE
fetch() {
  choose skopeo podman docker
  trust "$1"
  case $engine in
    skopeo) skopeo --override-os linux --override-arch "$2" copy --remove-signatures ${tls:+"--src-${tls#--}"} "docker://$1" oci:raw >&2 ;;
    podman) id=$(podman pull ${tls:+"$tls"} --platform "linux/$2" "$1") && save "$id" ;;
    docker) docker pull --platform "linux/$2" "$1" >&2 && save "$1" ;;
  esac
}

# resolve REPOSITORY TAG ARCHITECTURE: prints the digest of what the tag names now, which may be a list of architectures.
resolve() {
  choose skopeo podman docker
  trust "$1"
  case $engine in
    skopeo) skopeo inspect --raw ${tls:+"$tls"} "docker://$1:$2" >manifest && echo "sha256:$(sha256sum manifest | cut -c -64)" ;;
    docker) docker pull --platform "linux/$3" "$1:$2" >said && sed -n 's/^Digest: //p' said ;;
    podman)
      podman pull ${tls:+"$tls"} --platform "linux/$3" "$1:$2" >/dev/null && podman image inspect --format '{{.Digest}}' "$1:$2"
      ;;
  esac
}

"$verb" "$@"

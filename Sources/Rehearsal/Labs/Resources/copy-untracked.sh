#!/bin/bash
# copy-untracked REPOSITORY PATH…: gives the clone in the working directory the untracked files that the repository has at its paths.
set -euo pipefail
repository=$1
shift
realpath -mz --relative-base=. -- "$@" | while IFS= read -r -d '' path; do
  [[ $path == /* ]] || git -C "$repository" --literal-pathspecs ls-files -z --others -- "$path"
done | while IFS= read -r -d '' file; do
  [[ ! -e $file ]] || continue
  mkdir -p "$(dirname "./$file")"
  cp -P --preserve=mode -- "$repository/$file" "./$file"
  printf '/%s\n' "$file" >>.git/info/exclude
done

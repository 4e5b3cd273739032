#!/bin/bash
# check-out REPOSITORY COMMIT FLEET-DIRECTORY: makes the working directory a clone at the commit.
set -euo pipefail
git clone --quiet --shared --no-checkout -- "$1" .
git -c core.hooksPath=/dev/null checkout --quiet --detach "$2"
# Payloads are often fetched, not committed. Their digests in the commit's profiles decide whether they fit.
git -C "$1" --literal-pathspecs ls-files -z --others -- "${3:-.}" | while IFS= read -r -d '' file; do
  [[ $file == *payloads/* && ! -e $file ]] || continue
  mkdir -p "$(dirname "./$file")"
  cp -P --preserve=mode -- "$1/$file" "./$file"
  printf '/%s\n' "$file" >>.git/info/exclude
done

#!/bin/sh
# serve-scripts START END: runs one script after the other, each in a shell of its own.
# Standard input, for each: a line `SCRIPT-BYTES ALL-BYTES`, the script, and its input.
# Both streams of an answer begin after a line START, and end before a line `END STATUS`.
while read -r script_size size; do
  echo "$1"
  echo "$1" >&2
  head -c "$size" | {
    sh -c "eval \"\$(head -c $script_size)\"" imagegen
    status=$?
    # What the script has left of its input is not the next request.
    cat >/dev/null
    exit $status
  }
  status=$?
  printf '\n%s %s\n' "$2" $status
  printf '\n%s %s\n' "$2" $status >&2
done

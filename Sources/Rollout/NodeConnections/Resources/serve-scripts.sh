#!/bin/sh
# serve-scripts START END: runs one script after the other, each in a shell of its own.
# Standard input, for each: a line `SCRIPT-BYTES ALL-BYTES`, the script, and its input.
# Both streams of an answer begin after a line START, and end before a line `END STATUS`.
while read -r script_size size; do
  echo "$1"
  echo "$1" >&2
  if [ "$size" = "$script_size" ]; then
    # If the script cannot be read, its lines must not pass for requests.
    # shellcheck disable=SC2016
    sh -c 'eval "set --; exec </dev/null; $(head -c "$1" || kill $PPID $$)"' imagegen "$size"
  else
    head -c "$size" | {
      sh -c "eval \"\$(head -c $script_size)\"" imagegen
      status=$?
      # What the script has left of its input is not the next request.
      cat >/dev/null
      exit $status
    }
  fi
  status=$?
  printf '\n%s %s\n' "$2" $status
  printf '\n%s %s\n' "$2" $status >&2
done

#!/bin/sh
# serve-scripts START END: runs one script after the other, each in a subshell, where `$$` is the server's process.
# Standard input, for each: a line `SCRIPT-BYTES ALL-BYTES`, the script, and its input.
# Both streams of an answer begin after a line START, and end before a line `END STATUS`.
# The scripts see the server's variables, so all of those begin with `request_`.
while read -r request_script_size request_size; do
  echo "$1"
  echo "$1" >&2
  if [ "$request_size" = "$request_script_size" ]; then
    # If the script cannot be read, its lines must not pass for requests.
    request_script=$(head -c "$request_size") || exit
    (set --; eval "$request_script") </dev/null
  else
    head -c "$request_size" | {
      (set --; eval "$(head -c "$request_script_size")")
      request_status=$?
      # What the script has left of its input is not the next request.
      cat >/dev/null
      exit $request_status
    }
  fi
  request_status=$?
  printf '\n%s %s\n' "$2" $request_status
  printf '\n%s %s\n' "$2" $request_status >&2
done

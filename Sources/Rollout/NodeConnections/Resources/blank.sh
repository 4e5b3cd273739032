#!/bin/sh
# Functions that take the node's secrets out of what is relayed as a message.
# $imagegen_secrets has their paths, a line for each. borrow-installer.sh may have brought another installer.

# blank [--json]: a filter. It outlives a signal, so that the last words of what it reads get through.
blank() (
  trap '' INT TERM
  set -f
  IFS='
'
  # shellcheck disable=SC2086
  "${program:-imagegen-install}" blank "$@" -- ${imagegen_secrets-} 2>/dev/null
  case $? in
    0 | 141) ;;
    # A machine without the installer has no secret of ours.
    127) cat ;;
    *) ! grep -c . >/dev/null || echo "output withheld: imagegen-install cannot blank the node's secrets" >&2; return 1 ;;
  esac
)

# Each of these runs a command, and ends with its status.
blank_errors() {
  { imagegen_status=$({ { "$@" 2>&1 >&5 5>&- 6>&-; echo $? >&6; } | blank >&2 5>&- 6>&-; } 6>&1); } 5>&1
  return "${imagegen_status:-1}"
}

blank_output() {
  { imagegen_status=$({ { "$@" 5>&- 6>&-; echo $? >&6; } | blank >&5 5>&- 6>&-; } 6>&1); } 5>&1
  return "${imagegen_status:-1}"
}

blank_journal() {
  { imagegen_status=$({ { "$@" 5>&- 6>&-; echo $? >&6; } | blank --json >&5 5>&- 6>&-; } 6>&1); } 5>&1 || return
  return "${imagegen_status:-1}"
}

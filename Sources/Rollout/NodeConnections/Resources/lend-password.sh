#!/bin/sh
# Lets one `sudo -A` of the next minute fetch the password, and prints the program for its $SUDO_ASKPASS.
# The password waits in a pipe, so it is in no file, and a sudo that does not ask never gets it.
# $encoded: the password's line in Base64. $refusal: what the program says if sudo asks twice.
: "${encoded:?}" "${refusal:?}"
set -e
# /tmp may be on a disk that is full.
place=$(mktemp -d "${XDG_RUNTIME_DIR:-/tmp}/imagegen-sudo.XXXXXX" 2>/dev/null || mktemp -d /dev/shm/imagegen-sudo.XXXXXX)
trap 'rm -rf "$place"' EXIT
cat >"$place/ask" <<END
#!/bin/sh
pipe=\${0%/*}/pipe
if [ -p "\$pipe" ]; then
  head -n 1 "\$pipe"
  exec rm "\$pipe"
fi
echo $refusal >&2
# PAM would count a question without an answer as another failed attempt.
kill -KILL \$PPID
END
chmod 700 "$place/ask"
[ -x "$place/ask" ] || { echo "sudo cannot be given a password, as ${place%/*} is mounted with noexec" >&2 && exit 1; }
mkfifo -m 600 "$place/pipe"
exec 3<>"$place/pipe"
echo "$encoded" | base64 -d >&3
trap - EXIT
# shellcheck disable=SC2016  # for the inner shell
sh -c 'trap "rm -rf \"\$0\"" EXIT; trap exit HUP TERM; sleep 60' "$place" </dev/null >/dev/null 2>&1 &
echo "$place/ask"

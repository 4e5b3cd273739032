#!/bin/sh
# Whether the services of a NixOS node are ready.
#
# A generated system has the checks of its services. Those of existing units come with the command: `is_existing SERVICE` and
# `check SERVICE`, which calls the probes below. A probe prints why it fails.

# probe_tcp ADDRESS PORT
probe_tcp() { timeout 2 bash -c ': <"/dev/tcp/$0/$1"' "$1" "$2" 2>/dev/null || { echo "$1 takes no connection on port $2"; return 1; }; }

# probe_dns ADDRESS PORT NAME [ANSWER]
probe_dns() {
  command -v host >/dev/null || { echo 'host is not installed'; return 1; }
  found=$(host -W 2 -t A -p "$2" "${3%.}." "$1" 2>&1 | sed -n 's/.* has address //p')
  [ -n "$found" ] || { echo "port $2 has no address for $3"; return 1; }
  [ $# = 3 ] || echo "$found" | grep -qxF "$4" || { echo "$3 is $(echo "$found" | paste -s -d ,), not $4"; return 1; }
}

# probe_command WORD…: the output goes to a file, as a process that the command leaves behind would hold a pipe open.
probe_command() {
  file=$(mktemp -p /dev/shm) || return
  timeout --kill-after=1 30 "$@" >"$file" 2>&1 </dev/null
  set -- "$1" $? "$(tail -c 65536 "$file" | tr -d '\0')"
  rm -f "$file"
  case $2 in
    0) return 0 ;;
    126 | 127) echo "cannot run $1" && return 1 ;;
    124) found="$1 did not end within 30 s" ;;
    *) found="$1 ended with $2" ;;
  esac
  # The line is chosen and cut last, because a part of a secret is not recognised.
  last_line=${3:+$(quote "$3" | grep -a '[^[:space:]]' | tail -n 1 | head -c 200 | LC_ALL=C tr -c '[:print:]\n' ' ')}
  printf '%s\n' "$found${last_line:+: $last_line}"
  return 1
}

# fetch URL CURL-CONFIGURATION…: sets $code, $location and $body, which is the first MiB. Each configuration is tried in turn.
fetch() {
  url_line="url = \"$(printf %s "$1" | sed 's/["\\]/\\&/g')\"" refusal=
  shift
  for configuration; do
    # The summary, or curl's error, becomes the last line.
    body=$(
      exec 3>&1
      summary=$({
        printf '%s\n' "$url_line" "$configuration" | curl -q --silent --show-error --globoff --noproxy '*' --max-time 5 \
          --write-out '%{stderr}%{http_code} %{redirect_url}' --config - | { head -c 1048576 | tr -d '\0' >&3; cat >/dev/null; }
      } 2>&1 | head -n 1)
      printf '\n%s' "$summary"
    )
    summary=$(printf %s "$body" | tail -n 1) body=$(printf %s "$body" | sed '$d')
    case $summary in [1-9][0-9][0-9]' '*) code=${summary%% *} location=${summary#* } && return ;; esac
    refusal=${refusal:-${summary#*) }}
  done
  printf '%s: %s\n' "$asked" "$refusal"
  return 1
}

# authority SCHEME://HOST[:PORT]…: prints HOST:PORT in lower case.
authority() {
  printf '%s\n' "$1" | tr '[:upper:]' '[:lower:]' |
    sed -E 's,^([a-z]*://[^/?#]*).*,\1,; /:[0-9]+$/!{ s,^http:.*,&:80,; s,^https:.*,&:443,; }; s,^https?://,,'
}

# redirects_within ORIGIN HOST: whether the last answer leads to that address, or to the site of that Host header.
redirects_within() {
  case $code in 301 | 302 | 303 | 307 | 308) ;; *) return 1 ;; esac
  own=$(authority "$1") site=$(authority "${location%%:*}://$2")
  case $(authority "$location") in "$own" | "$site" | "${site%:*}:${own##*:}") ;; *) return 1 ;; esac
}

# probe_http URL STATUSES SITE CURL-CONFIGURATION…: leaves the last answer for `has_body` and `has_field`.
# SITE is the Host that is sent if the probe follows redirects, and empty otherwise. Messages omit queries, which may have tokens.
probe_http() {
  url=$1 origin=${1%%:*}://$(authority "$1") asked="GET ${1%%\?*}" statuses=$2 sent_host=$3 redirects=0
  shift 3
  fetch "$url" "$@" || return
  while [ -n "$sent_host" ] && redirects_within "$origin" "$sent_host"; do
    [ $((redirects += 1)) -le 5 ] || { printf '%s: more than 5 redirects\n' "$asked"; return 1; }
    target=$(printf %s "$location" | sed -E 's,^[^/]*//[^/?#]*/?,/,')
    asked="GET ${url%%\?*} -> ${target%%\?*}"
    fetch "$origin$target" "$@" || return
  done
  case " $statuses " in *" $code "*) ;; *) echo "$asked: $code"; return 1 ;; esac
}

trimmed() { printf %s "$1" | sed -z 's/^[[:space:]]*//; s/[[:space:]]*$//'; }
has_body() { [ "$(trimmed "$body")" = "$(trimmed "$1")" ] || { echo "$asked: $code, but the body is not $1"; return 1; }; }

# quote TEXT: a part of a service's answer, without the node's secrets. The node may have secrets and no installer that can
# blank them, which `blank` takes for a node without any. So the text stays as it is only if $imagegen_secrets is known and empty.
quote() {
  if [ -n "${imagegen_secrets+known}" ] && imagegen-install blank </dev/null >/dev/null 2>&1 &&
    blanked=$(printf '%s\n' "$1" | blank 2>/dev/null); then
    printf '%s\n' "$blanked"
  elif [ -z "${imagegen_secrets-unknown}" ]; then
    printf '%s\n' "$1"
  else
    echo '[withheld: it may contain a secret]'
  fi
}

# has_field KEY VALUE. Nix is the one reader of JSON that every NixOS has. The value is cut last: half a secret is not found.
has_field() {
  file=$(mktemp -p /dev/shm) && printf %s "$body" >"$file" || return
  found=$(nix-instantiate --store dummy:// --option restrict-eval false --option pure-eval false --eval --json \
    --argstr file "$file" --argstr key "$1" --argstr wanted "$2" --expr '{ file, key, wanted }: with builtins;
      let value = (fromJSON (readFile file)).${key} or null; text = if isString value then value else toJSON value; in
      if value == null then null else if text == wanted then true else text
    ' 2>/dev/null) || found=
  rm -f "$file"
  case $found in
    true) return ;;
    '') found='the body is not JSON' ;;
    null) found="$1 is missing" ;;
    *) found="$1 is $(quote "$found" | tr -d '"' | cut -c 1-80), not $2" ;;
  esac
  printf '%s\n' "$asked: $code, but $found"
  return 1
}

is_loaded() { [ "$(systemctl show --property=LoadState --value -- "$1")" != not-found ]; }

# ready SERVICE:UNIT: prints why it is not. Status 2: an existing unit runs, and fails the check of the profile.
ready() {
  is_loaded "${1#*:}" || { echo 'the system has no such unit'; return 1; }
  activity=$(systemctl is-active -- "${1#*:}") || { echo "the unit is $activity"; return 1; }
  if is_existing "${1%%:*}"; then
    answer=$(check "${1%%:*}") || { printf '%s\n' "$answer" | head -n 1; return 2; }
    return
  fi
  answer=$(imagegen-install health "${1%%:*}" --timeout 0 2>&1)
  # 3: the running system has no health check for the service.
  case $? in 0 | 3 | 127) ;; *) quote "${answer#"${1%%:*}": }" | head -n 1; return 1 ;; esac
}

describe_units() {
  for unit; do
    if is_loaded "${unit#*:}"; then reason=$(ready "$unit"); printf 'unit.%s %s %s\n' "${unit#*:}" $? "$reason"; fi &
  done
  wait
}

# Hundredths of a second since the boot.
uptime_ticks() { read -r ticks _ </proc/uptime && echo $((${ticks%.*} * 100 + 1${ticks#*.} - 100)); }

# steady LIMIT SECONDS new|earlier SERVICE:UNIT…: waits up to LIMIT seconds until all are ready for SECONDS without a break.
# An earlier system may lack services of the profile.
steady() {
  began=$(uptime_ticks)
  end=$((began + $1 * 100)) steady_ticks=$(($2 * 100)) age=$3 since='' breaks=0 given_up='' told=''
  shift 3
  while :; do
    failed=
    for unit; do
      is_loaded "${unit#*:}" || { [ "$age" = new ] && is_existing "${unit%%:*}"; } || continue
      reason=$(ready "$unit") || { failed=${unit#*:} && break; }
    done
    now=$(uptime_ticks)
    if [ -z "$failed" ]; then
      given_up='' pause=$((${since:=$now} + steady_ticks - now))
      [ $pause -gt 0 ] || return 0
    else
      [ -z "$since" ] || breaks=$((breaks + 1))
      since=
      [ $breaks -lt 3 ] || { say ERROR 'not steady:' "$failed" "$reason"; return 1; }
      # systemd does not start a failed unit again, but one that requires it may.
      if systemctl is-failed --quiet -- "$failed"; then given_up=${given_up:-$now}; else given_up=; fi
      [ "$now" -lt $end ] && [ $((now - ${given_up:-$now})) -lt 1500 ] ||
        { say ERROR 'not ready:' "$failed" "$reason"; return 1; }
      [ "$told" = "$failed $reason" ] || say INFO 'waiting for' "$failed" "$reason"
      told="$failed $reason" pause=$((10 + (now - began) / 10))
    fi
    if [ $pause -lt 100 ]; then sleep "$(printf 0.%02d $pause)"; else sleep 1; fi
  done
}

#!/bin/sh
# packages VERB [WORD]…: all that the installer asks of apt and dpkg. A verb that fails prints the cause.
state=/var/lib/imagegen/packages work=/run/imagegen/apt unit=imagegen-packages.service
# Exists if the listing in $state/before is of this boot.
listed=/run/imagegen/listed
# apt only warns of a signature by another key, and then calls the repository unsigned, or uses its former lists.
unverified='^[WE]: .*(GPG error|signature verification)'
# Seconds to wait for a lock.
patience=60
export LANGUAGE=C DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 APT_LISTCHANGES_FRONTEND=none UCF_FORCE_CONFFOLD=1

# Without Pattern-Only, a name with a dot that apt does not know is a regular expression.
apt() {
  apt-get -q -y -o APT::Cmd::Pattern-Only=true -o DPkg::Lock::Timeout=$patience -o Dpkg::Use-Pty=0 -o Dpkg::Options::=--force-confdef \
    -o Dpkg::Options::=--force-confold "$@"
}
add() { apt install --no-install-recommends --no-upgrade "$@"; }

# Prints the errors in apt's output as one line.
causes() { sed -n 's/^E: //p; /^dpkg: .*error/{N; s/\n */ /; p}' | tail -n 3 | paste -s -d ' '; }

# query FORMAT: prints a line for each installed package.
query() {
  # shellcheck disable=SC2016
  rows=$(dpkg-query -W -f '${db:Status-Status} '"$1"'\n' 2>&1) || { printf '%s\n' "$rows" | tail -n 2 | paste -s -d ' '; return 1; }
  printf '%s\n' "$rows" | sed -n 's/^installed //p'
}

# with_installed FORMAT AWK-ARGUMENT…
with_installed() {
  table=$(query "$1") || { echo "$table"; return 1; }
  shift
  printf '%s\n' "$table" | awk "$@"
}

# missing PACKAGE…: prints those that are neither installed nor provided.
# shellcheck disable=SC2016
missing() {
  with_installed '${Package} ${Provides}' -F '[ ,]+' -v wanted="$*" '{ for (i = 1; i <= NF; i++) has[$i] }
    END { count = split(wanted, names, " "); for (i = 1; i <= count; i++) if (!(names[i] in has)) print names[i] }'
}

# simulate ARGUMENT…: prints `Inst PACKAGE` and `Remv PACKAGE` for all that apt would do, as far as its lists tell.
simulate() {
  steps=$(LC_ALL=C add -s "$@" 2>&1) || { printf '%s\n' "$steps" | causes; return 1; }
  printf '%s\n' "$steps" | sed -En 's/^(Inst|Remv) ([^ :]*).*/\1 \2/p'
}

# owner_of PATH: the package of a file, under either of its names in a merged /usr.
owner_of() { dpkg-query -S "${1#/usr}" "/usr${1#/usr}" 2>/dev/null | sed -n '/^diversion /d; s/[:,].*//p' | head -n 1; }

# restarters PATH…: prints the packages whose upgrade may restart the units of these files. Beside the owner, those are the
# ones that need it and have a script: nginx-common has the unit of nginx, and postgresql-common that of postgresql-15.
# shellcheck disable=SC2016
restarters() {
  owners=$(for path; do owner_of "$path"; done)
  found=$(with_installed '${Package},${Priority},${Depends}' -F ', *' -v owners="$(echo "$owners" | tr '\n' ' ')" '
    BEGIN { count = split(owners, names, " "); for (i = 1; i <= count; i++) owner[names[i]] }
    $1 in owner && $2 != "required" && $2 != "important" { special[$1] }
    { for (i = 3; i <= NF; i++) if ($i !~ /\|/) { split($i, words, /[ :]/); if (words[1] in owner) needs[$1 " " words[1]] } }
    END { for (pair in needs) { split(pair, words, " "); if (words[2] in special) print words[1] } }') || { echo "$found"; return 1; }
  echo "$owners"
  for name in $found; do [ -z "$(dpkg-query --control-path "$name" postinst)" ] || echo "$name"; done
}

# digest PATH, in the form of dpkg's lists. That of a link is of its target's name.
digest() { if [ -L "$1" ]; then readlink -- "$1"; else cat -- "$1"; fi | md5sum | cut -c 1-32; }

# pristine PATH…: prints those that are as a package has made them: by dpkg's lists, ucf's, or the one of `settle`.
pristine() {
  for path; do
    [ -L "$path" ] || [ -f "$path" ] || continue
    sum=$(digest "$path")
    if grep -qsxF -e "$sum  $path" -e " $path $sum" "$state/files" /var/lib/ucf/hashfile /var/lib/dpkg/status ||
      grep -rqsxF --include='*.md5sums' -e "$sum  ${path#/}" /var/lib/dpkg/info; then printf '%s\n' "$path"; fi
  done
}

# in_unit VERB [WORD]…: runs a verb so that no lost connection ends it, and so that packages start and restart nothing. Only
# the unit sees that policy, so a power cut cannot leave it behind.
in_unit() {
  policy=/usr/sbin/policy-rc.d
  while [ "$(systemctl is-active $unit)" = activating ]; do sleep 1; done
  { mkdir -p $state && printf '#!/bin/sh\nexit 101\n' >$state/policy && chmod 755 $state/policy; } 2>&1 || return
  [ -e $policy ] || : >$policy
  printf 'exec >%s/log 2>&1\nset -- %s\n. %s\n' $work "$*" $work/packages.sh >$work/call
  : >$work/log
  said=$(systemd-run --quiet --collect --unit=$unit --service-type=oneshot --description='imagegen: apt' \
    --setenv=LC_ALL=C.UTF-8 --property=BindReadOnlyPaths=$state/policy:$policy /bin/sh $work/call 2>&1)
  status=$?
  [ -s $policy ] || [ -x $policy ] || rm -f $policy
  [ $status != 0 ] || return 0
  cause=$(grep -E -m 1 "$unverified" $work/log | cut -c 4- | grep . || causes <$work/log)
  echo "${cause:-$(tail -n 1 $work/log | grep . || echo "$said")}"
  return 1
}

# patiently COMMAND…: repeats it while another process has a lock that it needs. By itself, apt waits for dpkg's locks but
# not for those of its lists and downloads, and dpkg waits for none.
patiently() {
  deadline=$(($(date +%s) + patience))
  until "$@" 2>$work/errors; do
    if [ "$(date +%s)" -ge $deadline ] || ! grep -qE '^(E: Could not get lock|dpkg: error: .* locked by )' $work/errors; then
      cat $work/errors >&2
      return 1
    fi
    sleep 2
  done
  cat $work/errors >&2
}

refresh() { patiently apt update "$@" >$work/update 2>&1 || { cat $work/update; return 1; }; }

mend() {
  [ -z "$(dpkg --audit)$(ls /var/lib/dpkg/updates)" ] || patiently dpkg --force-confdef --force-confold --configure -a ||
    patiently apt -f install --no-remove
}

# All of /etc, and those of the release's other paths that exist.
listing() {
  {
    find /etc -xdev -path /etc/imagegen -prune -o ! -type d -print
    [ ! -e $state/paths ] || while IFS= read -r path; do [ ! -f "$path" ] || printf '%s\n' "$path"; done <$state/paths
  } | LC_ALL=C sort -u
}

# Fills $work/parts with the host's own sources.
link_sources() {
  rm -rf $work/parts && mkdir $work/parts || return
  [ ! -d /etc/apt/sources.list.d ] ||
    find /etc/apt/sources.list.d -mindepth 1 -maxdepth 1 ! -lname '/etc/imagegen/*' -exec ln -s -t $work/parts {} +
}

# sources: fails unless apt can read the host's sources beside those in $work/sources. Its second line is the host's file that
# is in the way, if that is known.
sources() {
  said=$({ link_sources && find $work/sources -type f -exec ln -sf -t $work/parts {} + &&
    LC_ALL=C apt-get -o Dir::Etc::SourceParts=$work/parts --no-release-info indextargets; } 2>&1 >/dev/null) && return
  # What is wrong without the release's sources is not its doing, and stops it only if it needs apt.
  link_sources && ! apt-get -o Dir::Etc::SourceParts=$work/parts --no-release-info indextargets >/dev/null 2>&1 && return
  said=$(printf '%s\n' "$said" | sed -n '1{s/^E: //; p}' | sed "s|$work/parts|/etc/apt/sources.list.d|")
  echo "$said"
  address=$(echo "$said" | sed -n 's|.* regarding source [a-z+]*:/*\([^ ]*\)/ .*|\1|p')
  [ -z "$address" ] || find /etc/apt/sources.list /etc/apt/sources.list.d \( -name '*.list' -o -name '*.sources' \) \
    ! -lname '/etc/imagegen/*' -exec grep -lsF -e "$address" {} + 2>/dev/null | sort | paste -s -d ' '
  return 1
}

# install PACKAGE…, with the sources in $work/sources in place of the active release's. $work/removable has the packages that
# may go, and $work/paths the release's paths outside /etc.
install() {
  { [ -e $state/before ] || { cp $work/paths $state/paths && listing >$state/next && : >$listed && mv $state/next $state/before; }; } &&
    printf '%s\n' "$@" >>$state/pending && sync -f $state && link_sources || return
  parts=Dir::Etc::SourceParts=$work/parts
  mend
  # A source of the host's own that fails is not for a release to mend.
  refresh -o "$parts" -o APT::Get::List-Cleanup=0 >/dev/null
  fetch "$@"
  status=$?
  settle && return $status
}

# A host's own setting counts.
error_mode() { mode=any && eval "$(apt-config shell mode APT::Update::Error-Mode)" && echo "$mode"; }

fetch() {
  if [ -n "$(ls $work/sources)" ]; then
    case " $* " in *' ca-certificates '*) patiently add --no-remove -o "$parts" ca-certificates || return ;; esac
    # Or apt would silently take a package of the same name from elsewhere.
    refresh -o Dir::Etc::SourceList=/dev/null -o Dir::Etc::SourceParts=$work/sources -o APT::Get::List-Cleanup=0 \
      -o "APT::Update::Error-Mode=$(error_mode)" && ! grep -E "$unverified" $work/update && ln -s $work/sources/* $work/parts || return
  fi
  # What fails here fails again below, with apt's own words.
  going=$(simulate -o "$parts" -- "$@" | sed -n 's/^Remv //p')
  [ -n "$going" ] || { patiently add --no-remove -o "$parts" -- "$@"; return; }
  ! echo "$going" | grep -vxFf $work/removable >$work/conflicts || return
  # Their daemons run on until the switch.
  # shellcheck disable=SC2086
  dpkg-query -L $going | sed -En 's,^(/usr)?/lib/systemd/system/([^/@]+\.(service|socket|timer|path))$,\2,p;
    s,^/etc/init\.d/([^/]+)$,\1.service,p' >>/run/imagegen/removed-units && patiently add -o "$parts" -- "$@"
}

# Notes the files that the new packages have made, and disables their units: a release enables those that it wants.
settle() {
  listing | LC_ALL=C comm -13 $state/before - >$work/new
  while IFS= read -r path; do printf '%s  %s\n' "$(digest "$path")" "$path"; done <$work/new >>$state/files || return
  sort -u $state/pending | while read -r name; do
    [ -z "$name" ] || [ -n "$(missing "$name")" ] || echo "$name"
  done >$work/added
  grep -E '^/etc/systemd/system/((multi-user|default|graphical|sysinit|timers|sockets|paths)\.target|[^ /@]+\.service)\.wants/[^ ]*$' $work/new |
    while read -r link; do withhold "$link" || exit; done || return
  cat $work/added >>$state/installed && sync -f $state && rm -f $state/before $state/pending $state/paths
}

# withhold LINK: a line of `units` has the link, its target, and the packages for whose sake it was made.
withhold() {
  target=$(readlink "$1")
  owner=$(owner_of "$target")
  [ -n "$owner" ] && [ -n "$(find /var/lib/dpkg/info \( -name "$owner.list" -o -name "$owner:*.list" \) -newer $state/before)" ] || return 0
  # shellcheck disable=SC2013
  for name in $(grep -xF "$owner" $work/added || cat $work/added); do
    [ "$name" != "$owner" ] && [ ! -e "$work/needs.$name" ] && apt-cache depends --recurse --installed --important "$name" >"$work/needs.$name"
    if [ "$name" = "$owner" ] || grep -qxF "$owner" "$work/needs.$name"; then echo "${1#/} $target $name" >>$state/units || return; fi
  done
  # After a power cut the link has started its unit, which would then count as the host's own. One that refuses to stop has to stay.
  [ -e $listed ] || systemctl stop "${1##*/}" || ! systemctl is-active --quiet "${1##*/}" || echo "${1##*/}" >>$work/unstopped
  sync -f $state && rm "$1"
}

# Succeeds if all that the last `refresh` has missed are repositories of the release on a host without a way to them, whose own
# setting allows that. Such is a host of the lab, which has copies of their packages.
is_cut_off() {
  [ "$(error_mode)" != any ] && ! grep -qE "$unverified" $work/update && grep '^E: Failed to fetch ' $work/update >$work/missed &&
    ! grep -qvE 'resolv|Network is unreachable' $work/missed || return
  cat /etc/imagegen/current/files/etc/apt/sources.list.d/imagegen-*.sources | sed -n 's/^URIs: //p' >$work/addresses
  ! grep -qvFf $work/addresses $work/missed && grep -oFf $work/addresses $work/missed | sort -u | sed 's/^/unread /' >$work/result
}

# upgrade: leaves lines of `upgraded PACKAGE NEW [OLD]`, `kept|held PACKAGE NEW OLD` and `unread URL` in $work/result.
# shellcheck disable=SC2016
upgrade() {
  mend
  # By default apt only warns of a mirror that is down, and its former lists then show nothing to upgrade.
  refresh -o APT::Update::Error-Mode=any || is_cut_off || return
  ! grep -E "$unverified" $work/update && query '${binary:Package} ${Version}' >$work/versions &&
    patiently apt upgrade --with-new-pkgs --no-install-recommends || return
  query '${binary:Package} ${Version} ${db:Status-Want}' >$work/now &&
    cut -d ' ' -f 1 $work/now | xargs apt-cache policy >$work/policy || return
  awk 'FILENAME ~ /versions$/ { old[$1] = $2 }
    FILENAME ~ /now$/ { if (old[$1] != $2 "") print "upgraded", $1, $2, old[$1]; if ($3 == "hold") { held[$1]; sub(/:.*/, "", $1); held[$1] } }
    FILENAME ~ /policy$/ && /^[^ ].*:$/ { name = substr($1, 1, length($1) - 1) }
    FILENAME ~ /policy$/ && $1 == "Installed:" { now = $2 }
    FILENAME ~ /policy$/ && $1 == "Candidate:" && $2 != now "" && $2 != "(none)" { print (name in held ? "held" : "kept"), name, $2, now }
  ' $work/versions $work/now $work/policy >>$work/result
}

# apply_mark manual|auto PACKAGE…
apply_mark() { [ $# = 1 ] || said=$(apt-mark "$@" 2>&1) || { printf '%s\n' "$said" | causes; return 1; }; }

# claim [PACKAGE]…: keeps these, or what provides them, from `apt-get autoremove`. Those that an earlier call has claimed, and
# this one does not, are automatic again. apt's own file is read, as apt-mark takes a second to start.
# shellcheck disable=SC2016,SC2086
claim() {
  named=$(with_installed '${Package} ${Provides}' -F '[ ,]+' -v wanted="$*" '
    { has[$1]; for (i = 2; i <= NF; i++) providers[$i] = providers[$i] $1 "\n" }
    END { count = split(wanted, names, " "); for (i = 1; i <= count; i++) printf "%s", names[i] in has ? names[i] "\n" : providers[names[i]] }'
  ) || { echo "$named"; return 1; }
  automatic='' claimed=''
  [ ! -e /var/lib/apt/extended_states ] || automatic=$(awk '/^Package:/ { name = $2 } /^Auto-Installed: 1/ { print name }' \
    /var/lib/apt/extended_states | grep -xF -e "$named")
  [ ! -e $state/claimed ] || claimed=$(cat $state/claimed) || return
  dropped=$(echo "$claimed" | grep -vxF -e "$named" -e '')
  [ -n "$automatic$dropped" ] || return 0
  gone=$(missing $dropped) || { echo "$gone"; return 1; }
  dropped=$(echo "$dropped" | grep -vxF -e "$gone" -e '')
  { mkdir -p $state && echo "$automatic" >>$state/claimed && sync $state/claimed; } 2>&1 &&
    apply_mark manual $automatic && apply_mark auto $dropped || return
  grep . $state/claimed | sort -u | grep -xF -e "$named" >$state/next
  if [ -s $state/next ]; then mv $state/next $state/claimed; else rm -f $state/next $state/claimed; fi
}

# forget PACKAGE…: leaves packages that imagegen has installed to `apt-get autoremove`. If that fails, the next release tries again.
forget() {
  apt-mark auto -- "$@" >/dev/null 2>&1 || return 0
  printf '%s\n' "$@" | grep -vxFf - $state/installed >$state/next
  mv $state/next $state/installed
}

"$@"

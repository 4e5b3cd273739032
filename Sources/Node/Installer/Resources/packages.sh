#!/bin/sh
# packages VERB [WORD]…: all that the installer asks of apt and dpkg. A verb that fails prints the cause.
state=/var/lib/imagegen/packages work=/run/imagegen/apt unit=imagegen-packages.service
# apt only warns of a signature by another key, and then calls the repository unsigned, or uses its former lists.
unverified='^[WE]: .*(GPG error|signature verification)'
export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 APT_LISTCHANGES_FRONTEND=none UCF_FORCE_CONFFOLD=1

# Without Pattern-Only, a name with a dot that apt does not know is a regular expression.
apt() {
  apt-get -q -y -o APT::Cmd::Pattern-Only=true -o DPkg::Lock::Timeout=60 -o Dpkg::Use-Pty=0 -o Dpkg::Options::=--force-confdef \
    -o Dpkg::Options::=--force-confold "$@"
}
add() { apt install --no-install-recommends --no-upgrade --no-remove "$@"; }

# missing PACKAGE…: prints those that are neither installed nor provided.
missing() {
  # shellcheck disable=SC2016
  dpkg-query -W -f '${db:Status-Status} ${Package} ${Provides}\n' |
    awk -F '[ ,]+' -v wanted="$*" '$1 == "installed" { for (i = 2; i <= NF; i++) has[$i] }
      END { count = split(wanted, names, " "); for (i = 1; i <= count; i++) if (!(names[i] in has)) print names[i] }'
}

# simulate PACKAGE…: prints all that apt would install, as far as its lists tell.
simulate() { add -s -- "$@" 2>/dev/null | sed -n 's/^Inst \([^ ]*\) .*/\1/p'; }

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
  causes=$(grep -E -m 1 "$unverified" $work/log | cut -c 4- | grep . ||
    sed -n 's/^E: //p; /^dpkg: .*error/{N; s/\n */ /; p}' $work/log | tail -n 3 | paste -s -d ' ')
  echo "${causes:-$(tail -n 1 $work/log | grep . || echo "$said")}"
  return 1
}

# Another apt may hold the lists for a moment. A source of the host's own that fails is not for a release to mend.
refresh() {
  for _ in $(seq 30); do
    apt update "$@" >$work/update 2>&1 && return
    grep -q 'Could not get lock' $work/update || break
    sleep 2
  done
  cat $work/update
  return 1
}

mend() { [ -z "$(dpkg --audit)$(ls /var/lib/dpkg/updates)" ] || dpkg --force-confdef --force-confold --configure -a || apt -f install --no-remove; }

listing() { find /etc -xdev -path /etc/imagegen -prune -o ! -type d -print | LC_ALL=C sort; }

# install PACKAGE…, with the sources in $work/sources in place of the active release's.
install() {
  { [ -e $state/before ] || { listing >$state/next && mv $state/next $state/before; }; } &&
    printf '%s\n' "$@" >>$state/pending && sync -f $state && mkdir $work/parts || return
  find /etc/apt/sources.list.d -mindepth 1 -maxdepth 1 ! -lname '/etc/imagegen/*' -exec ln -s -t $work/parts {} + 2>/dev/null
  parts=Dir::Etc::SourceParts=$work/parts
  mend
  refresh -o "$parts" -o APT::Get::List-Cleanup=0 >/dev/null
  fetch "$@"
  status=$?
  settle && return $status
}

fetch() {
  if [ -n "$(ls $work/sources)" ]; then
    case " $* " in *' ca-certificates '*) add -o "$parts" ca-certificates || return ;; esac
    # Or apt would silently take a package of the same name from elsewhere. A host's own setting counts.
    mode=any
    eval "$(apt-config shell mode APT::Update::Error-Mode)"
    refresh -o Dir::Etc::SourceList=/dev/null -o Dir::Etc::SourceParts=$work/sources -o APT::Get::List-Cleanup=0 \
      -o "APT::Update::Error-Mode=$mode" && ! grep -E "$unverified" $work/update && ln -s $work/sources/* $work/parts || return
  fi
  add -o "$parts" -- "$@"
}

# Notes the files that the new packages have made, and disables their units: a release enables those that it wants.
settle() {
  listing | LC_ALL=C comm -13 $state/before - >$work/new
  while IFS= read -r path; do printf '%s  %s\n' "$(digest "$path")" "$path"; done <$work/new >>$state/files || return
  sort -u $state/pending | while read -r name; do
    [ -z "$name" ] || [ -n "$(missing "$name")" ] || echo "$name"
  done >$work/added
  grep -E '^/etc/systemd/system/(multi-user|default|graphical|sysinit|timers|sockets|paths)\.target\.wants/[^ ]*$' $work/new |
    while read -r link; do withhold "$link" || exit; done || return
  cat $work/added >>$state/installed && sync -f $state && rm $state/before $state/pending
}

# withhold LINK: a line of `units` has the link, its target, and the packages for whose sake it was made.
withhold() {
  target=$(readlink "$1")
  owner=$(dpkg-query -S "${target#/usr}" "/usr${target#/usr}" 2>/dev/null | sed -n '1s/[:,].*//p')
  [ -n "$owner" ] && [ -n "$(find /var/lib/dpkg/info \( -name "$owner.list" -o -name "$owner:*.list" \) -newer $state/before)" ] || return 0
  # shellcheck disable=SC2013
  for name in $(grep -xF "$owner" $work/added || cat $work/added); do
    [ "$name" != "$owner" ] && [ ! -e "$work/needs.$name" ] && apt-cache depends --recurse --installed --important "$name" >"$work/needs.$name"
    if [ "$name" = "$owner" ] || grep -qxF "$owner" "$work/needs.$name"; then echo "${1#/} $target $name" >>$state/units || return; fi
  done
  sync -f $state && rm "$1"
}

upgrade() {
  mend
  refresh && apt upgrade --with-new-pkgs --no-install-recommends
}

# forget PACKAGE…: leaves packages that imagegen has installed to `apt-get autoremove`.
forget() {
  apt-mark auto -- "$@" >/dev/null 2>&1 || return 0
  printf '%s\n' "$@" | grep -vxFf - $state/installed >$state/next
  mv $state/next $state/installed
}

"$@"

#!/bin/sh
# describe-upkeep [unit:UNIT[,PACKAGE]… | package:NAME | task:UNIT-WITHOUT-SUFFIX | suites:]…: prints lines of `KEY VALUE`, and
# changes nothing.
property() { systemctl show --value --property="$2" -- "$1"; }

# A release that was removed is no reason: its services would have restarted if their programs had changed.
maps_deleted() {
  group=$(property "$1" ControlGroup) && [ -n "$group" ] || return
  find "/sys/fs/cgroup$group" "/sys/fs/cgroup/systemd$group" -name cgroup.procs -exec cat {} + 2>/dev/null | while read -r process; do
    cat "/proc/$process/maps" 2>/dev/null
  done | grep -qE '^[^ ]+ ..x. .* /(usr|opt|s?bin|lib|lib64)/.* \(deleted\)$'
}

# predates UNIT PACKAGE…: the package of a script leaves no trace in memory. dpkg writes its list with every unpacking.
predates() {
  began=$(LC_ALL=C TZ=UTC property "$1" InactiveExitTimestamp) && [ -n "$began" ] && began=$(date -d "$began" +%s) || return
  shift
  for name; do
    [ -z "$(find /var/lib/dpkg/info \( -name "$name.list" -o -name "$name:*.list" \) -newermt "@$((began + 1))" 2>/dev/null)" ] || return 0
  done
  return 1
}

# owner UNIT: the package that has its file, which need not be one that the profile names.
owner() {
  path=$(property "$1" FragmentPath)
  case $path in
    /lib/* | /usr/lib/*) dpkg-query -S "${path#/usr}" "/usr${path#/usr}" 2>/dev/null | sed -n '/^diversion /d; s/[:,].*//p' ;;
  esac
}

# is_untriggered TIMER: systemd makes the stamp when a timer first starts, and after a boot takes its time for that of a run.
is_untriggered() {
  times=$(stat -c '%W %Y' "/var/lib/systemd/timers/stamp-$1" 2>/dev/null) && [ "${times% *}" -gt 0 ] &&
    [ "${times#* }" -le $((${times% *} + 1)) ]
}

for word; do
  name=${word#*:}
  case $word in
    unit:*)
      unit=${name%%,*}
      activity=$(property "$unit" ActiveState) || exit
      [ "$activity" = active ] || [ "$activity" = reloading ] || continue
      # shellcheck disable=SC2046
      if maps_deleted "$unit" || predates $(echo "$name" | tr , ' ') $(owner "$unit"); then printf 'outdated %s\n' "$unit"; fi
      ;;
    package:*)
      # shellcheck disable=SC2016
      rows=$(dpkg-query -W -f '${db:Status-Status} package ${Package} ${Version}\n' -- "$name" 2>&1)
      # 1: it knows no such package.
      [ $? -le 1 ] || { printf '%s\n' "$rows" | paste -s -d ' ' >&2; exit 1; }
      printf '%s\n' "$rows" | sed -n 's/^installed //p'
      ;;
    suites:)
      # shellcheck disable=SC2016
      suites=$(apt-get indextargets --no-release-info --format '$(RELEASE)' 2>/dev/null) && echo "suites read $(echo "$suites" | sort -u | xargs)"
      ;;
    task:*)
      rows=$(LC_ALL=C TZ=UTC systemctl show --property=ActiveState,Result,ExecMainStatus,ExecMainStartTimestamp,LastTriggerUSec,NextElapseUSecRealtime \
        -- "$name.timer" "$name.service") || exit
      printf '%s\n' "$rows" | sed -n "s/^\([A-Za-z]*\)=\(..*\)/$name:\1 \2/p"
      ! is_untriggered "$name.timer" || echo "$name:LastTriggerUSec n/a"
      ;;
  esac
done
exit 0

#!/bin/sh
# describe-upkeep [unit:UNIT[,PACKAGE]… | package:NAME | stamps:DIRECTORY | task:UNIT-WITHOUT-SUFFIX | suites: | place:PATH |
# mounts:]…: prints lines of `KEY VALUE`, and changes nothing.

# query ARGUMENT…: prints what dpkg-query finds. Its status 1 means that it does not know one of the names.
query() {
  said=$(dpkg-query "$@" 2>&1)
  [ $? -le 1 ] || { printf '%s\n' "$said" | paste -s -d ' ' >&2; return 1; }
  printf '%s\n' "$said" | sed '/^dpkg-query/d'
}

# outdated UNIT[,PACKAGE]…: prints the active ones that run with replaced files. The number of processes is that of the steps.
outdated() {
  names=$(printf '%s\n' "$@" | cut -d , -f 1)
  rows=$(printf '%s\n' "$names" | LC_ALL=C TZ=UTC xargs -d '\n' systemctl show \
    --property=ActiveState,ControlGroup,InactiveExitTimestamp,FragmentPath --) || return
  lists='' owners=''
  # A host without dpkg has no packages that could have changed.
  if [ -d /var/lib/dpkg/info ] && command -v dpkg-query >/dev/null; then
    # The package of a script leaves no trace in memory. dpkg writes its list with every unpacking.
    lists=$(TZ=UTC find /var/lib/dpkg/info -ignore_readdir_race -name '*.list' -printf 'list %TY-%Tm-%Td %TT %f\n') || return 1
    # The package that has a unit's file need not be one that the profile names.
    files=$(printf '%s\n' "$rows" | sed -nE 's,^FragmentPath=(/usr)?(/lib/.*),\2 /usr\2,p')
    # shellcheck disable=SC2086
    [ -z "$files" ] || owners=$(query -S $files) || return
  fi
  {
    printf 'unit %s\n' "$@"
    printf '%s\n\n' "$rows" | sed 's/^/show /'
    # A release that was removed is no reason: its services would have restarted if their programs had changed.
    grep -lsE '^[^ ]+ ..x. .* /(usr|opt|s?bin|lib|lib64)/.* \(deleted\)$' /proc/[0-9]*/maps | sed 's/maps$/cgroup/' |
      xargs -r grep -hsE '^(0:|[0-9]+:name=systemd):' | sed 's/^[^/]*/deleted /'
    printf '%s\n' "$lists"
    printf '%s\n' "$owners" | sed '/^diversion /d; s/^./owner &/'
  } | awk '
    BEGIN { shown = 1 }
    $1 == "unit" { asked[++units] = $2 }
    $1 == "show" && NF == 1 { shown++ }
    $1 == "show" && NF > 1 { place = index($0, "="); value[shown, substr($0, 6, place - 6)] = substr($0, place + 1) }
    $1 == "deleted" { deleted[$2 "/"] }
    $1 == "list" { sub(/(:.*)?\.list$/, "", $4); time = $2 " " substr($3, 1, 8); if (time > unpacked[$4]) unpacked[$4] = time }
    $1 == "owner" { path = $NF; sub(/^\/usr/, "", path); sub(/[:,].*/, "", $2); owner[path] = $2 }
    END {
      for (unit = 1; unit <= units; unit++) {
        if (value[unit, "ActiveState"] !~ /^(active|reloading)$/) continue
        path = value[unit, "FragmentPath"]; sub(/^\/usr/, "", path)
        count = split(asked[unit] "," owner[path], words, ",")
        group = value[unit, "ControlGroup"]; began = substr(value[unit, "InactiveExitTimestamp"], 5, 19); found = 0
        for (other in deleted) if (group != "" && index(other, group "/") == 1) found = 1
        for (word = 2; word <= count; word++) if (began != "" && unpacked[words[word]] > began) found = 1
        if (found) print "outdated " words[1]
      }
    }'
}

# is_untriggered TIMER: systemd makes the stamp when a timer first starts, and after a boot takes its time for that of a run.
is_untriggered() {
  times=$(stat -c '%W %Y' "/var/lib/systemd/timers/stamp-$1" 2>/dev/null) && [ "${times% *}" -gt 0 ] &&
    [ "${times#* }" -le $((${times% *} + 1)) ]
}

# logged_failure UNIT: prints the time of its last start, if that has failed. Only the journal knows of earlier boots, and of a
# start that failed for a unit or a mount that it requires.
logged_failure() {
  entry=$(journalctl --quiet --lines=1 --output=export --output-fields=JOB_RESULT _PID=1 "UNIT=$1" JOB_TYPE=start \
    JOB_RESULT=done JOB_RESULT=failed JOB_RESULT=timeout JOB_RESULT=dependency JOB_RESULT=assert) || return
  case $entry in '' | *JOB_RESULT=done*) return 0 ;; esac
  LC_ALL=C date -u -d "@$(printf '%s\n' "$entry" | sed -n 's/^__REALTIME_TIMESTAMP=\(.*\)......$/\1/p')" '+%a %F %T UTC'
}

# good_runs TASK: prints times at which it has succeeded. The job of an earlier release leaves no stamp, but systemd logs
# "Deactivated successfully".
good_runs() {
  [ ! -e "$stamps/$1" ] || stat -c "$1:GoodRun %Y" "$stamps/$1" || return
  entry=$(journalctl --quiet --lines=1 --output=export --output-fields=UNIT _PID=1 "UNIT=$1.service" \
    MESSAGE_ID=7ad2d189f7e94e70a38c781354912448) || return
  printf '%s\n' "$entry" | sed -n "s/^__REALTIME_TIMESTAMP=\(.*\)......$/$1:GoodRun \1/p"
  echo "now $(date +%s)"
}

# failed_manual_run TASK: prints when `imagegen run` of it has failed, unless a good run has followed.
failed_manual_run() {
  [ -e "$stamps/$1.failed" ] || return 0
  [ ! -e "$stamps/$1" ] || [ -z "$(find "$stamps/$1" -newer "$stamps/$1.failed")" ] || return 0
  LC_ALL=C date -u -r "$stamps/$1.failed" "+$1:ManualFailure %s%n$1:ManualFailureTime %a %F %T UTC"
}

# describe_place PATH: the file system that has this path, or will have it. One that hangs must not hide the rest of the answer.
describe_place() {
  path=$1
  until counts=$(LC_ALL=C timeout -s KILL 10 stat -f -c '%S %b %a %c %d' -- "$path" 2>&1); do
    case $counts in *': No such file or directory') [ "$path" = / ] || { path=$(dirname "$path") && continue; } ;; esac
    printf 'silent %s\n' "$path"
    return
  done
  # NixOS hides its store behind a read-only mount, and Nix writes past that.
  if [ "$path" = /nix/store ]; then column=FS-OPTIONS; else column=OPTIONS; fi
  rows=$(findmnt --list --noheadings --output "$column,TARGET" --target "$path") || return
  printf '%s\n' "$rows" | sed -n "\$s/^/space $counts /p"
}

# A package keeps its data where no profile says, so local file systems count if they are in fstab, /var/lib or /srv.
describe_mounts() {
  findmnt --list --noheadings --output TARGET --types ext2,ext3,ext4,xfs,btrfs,zfs,f2fs,tmpfs | while IFS= read -r place; do
    options=$(findmnt --fstab --first-only --nocanonicalize --noheadings --output OPTIONS --mountpoint "$place" 2>/dev/null) ||
      case $place/ in /var/lib/containers/?* | /var/lib/docker/?* | /var/lib/kubelet/?*) continue ;; /var/lib/* | /srv/*) ;; *) continue ;; esac
    case ,$options, in *,ro,*) ;; *) describe_place "$place" || exit ;; esac
  done
}

# shellcheck disable=SC2016
list_suites() { TMPDIR=/run apt-get "$@" indextargets --no-release-info --format '$(RELEASE)' 2>/dev/null; }

units='' packages='' stamps=''
for word; do
  name=${word#*:}
  case $word in
    unit:*) units="$units $name" ;;
    package:*) packages="$packages $name" ;;
    stamps:*) stamps=$name ;;
    place:*) describe_place "$name" || exit ;;
    mounts:) describe_mounts || exit ;;
    suites:)
      # On a full disk, apt cannot save its cache. It is slower without one.
      suites=$(list_suites || list_suites -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache=) &&
        echo "suites read $(echo "$suites" | sort -u | xargs)"
      ;;
    task:*)
      rows=$(LC_ALL=C TZ=UTC systemctl show --property=ActiveState,Result,ExecMainStartTimestamp,LastTriggerUSec,NextElapseUSecRealtime \
        --property=InvocationID,InactiveEnterTimestampMonotonic,StateChangeTimestampMonotonic -- "$name.timer" "$name.service") || exit
      printf '%s\n' "$rows" | sed -n "s/^\([A-Za-z]*\)=\(..*\)/$name:\1 \2/p"
      ! is_untriggered "$name.timer" || echo "$name:LastTriggerUSec n/a"
      time=$(logged_failure "$name.service") || exit
      echo "$name:LoggedFailure ${time:-n/a}"
      good_runs "$name" || exit
      failed_manual_run "$name" || exit
      ;;
  esac
done
# shellcheck disable=SC2086  # names of units and packages have no spaces or patterns
[ -z "$units" ] || outdated $units || exit
[ -n "$packages" ] || exit 0
# shellcheck disable=SC2016,SC2086
rows=$(query -W -f '${db:Status-Status} package ${Package} ${Version}\n' -- $packages) || exit
printf '%s\n' "$rows" | sed -n 's/^installed //p'

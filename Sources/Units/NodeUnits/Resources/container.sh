#!/bin/bash
# container VERB: runs the container of a service with Podman.
#   unpack                    puts the image beside this script into Podman's store, unless it is there
#   start [ARGUMENT]…, stop, clean    what the unit does
#   probe COMMAND…            runs a command in the running container
#   task [OPTION]… -- COMMAND…    the same, or in a new container if none runs. --new always takes a new one, --root is
#                             for root's rights, --console for a terminal if there is one, and --env=… for a variable.
#   podman ARGUMENT…          Podman, with the store that has this container
# Secrets arrive as variables of any name, so those of this script begin with an underscore.
: "${_name:?}" "${_image:?}" "${_program?}" "${_is_root:?}" "${_has_secrets:?}" "${_stop_seconds:?}"
declare -a _options _start _rights _root_rights _files _directories _data
set -o pipefail
_copies=/run/imagegen-containers/$_name
_records=/var/lib/imagegen

# A transient store has what Podman knows of a container, with its variables, below /run. It has to be a store apart: commands
# with and without that option unmount each other's containers.
_store=()
if [[ $_has_secrets == yes && $(podman --help) == *--transient-store* ]]; then
  _store=(--transient-store --root=/var/lib/containers/imagegen --runroot=/run/containers/imagegen --tmpdir=/run/libpod-imagegen)
fi
_podman=(podman --events-backend=none "${_store[@]}")

# The installer removes the images that have a record, once no release has them. One that the host had stays the host's.
unpack() (
  "${_podman[@]}" image exists "$_image"
  _status=$?
  ((_status == 1)) || exit $_status
  if [[ -d $_records/releases ]]; then
    mkdir -p $_records/images && echo "${_store[*]}" >"$_records/images/$_image${_store:+.transient}" || exit
  fi
  # Podman 4 names an image after the path that it comes from.
  _source=$(realpath -e "${0%/*}/image") && _work=$(mktemp -d -p /run) || exit
  trap 'rm -r "$_work"' EXIT
  cd "$_work" && mkdir imagegen && ln -s "$_source" "imagegen/$_image" &&
    "${_podman[@]}" pull --quiet "oci:imagegen/$_image" >/dev/null &&
    "${_podman[@]}" tag "$_image" "localhost/imagegen/$_image"
)

# Prints the rules of the containers' AppArmor profile. With no-new-privileges, a runtime that has a profile of its own stacks
# the two, and Podman's profile then takes the processes of one container for strangers.
rules() {
  cat <<'END'
  capability, file, network, unix, umount,
  deny mount,
  signal (receive),
  signal (send) peer={@{profile_name},@{profile_name}//&*,*//&@{profile_name}},
  ptrace (readby, tracedby),
  ptrace (read, trace) peer={@{profile_name},@{profile_name}//&*,*//&@{profile_name}},
  # In /proc, only the files of processes and the limits of shared memory can be written, and in /sys only control groups.
  deny /proc/{*,[^0-9s]*/**,s[^y]*/**,sysvipc/**} w,
  deny /proc/sys/{[^k]**,kernel/[^s]**,kernel/s[^h]**} w,
  deny /sys/{[^f]**,f[^s]**,fs/[^c]**,fs/c[^g]**} wlk,
  deny /proc/{kcore,kmem,mem,sysrq-trigger} rwlkx,
  deny /sys/{devices/virtual/powercap,firmware,kernel/security}/** rwlkx,
END
}

# Adds that profile where Podman would add its own. Other rules get another name, so no release changes a running container's.
confine() {
  local _loaded=/sys/kernel/security/apparmor/profiles _profile _is_used
  [[ -e $_loaded ]] || return 0
  _profile=imagegen-container-$(rules | sha256sum | cut -c 1-8) || return
  if ! grep -qs "^$_profile " $_loaded; then
    _is_used=$("${_podman[@]}" info --format '{{.Host.Security.AppArmorEnabled}}') || return
    [[ $_is_used != false ]] || return 0
    printf 'abi <abi/3.0>,\nprofile %s flags=(attach_disconnected, mediate_deleted) {\n%s\n}\n' "$_profile" "$(rules)" |
      PATH=$PATH:/usr/sbin:/sbin apparmor_parser --replace --skip-cache || return
  fi
  _options+=("--security-opt=apparmor=$_profile")
}

# in_image ROOT PATH: prints where a mounted image has that path. Its links must not lead to files of the host.
in_image() {
  local _found='' _rest=$2/ _part _links=0
  while [[ -n $_rest ]]; do
    _part=${_rest%%/*} _rest=${_rest#*/}
    if [[ $_part == .. ]]; then
      _found=${_found%/*}
    elif [[ -L $1$_found/$_part ]]; then
      ((++_links <= 40)) || { echo "the image has a loop of links at $2" >&2 && return 1; }
      _rest=$(readlink "$1$_found/$_part")/$_rest || return
      [[ $_rest != /* ]] || _found=
    elif [[ -n ${_part#.} ]]; then
      _found+=/$_part
    fi
  done
  printf %s "$1$_found"
}

# fill DIRECTORY PATH: creates the directory with what the image has at that path. It gets its name only once it is whole.
fill() (
  _work=${1%/*}/.${1##*/}.filling
  umask 022
  mkdir -p "${1%/*}/" && exec 9<"${1%/*}/" && flock 9 || exit
  [[ ! -e $1 ]] || exit 0
  _root=$("${_podman[@]}" image mount "$_image" 9<&-) || exit
  trap 'rm -rf "$_work"; "${_podman[@]}" image unmount "$_image" >/dev/null' EXIT
  _source=$(in_image "$_root" "$2") && rm -rf "$_work" && install -d -m 700 "$_work" "$_work/data" || exit
  [[ ! -d $_source ]] || cp -aT "$_source" "$_work/data" || exit
  chmod 700 "$_work/data" && sync -f "$_work" && mv -T "$_work/data" "$1"
)

# Whether a task may take a directory: it is empty, or is root's after a restore or a task of root, and nothing runs on it.
is_free() {
  local _first
  _first=$(find "$1/" -mindepth 1 -print -quit) || return
  [[ -z $_first || (-O $1 && $(systemctl is-active "$_name.service") == inactive) ]]
}

# prepare COPIES start|task: adds the profile and the mounts. Any user of the image can read the copies, and on the host only root.
prepare() {
  local _index _path _owner
  unpack && confine && rm -rf "$1" && install -d -m 700 "${1%/*}" "$1" || return
  for ((_index = 0; _index < ${#_files[@]}; _index += 2)); do
    cp -L --preserve=mode "${_files[_index]}" "$1/$_index" && chmod a+r "$1/$_index" || return
    _options+=("--volume=$1/$_index:${_files[_index + 1]}:ro")
  done
  for _path in "${_directories[@]}"; do
    # At its own path, a directory may consist of links into the release.
    _owner=/etc/imagegen/current/files
    [[ -d $_owner$_path ]] || _owner=
    _options+=("--volume=$_owner$_path:$_path:ro")
  done
  for ((_index = 0; _index < ${#_data[@]}; _index += 2)); do
    _path=${_data[_index]} _owner=
    # Data of the host keeps its owner, and a task takes none away from the release that runs.
    if [[ ! -e $_path ]]; then
      # A release that is only validated may never run, or may get its data from a restore.
      [[ ${_is_trial:-no} == no ]] || _path=$1/data$_index
      fill "$_path" "${_data[_index + 1]}" && _owner=:U || return
    elif is_ours "$_path" && { [[ $2 == start ]] || is_free "$_path"; }; then
      _owner=:U
    fi
    # An image that starts as root gives its data to whom it likes.
    [[ $_is_root == no && ${_rights[*]} != *--user=0* ]] || _owner=
    # The state of a former dynamic user is behind a link, which Podman would give away in its place.
    _path=$(realpath -e "$_path") || return
    _options+=("--volume=$_path:${_data[_index + 1]}$_owner")
  done
}

is_ours() { [[ -e $_records/directories ]] && cut -d ' ' -f 2- $_records/directories | grep -xF -- "${1#/}" >/dev/null; }

is_running() { [[ -n $("${_podman[@]}" ps --quiet --filter "name=^${_name//./\\.}\$" --filter status=running) ]]; }

# Podman leaves a command running when it is ended itself.
end_call() {
  local _file
  while read -r _file; do
    _file=${_file#/proc/}
    kill -s KILL "${_file%/environ}" 2>/dev/null
  done < <(grep -lsxzF "$_mark" /proc/[0-9]*/environ)
  exit 143
}

task() {
  local _is_new=no _as_root=no _own=(--interactive)
  _mark=IMAGEGEN_CALL=$(</proc/sys/kernel/random/uuid)
  while [[ $1 != -- ]]; do
    case $1 in
      --new) _is_new=yes ;;
      --root) _as_root=yes ;;
      --console) [[ ! -t 0 || ! -t 1 ]] || _own+=(--tty "--env=TERM=${TERM:-xterm}") ;;
      --env=*) _own+=("$1") ;;
      *) echo "task takes no $1" >&2 && exit 2 ;;
    esac
    shift
  done
  shift
  # A running container has no more rights than it was started with.
  [[ $_as_root == no || $_is_root == yes ]] || { _is_new=yes _rights=(--user=0 "${_root_rights[@]}"); }
  trap end_call HUP INT TERM
  if [[ $_is_new == no ]] && is_running; then
    "${_podman[@]}" exec "${_own[@]}" "--env=$_mark" "$_name" "$@"
    return
  fi
  trap 'rm -rf "$_copies.$$"' EXIT
  prepare "$_copies.$$" task &&
    "${_podman[@]}" run "${_options[@]}" "${_rights[@]}" "${_own[@]}" "--env=$_mark" --sig-proxy=false --log-driver=none \
      --entrypoint= "$_image" "$@"
}

case $1 in
  unpack) unpack ;;
  start)
    for _option in "${_options[@]}"; do
      [[ $_option != --env=* || $_option == --env=*=* || -v ${_option#--env=} ]] ||
        { echo "the node does not have the secret for ${_option#--env=}" >&2 && exit 1; }
    done
    # The unit stops with that copy: by then, another release may be active.
    prepare "$_copies" start && cp "$0" "$_copies/script" || exit
    # After a power cut, such a store has forgotten the files of its containers.
    [[ -z ${_store[*]} ]] || "${_podman[@]}" system prune --external >/dev/null || exit
    # With --detach, Podman would print the container's number.
    [[ ${_start[0]} != --detach ]] || exec >/dev/null
    exec "${_podman[@]}" run "--name=$_name" --replace --cgroups=split "${_start[@]}" "${_options[@]}" "${_rights[@]}" \
      "$_image" "${@:2}"
    ;;
  stop) exec "${_podman[@]}" stop --ignore "--time=$_stop_seconds" "$_name" >/dev/null ;;
  clean)
    # catatonit does not name a program that it cannot start.
    [[ ${SERVICE_RESULT-} != exit-code ]] || echo "the container's program is ${_program@Q}" >&2
    "${_podman[@]}" rm --force --ignore --time=0 "$_name" >/dev/null && rm -rf "$_copies"
    ;;
  probe) exec "${_podman[@]}" exec "$_name" "${@:2}" ;;
  podman) exec "${_podman[@]}" "${@:2}" ;;
  task) task "${@:2}" ;;
  *) echo "usage: $0 unpack | start [ARGUMENT]… | stop | clean | probe COMMAND… | task [OPTION]… -- COMMAND… | podman …" >&2 && exit 2 ;;
esac

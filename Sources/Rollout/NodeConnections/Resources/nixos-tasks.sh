#!/bin/sh
# The migrations of NixOS systems, as rollout-tasks.nix writes them. A task is named SERVICE.TASK.
: "${staged_secrets:?}"
task_directory=etc/imagegen/tasks

# stage_secrets: unpacks the archive on standard input, for the tasks that run before the switch.
stage_secrets() (
  umask 077
  rm -rf "$staged_secrets" && mkdir -p "$staged_secrets" && tar -C "$staged_secrets" --no-same-owner -xpf -
)

# tasks_with SUFFIX SYSTEM
tasks_with() {
  for file in "$2/$task_directory"/*."$1"; do [ ! -e "$file" ] || basename "$file" ".$1"; done
}

has_same_inputs() { cmp -s "$2/$task_directory/$1.inputs" "$3/$task_directory/$1.inputs"; }

# preview_tasks SYSTEM: the migrations that the running system has with the same inputs, and the one-way tasks that have
# run since the node last had SYSTEM.
preview_tasks() {
  for task in $(tasks_with inputs "$1"); do
    ! has_same_inputs "$task" "$1" /run/current-system || echo "task.unchanged $task"
  done
  { running_system && kept_systems; } | while read -r later _ && [ "$later" != "$1" ]; do
    for task in $(tasks_with one-way "$later"); do has_same_inputs "$task" "$1" "$later" || echo "task.one-way $task"; done
  done
}

#!/bin/sh
# stop-session SESSION: ends the processes of a session, and kills those that are left after ten seconds.
session=$1
# proc(5): the number, the name in parentheses, state, parent, group, session.
members() { cat /proc/[0-9]*/stat 2>/dev/null | sed -n "s/^\([0-9]*\) (.*) [^Z] [0-9]* [0-9]* $session [^)]*\$/\1/p"; }
signal() { for process in $(members); do kill -s "$1" "$process" 2>/dev/null; done; }
signal TERM
for _ in $(seq 50); do
  [ -n "$(members)" ] || exit 0
  sleep 0.2
done
signal KILL

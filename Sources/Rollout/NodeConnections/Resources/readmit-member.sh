#!/bin/sh
# readmit-member MARKER UNIT…: undoes what retire-member.sh did to units, and restarts these.
rm -f "$1" /etc/systemd/system.control/*.d/imagegen-removed.conf
shift
systemctl daemon-reload && systemd-tmpfiles --create --prefix=/var/lib
systemctl restart --no-block "$@"

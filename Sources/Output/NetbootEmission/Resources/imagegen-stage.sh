#!/bin/sh
# imagegen-stage STAGE [TEXT]: tells console and boot server how far the installation is. Written by imagegen.
imagegen-say "IMAGEGEN-INSTALL $1${2:+: $2}"
imagegen-tell stage "mac=$(cat "${IMAGEGEN_RUN:-/run/imagegen}/mac")&stage=$(imagegen-quote "$1${2:+: $2}")"
exit 0

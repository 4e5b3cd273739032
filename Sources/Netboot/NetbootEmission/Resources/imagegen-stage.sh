#!/bin/sh
# imagegen-stage STAGE [TEXT]: tells console and boot server how far the installation is. Written by imagegen.
imagegen-say "IMAGEGEN-INSTALL $1${2:+: $2}"
imagegen-tell stage "mac=$(cat /run/imagegen/mac)&stage=$(printf %.200s "$1${2:+: $2}" | tr -c 'A-Za-z0-9._:/-' +)"
exit 0

#!/bin/sh
# imagegen-stage STAGE [TEXT] without a boot server: tells the console, and `imagegen deploy`, how far the installation is.
# Written by imagegen.
imagegen-say "IMAGEGEN-INSTALL $1${2:+: $2}"
printf '%s\n' "$*" >> "${IMAGEGEN_RUN:-/run/imagegen}/stages"

# Tells whether the initrd runs systemd. NixOS 26.11 has no other initrd, and refuses to read or set the option for it.
{ config, options }:
rec {
  # What is left of a removed option has no default.
  isSelectable = options.boot.initrd.systemd ? enable.default;
  hasSystemd = !isSelectable || config.boot.initrd.systemd.enable;
}

# Stands in for disko: the file systems, swap and encrypted devices of the layouts in ../fleet.
{ config, lib, ... }:
let
  each = set: describe: builtins.concatLists (lib.mapAttrsToList describe set);
  labelled = name: disk: disk // lib.optionalAttrs (disk.content.type == "gpt") {
    content = disk.content // {
      partitions = lib.mapAttrs (part: one: one // { device = "/dev/disk/by-partlabel/disk-${name}-${part}"; })
        disk.content.partitions;
    };
  };
  mount = device: fsType: one: lib.optional (one ? mountpoint) {
    fileSystems.${one.mountpoint} = {
      inherit device fsType;
      mountPoint = one.mountpoint;
      options = one.mountOptions or [ "defaults" ];
    };
  };
  inside = device: { content ? { type = "none"; }, ... }: {
    gpt = each content.partitions (_: one: inside one.device one);
    luks = [ { boot.initrd.luks.devices.${content.name} = { inherit device; }; } ] ++ inside "/dev/mapper/${content.name}" content;
    filesystem = mount device content.format content;
    btrfs = each content.subvolumes (_: mount device "btrfs");
    swap = [ { swapDevices = [ { inherit device; } ]; boot.resumeDevice = lib.mkIf (content ? resumeDevice) device; } ];
  }.${content.type} or [ ];
  inherit (config.disko) devices;
  settings = each devices.disk (_: disk: inside disk.device disk)
    ++ each (devices.mdadm or { }) (name: inside "/dev/md/${name}")
    ++ each (devices.lvm_vg or { }) (group: one: each one.lvs (name: inside "/dev/${group}/${name}"))
    ++ each (devices.zpool or { }) (pool: one: each one.datasets (name: mount "${pool}/${name}" "zfs"));
in
{
  options.disko.devices = lib.mkOption {
    default.disk = { };
    apply = given: given // { disk = lib.mapAttrs labelled given.disk; };
  };
  config = lib.genAttrs [ "boot" "fileSystems" "swapDevices" ] (name: lib.mkMerge (builtins.catAttrs name settings));
}

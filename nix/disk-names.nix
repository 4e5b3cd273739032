# Lists the names that disko creates, and by which it or the system then finds a device. The guard refuses to wipe while
# another disk has one of them.
{ config, lib, ... }:
let
  items = import ./disk-contents.nix config.disko.devices;
  ofType = type: builtins.filter (value: value.type or null == type) (map (item: item.value) items);
  # disko's deprecated tables are lists, whose partitions have no `label`.
  partitions = builtins.concatMap (
    table: if table.type == "gpt" then builtins.attrValues table.partitions else table.partitions
  ) (ofType "gpt" ++ ofType "table");

  # mkfs.vfat takes a UUID without its hyphen, and every program takes one in either case.
  normalised = name: lib.toLower (builtins.replaceStrings [ "-" ] [ "" ] name);
  # A label may be joined to its option, as in -Lroot or --label=root.
  wordsOf = arguments: lib.flatten (builtins.split "[\"'= ]| -[LUin]" " ${toString arguments}");
  contentNames = builtins.concatMap (
    item:
    wordsOf [
      (item.value.extraArgs or [ ])
      (item.value.extraFormatArgs or [ ])
    ]
  ) items;
  createdNames = {
    partition-label = map (partition: partition.label or partition.name) partitions;
    partition-uuid = map (partition: partition.uuid or null) partitions;
    content-label = contentNames;
    content-uuid = contentNames ++ map (fileSystem: fileSystem.uuid) (ofType "bcachefs_filesystem");
  };
  prefixes = {
    partition-label = "/dev/disk/by-partlabel/|PARTLABEL=";
    partition-uuid = "/dev/disk/by-partuuid/|PARTUUID=";
    content-label = "/dev/disk/by-label/|LABEL=";
    content-uuid = "/dev/disk/by-uuid/|UUID=";
  };

  usedDevices = map (user: toString user.device) (
    builtins.filter (partition: partition.content != null && partition ? device) partitions
    ++ builtins.attrValues config.fileSystems
    ++ builtins.attrValues config.boot.initrd.luks.devices
    ++ config.swapDevices
  );
  # udev writes a character that has no place in a link as \xNN.
  unescaped =
    name: builtins.fromJSON ''"${builtins.replaceStrings [ "\\x" "\\" ] [ "\\u00" "\\\\" ] name}"'';
  # A name that the system only mounts is left out.
  factsOf =
    kind: device:
    let
      parts = builtins.match ''(${prefixes.${kind}})"?([^"]+)"?'' device;
      name = unescaped (lib.last parts);
      created = map normalised (builtins.filter builtins.isString createdNames.${kind});
    in
    lib.optional (parts != null && builtins.elem (normalised name) created) "${kind} ${name}";
in
{
  imagegen.installation.facts = lib.unique (
    builtins.concatMap (kind: builtins.concatMap (factsOf kind) usedDevices) (builtins.attrNames prefixes)
    ++ map (array: "array ${array.name}") (ofType "mdadm")
    ++ map (group: "group ${group.name}") (ofType "lvm_vg")
    ++ map (pool: "pool ${pool.name}") (ofType "zpool")
  );
}

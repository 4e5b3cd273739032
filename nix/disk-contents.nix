# Lists everything that `disko.devices` describes: disks, partitions, volumes and their contents.
# Each item has disko's settings as `value`, and the items that contain it as `parents`, the nearest first.
devices:
let
  valuesOf = things: if builtins.isList things then things else builtins.attrValues things;
  childrenOf =
    value:
    (if value.content or null == null then [ ] else [ value.content ])
    ++ builtins.concatMap (name: valuesOf (value.${name} or [ ])) [
      "datasets"
      "lvs"
      "partitions"
      "subvolumes"
    ];
  walk =
    parents: value:
    [ { inherit parents value; } ]
    ++ builtins.concatMap (walk ([ value ] ++ parents)) (childrenOf value);
  roots = builtins.concatMap (kind: valuesOf (devices.${kind} or { })) [
    "bcachefs_filesystems"
    "disk"
    "lvm_vg"
    "mdadm"
    "nodev"
    "zpool"
  ];
in
builtins.concatMap (walk [ ]) roots

# The plan of a node's disks, from `disko.devices` as disko evaluates them. It is the only plan of a
# disko file of one's own, and the guard takes the least size of each disk from it.
devices:
let
  each = things: describe: map describe (builtins.attrValues things);
  larger = one: other: if one > other then one else other;

  # sgdisk counts sectors where there is no unit, and none is smaller than 512 bytes.
  units = {
    "" = 512;
    K = 1024;
    M = 1024 * units.K;
    G = 1024 * units.M;
    T = 1024 * units.G;
    P = 1024 * units.T;
  };
  bytes =
    sign: place:
    let
      parts = builtins.match "${sign}0*([0-9]+)([KMGTP]?)(iB)?" place;
    in
    if parts == null then
      0
    else
      builtins.fromJSON (builtins.head parts) * units.${builtins.elemAt parts 1};
  # Never more than the partitions need: those that take what is left count as empty.
  least =
    partitions:
    builtins.foldl' larger (builtins.foldl' (sum: one: sum + bytes "[+]" one.end) 0 partitions) (
      map (one: bytes "" one.end) partitions
    );

  shown = {
    format = null;
    mountpoint = null;
    name = null;
    pool = null;
    type = null;
    vg = null;
  };
  content =
    holder:
    if holder.content or null == null then
      null
    else
      builtins.intersectAttrs shown holder.content
      // (
        if holder.content ? partitions then
          { partitions = partitions holder.content; }
        else
          { content = content holder.content; }
      );
  partitions =
    table:
    builtins.sort (one: other: one.number < other.number) (
      map (one: {
        inherit (one) name start end;
        number = one._index;
        # disko's deprecated tables are lists, and have neither.
        label = one.label or one.name;
        type = one.type or null;
        content = content one;
      }) (if table.type == "gpt" then builtins.attrValues table.partitions else table.partitions)
    );
in
{
  disks = builtins.mapAttrs (_: disk: {
    inherit (disk) device;
    leastBytes = if disk.content.type or null == "gpt" then least (partitions disk.content) else 0;
    content = content disk;
  }) (devices.disk or { });
  arrays = each (devices.mdadm or { }) (array: {
    inherit (array) name level;
    content = content array;
  });
  groups = each (devices.lvm_vg or { }) (group: {
    inherit (group) name;
    volumes = each group.lvs (volume: {
      inherit (volume) name size;
      content = content volume;
    });
  });
  pools = each (devices.zpool or { }) (pool: {
    inherit (pool) name;
    datasets = builtins.attrNames (removeAttrs pool.datasets [ "__root" ]);
  });
}

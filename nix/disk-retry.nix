# A passphrase can be typed again without limit. LUKS and ZFS give up after three wrong ones, and an initrd that has given up
# lets nobody log in or reboot: only a reset would ask again.
{
  config,
  lib,
  options,
  utils,
  ...
}:
let
  inherit (import ./initrd-kind.nix { inherit config options; }) hasSystemd isSelectable;
  pools = config.disko.devices.zpool or { };
  isEncrypted =
    pool:
    builtins.any (properties: properties ? keyformat) (
      [ (pools.${pool}.rootFsOptions or { }) ]
      ++ builtins.catAttrs "options" (builtins.attrValues pools.${pool}.datasets)
    );
  # The encrypted pools that have one of these file systems.
  poolsOf =
    mounts:
    builtins.filter (
      pool:
      isEncrypted pool
      && builtins.any (one: one.fsType == "zfs" && lib.hasPrefix "${pool}/" "${one.device}/") mounts
    ) (builtins.attrNames pools);
  mounts = builtins.attrValues config.fileSystems;
  early = poolsOf (builtins.filter utils.fsNeededForBoot mounts);
  late = lib.subtractLists early (poolsOf mounts);
  # Whoever limits the time, or chooses the datasets, wants the boot to go on without an answer.
  asks = config.boot.zfs.requestEncryptionCredentials;
  insists = builtins.isBool asks && asks && config.boot.zfs.passwordTimeout or 0 == 0;

  # Prints the first dataset that lacks its key, if that key is typed. Asking again brings back no file and no pool.
  awaited = zfs: pool: ''
    awaited() {
      ${zfs} list -rHo keystatus,keylocation,name -t volume,filesystem "${pool}" | while read -r status place name; do
        if [ "$status" = unavailable ] && [ "$place" != none ]; then
          [ "$place" != prompt ] || echo "$name"
          break
        fi
      done
    }
  '';

  # NixOS's script skips what is done, so it can begin anew. The unit must not fail in between: its mounts would.
  importOf = pool: {
    name = "zfs-import-${pool}";
    value = {
      script = lib.mkBefore ''
        ${awaited "${config.boot.zfs.package}/sbin/zfs" pool}
        trap '[ $? = 0 ] || [ -z "$(awaited)" ] || { sleep 1; exec "$0"; }' EXIT
      '';
    }
    # A switch that stopped the unit would unmount them too.
    // lib.optionalAttrs (builtins.elem pool late) { restartIfChanged = lib.mkDefault false; };
  };

  loop = pool: ''
    ${awaited "zfs" pool}
    while dataset=$(awaited) && [ -n "$dataset" ]; do zfs load-key -- "$dataset" || sleep 1; done
  '';
  # The initrd without systemd has no limit for LUKS.
  scripted = lib.optionalAttrs (isSelectable && options.boot.initrd ? postResumeCommands) {
    postResumeCommands = lib.mkIf (!hasSystemd && early != [ ] && insists) (
      lib.mkAfter (builtins.concatStringsSep "" (map loop early))
    );
  };
in
{
  # In front, so that a limit of the user's counts.
  options.boot.initrd.luks.devices = lib.mkOption {
    type = lib.types.attrsOf (
      lib.types.submodule { config.crypttabExtraOpts = lib.mkBefore [ "tries=0" ]; }
    );
  };

  config = {
    boot.initrd = scripted // {
      systemd.services = lib.mkIf (hasSystemd && early != [ ] && insists) (
        builtins.listToAttrs (map importOf early)
      );
    };
    systemd.services = lib.mkIf (late != [ ] && insists) (builtins.listToAttrs (map importOf late));
  };
}

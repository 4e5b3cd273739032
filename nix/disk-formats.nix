# Finds what the installer would create in a form that it or the installed system cannot use. That depends on the machine's
# disks and on the installer's kernel, so this module only gives disk-guard.nix the facts and the commands that decide it.
{
  config,
  lib,
  pkgs,
  ...
}:
let
  items = import ./disk-contents.nix config.disko.devices;
  ofType = type: builtins.filter (item: item.value.type or null == type) items;
  installedKernel = config.boot.kernelPackages.kernel.version;

  # The guard knows a disk by its name in the profile, or else by its device.
  nameOf =
    disk:
    lib.findFirst (name: config.imagegen.disks.${name}.device == disk.device) disk.device (
      builtins.attrNames config.imagegen.disks
    );

  # Returns the arguments of imagegen-sectors for the device that holds an item.
  sectorSourcesOf = item: sectorSourcesBelow "logical" item.parents;
  sectorSourcesBelow =
    kind: parents:
    let
      parent = builtins.head parents;
      rest = builtins.tail parents;
      ofMembers =
        type: key:
        builtins.concatMap (item: sectorSourcesBelow kind item.parents) (
          builtins.filter (item: item.value.${key} == parent.name) (ofType type)
        );
      luksArguments = toString parent.extraFormatArgs;
      luksSector = builtins.match ".*--sector-size[= ]+([0-9]+).*" luksArguments;
    in
    {
      disk = [ "${kind}:${nameOf parent}" ];
      mdadm = ofMembers "mdraid" "name";
      lvm_vg = ofMembers "lvm_pv" "vg";
      zpool = [ "fixed:512" ];
      luks =
        if luksSector != null then
          sectorSourcesBelow kind rest ++ [ "fixed:${builtins.head luksSector}" ]
        else
          sectorSourcesBelow (if lib.hasInfix "luks1" luksArguments then kind else "physical") rest;
    }
    .${toString (parent.type or "")} or (sectorSourcesBelow kind rest);
  factsOfGroup =
    group:
    let
      volumes = builtins.filter (item: item.value.vg == group.value.name) (ofType "lvm_pv");
    in
    lib.optionals (builtins.length volumes > 1) (
      map (item: "physical-volume ${group.value.name} ${toString (sectorSourcesOf item)}") volumes
    );

  # Since this version, a new array records its logical block size in bytes that earlier kernels require to be zero.
  arrayKernel = "6.19";
  isBeforeArrayKernel = version: lib.versionOlder version arrayKernel;
  # The metadata formats ddf and imsm have no such field.
  hasArrays = builtins.any (item: builtins.match "default|1.*" item.value.metadata != null) (
    ofType "mdadm"
  );
  arrayAdvice =
    "start an installer with a Linux before ${arrayKernel}"
    + lib.optionalString (isBeforeArrayKernel pkgs.linuxPackages.kernel.version) ", such as the flake's netboot-installer"
    + lib.optionalString (
      !isBeforeArrayKernel pkgs.linuxPackages_latest.kernel.version
    ) ", or set `boot.kernelPackages = pkgs.linuxPackages_latest;` in a module";
  arrayChecks = lib.optional (hasArrays && isBeforeArrayKernel installedKernel) ''
    is_older "$(uname -r)" ${arrayKernel} ||
      stop "the installer's Linux $(uname -r) would create RAID arrays that the installed Linux ${installedKernel} cannot open; "${lib.escapeShellArg arrayAdvice}
  '';

  # The features that mkfs enables by default since `programVersion`, and that Linux can mount since `kernelVersion`.
  # `disabledBy` matches the arguments that turn a feature off, or leave the choice to a configuration file.
  features = [
    {
      format = "xfs";
      package = "xfsprogs";
      programVersion = "6.18";
      kernelVersion = "6.10";
      arguments = "-i exchange=0 -n parent=0";
      disabledBy = "exchange=0.*parent=0|parent=0.*exchange=0|options=|crc=0";
    }
    {
      format = "xfs";
      package = "xfsprogs";
      programVersion = "6.5";
      kernelVersion = "5.19";
      arguments = "-i nrext64=0";
      disabledBy = "nrext64=0|options=|crc=0";
    }
    {
      format = "btrfs";
      package = "btrfs-progs";
      programVersion = "6.19";
      kernelVersion = "6.1";
      arguments = "-O ^block-group-tree";
      disabledBy = "\\^(block-group-tree|bgt|no-holes|free-space-tree)";
    }
  ];
  isAffectedBy =
    feature:
    { value, ... }:
    value.format or value.type or null == feature.format
    && builtins.match ".*(${feature.disabledBy}).*" (toString value.extraArgs) == null;
  featureCheck =
    feature: item:
    let
      root = lib.last item.parents;
      program = "mkfs.${feature.format}";
      verdict = lib.optionalString (root.type == "disk") (nameOf root);
    in
    ''
      if ! grep -q -x ${lib.escapeShellArg "${verdict} .* keep"} "$decided"; then
        version=${pkgs.${feature.package}.version}
        [ -z "$uses_installer_programs" ] || version=$(${program} -V | grep -o '[0-9][0-9.]*' | head -n 1)
        for kernel in "installed Linux ${installedKernel}" "installer's Linux $(uname -r)"; do
          if is_older "''${kernel##* }" ${feature.kernelVersion} && ! is_older "$version" ${feature.programVersion}; then
            stop "${program} $version would create a file system that the $kernel cannot mount; use Linux ${feature.kernelVersion} or later, or give ${program} the arguments ${feature.arguments}"
          fi
        done
      fi
    '';
  featureChecks = builtins.concatMap (
    feature: map (featureCheck feature) (builtins.filter (isAffectedBy feature) items)
  ) features;
in
{
  imagegen.installation = {
    facts = builtins.concatMap factsOfGroup (ofType "lvm_vg");
    machineChecks = lib.optionals config.disko.enableConfig (arrayChecks ++ lib.unique featureChecks);
  };
}

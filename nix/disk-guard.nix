# The wrong-disk guard. disko wipes what it is told to: before it does, every disk must be there, have
# the serial number that the profile gives, be at least as large as the plan was made for, and not
# belong to another node; and the machine must have booted with the firmware that the layout is for.
# One thing that is not so stops all of it while nothing has been written to any disk.
{
  config,
  lib,
  pkgs,
  ...
}:
let
  said = config.imagegen.disks;
  known = config.disko.devices.disk or { };
  plan = import ./disk-plan.nix config.disko.devices;
  # Of a disk that the profile says nothing of, disko's own words must do: in a file of one's own, for example.
  cfg =
    lib.mapAttrs (_: disk: {
      inherit (disk) device;
      serial = null;
      bytes = disk.leastBytes;
    }) plan.disks
    // said;
  armed = config.imagegen.armedDevices;
  wiped = lib.mapAttrsToList (_: disk: disk.device) known;
  sorted = builtins.sort builtins.lessThan;
  esp = config.boot.loader.efi.efiSysMountPoint;
  owner = config.imagegen.diskOwner;
  firmware = config.imagegen.diskFirmware;

  check =
    name: disk:
    let
      shown = lib.escapeShellArg "disk ${name} (${disk.device})";
      device = lib.escapeShellArg disk.device;
      bytes = toString disk.bytes;
    in
    ''
      if [ ! -b ${device} ]; then
        refuse ${shown} "is not there"
      else
        found=$(blockdev --getsize64 ${device})
        if [ "$found" -lt ${bytes} ]; then
          refuse ${shown} "has $found bytes, and the plan needs ${bytes}"
        fi
    ''
    + lib.optionalString (disk.serial != null) ''
      found=$(serial ${device} | tr -d '[:space:]')
      if [ "$found" != ${lib.escapeShellArg disk.serial} ]; then
        refuse ${shown} "has serial number '$found', not" ${lib.escapeShellArg disk.serial}
      fi
    ''
    + lib.optionalString (owner != null) ''
      found=$(marked ${device} | sed -n 's/^IMAGEGEN-OWNER //p')
      if [ -n "$found" ] && [ "$found" != ${lib.escapeShellArg owner} ]; then
        refuse ${shown} "belongs to $found; if this node may have it, run: dd if=/dev/zero of="${device}" bs=4096 seek=255 count=1"
      fi
    ''
    + ''
      fi
    '';

  # Eight sectors before the first partition, which no partitioning touches: the boot image reads and
  # writes the same. A boot server that knows nothing of this installation may not wipe it, even if
  # the disk is one that it installed before.
  mark =
    name: disk:
    let
      device = lib.escapeShellArg disk.device;
      # Without a partition table these sectors belong to what is on the disk.
      hasTable = known.${name}.content.type or "gpt" == "gpt";
    in
    lib.optionalString hasTable ''
      if [ -z "$claims" ] || ! marked ${device} | grep -q '^IMAGEGEN-OWNER '; then
        digits() { head -c "$1" /dev/urandom | od -A n -t x1 | tr -d ' \n'; }
        {
          printf 'IMAGEGEN-NONCE %s\nIMAGEGEN-NUMBER %s\n' "$(digits 16)" "$(digits 8)"
          printf 'IMAGEGEN-OWNER %s\nIMAGEGEN-STATE installed\n' ${lib.escapeShellArg owner}
          marked ${device} | sed -n -E 's/^IMAGEGEN-(NONCE|FORMER) /IMAGEGEN-FORMER /p' | head -n 70
        } | dd of=${device} bs=4096 seek=255 count=1 conv=sync,notrunc,fsync iflag=fullblock 2> /dev/null
      fi
    '';

  guard = ''
    wrong=
    refuse() {
      echo "imagegen: $*" >&2
      wrong=yes
    }
    # imagegen's boot image has no lsblk.
    serial() {
      if command -v lsblk > /dev/null; then
        lsblk --nodeps --noheadings --output SERIAL "$1"
      else
        imagegen-disks | grep "^$(basename "$(readlink -f "$1")") " | cut -d ' ' -f 2
      fi
    }
    marked() { dd if="$1" bs=4096 skip=255 count=1 2> /dev/null | tr -d '\000' | grep '^IMAGEGEN-' || true; }
    ${lib.concatStrings (lib.mapAttrsToList check cfg)}
    ${lib.optionalString (firmware == "uefi") ''
      [ -d "''${IMAGEGEN_SYS:-/sys}/firmware/efi" ] || refuse "this machine booted with BIOS, and the layout is for UEFI"
    ''}
    ${lib.optionalString (firmware == "bios") ''
      [ ! -d "''${IMAGEGEN_SYS:-/sys}/firmware/efi" ] || refuse "this machine booted with UEFI, and the layout is for BIOS"
    ''}
    # Booted by imagegen's own image, the disk is given once for each time that an operator armed the node.
    claims=$(command -v imagegen-claim || true)
    # deploy --install claims the disk in that image, and says so here after kexec.
    if [ -e "''${IMAGEGEN_RUN:-/run/imagegen}/carried" ]; then claims=yes; fi
    if [ -z "$wrong" ] && [ -n "$claims" ] && [ ! -e "''${IMAGEGEN_RUN:-/run/imagegen}/claimed" ]; then
      imagegen-claim > /dev/null || wrong=yes
    fi
    if [ -n "$wrong" ]; then
      echo "imagegen: nothing was wiped" >&2
      exit 1
    fi
    ${lib.optionalString (owner != null) (lib.concatStrings (lib.mapAttrsToList mark cfg))}
  '';

  scripts = config.disko.devices._scripts {
    inherit pkgs;
    checked = config.disko.checkScripts;
  };

  # disko gets new scripts with its releases: all but those that only mount are guarded, whatever their names. Older
  # ones are files, newer ones directories with one program in bin.
  harmless = [
    "mount"
    "mountNoDeps"
    "mountScript"
    "mountScriptNoDeps"
    "unmount"
    "unmountNoDeps"
  ];
  isFile = name: builtins.match ".*Script(NoDeps)?" name != null;
  guarded = lib.mapAttrs (
    name: script:
    lib.mkForce (
      if isFile name then
        pkgs.writeShellScript "guarded-${name}" "${guard}exec ${script} \"$@\"\n"
      else
        pkgs.writeShellScriptBin "guarded-${name}" "${guard}exec ${script}/bin/* \"$@\"\n"
    )
  ) (removeAttrs scripts harmless);
in
{
  options.imagegen = {
    disks = lib.mkOption {
      default = { };
      description = "What the disks must be before disko wipes them, by disko's names of them.";
      type = lib.types.attrsOf (
        lib.types.submodule {
          options = {
            device = lib.mkOption {
              type = lib.types.str;
              description = "The device, by a link that stands for one disk.";
            };
            serial = lib.mkOption {
              type = lib.types.nullOr lib.types.str;
              default = null;
              description = "The serial number it must have; any without.";
            };
            bytes = lib.mkOption {
              type = lib.types.int;
              default = 0;
              description = "The capacity the layout was planned for; any without.";
            };
          };
        }
      );
    };
    diskPlan = lib.mkOption {
      type = lib.types.attrs;
      readOnly = true;
      default = plan // {
        mounts = lib.mapAttrs (_: one: { inherit (one) device fsType options; }) config.fileSystems;
      };
      defaultText = "what disko evaluates";
      description = "What disko creates on the disks, and what is mounted.";
    };
    armedDevices = lib.mkOption {
      type = lib.types.nullOr (lib.types.listOf lib.types.str);
      default = null;
      description = "The disks that `imagegen publish --arm` shows, if it has them from the text of a disko file.";
    };
    diskOwner = lib.mkOption {
      type = lib.types.nullOr lib.types.str;
      default = null;
      description = "FLEET/NODE: disks that another node was installed on are refused.";
    };
    diskFirmware = lib.mkOption {
      type = lib.types.nullOr lib.types.str;
      default = null;
      description = "The firmware that the layout boots with: uefi or bios.";
    };
  };

  config = lib.mkIf (cfg != { }) {
    assertions =
      # What the profile says of a disk guards nothing when disko wipes another one.
      lib.mapAttrsToList (name: disk: {
        assertion = said == { } || (said.${name} or { }).device or "" == disk.device;
        message = "disko would wipe ${disk.device} as ${name}, and the profile ${
          if said ? ${name} then "has ${said.${name}.device} there" else "does not list that disk"
        }";
      }) known
      ++ lib.mapAttrsToList (name: disk: {
        assertion = !(said ? ${name}) || said.${name}.bytes >= disk.leastBytes;
        message = "the partitions of disk ${name} need ${toString disk.leastBytes} bytes, more than its `size` in the profile";
      }) plan.disks
      ++ [
        {
          assertion = armed == null || sorted armed == sorted wiped;
          message = "disko would wipe ${toString wiped}, and `imagegen publish --arm` shows ${toString armed}; list the disks below `wipes`";
        }
        {
          # The loader is installed after the wipe.
          assertion =
            firmware != "uefi"
            || !config.boot.loader.systemd-boot.enable
            || config.fileSystems.${esp}.fsType or null == "vfat";
          message = "systemd-boot needs a vfat file system at ${esp}; mount the ESP there, or set boot.loader.efi.efiSysMountPoint";
        }
      ];
    system.build = guarded // {
      # Deprecated names of the same scripts.
      disko = lib.mkForce guarded.diskoScript;
      diskoNoDeps = lib.mkForce guarded.diskoScriptNoDeps;
    };
  };
}

# The wrong-disk guard. disko wipes what it is told to: before it does, the programs in ./disk-guard compare every disk
# with the profile, and decide whether it may be formatted. imagegen's boot image runs the same programs. The machine must
# also have booted with the firmware that the layout is for. One refusal stops all of it while nothing has been written.
{
  config,
  lib,
  pkgs,
  ...
}:
let
  said = config.imagegen.disks;
  # The guard calls each disk by its name in the profile.
  renamed =
    disks:
    builtins.listToAttrs (
      lib.mapAttrsToList (name: value: {
        name = config.imagegen.diskNames.${name} or name;
        inherit value;
      }) disks
    );
  known = renamed (config.disko.devices.disk or { });
  plan = import ./disk-plan.nix config.disko.devices;
  planned = renamed plan.disks;
  # Of a disk that the profile says nothing of, disko's own words must do: in a file of one's own, for example.
  cfg =
    lib.mapAttrs (_: disk: {
      inherit (disk) device;
      serial = null;
      bytes = 0;
    }) planned
    // said;
  armed = config.imagegen.armedDevices;
  wiped = lib.mapAttrsToList (_: disk: disk.device) known;
  sorted = builtins.sort builtins.lessThan;
  esp = config.boot.loader.efi.efiSysMountPoint;
  owner = config.imagegen.diskOwner;
  firmware = config.imagegen.diskFirmware;

  each = describe: lib.concatStrings (lib.mapAttrsToList describe cfg);
  # What messages and `--wipe` call a disk.
  called = name: if said ? ${name} then name else cfg.${name}.device;
  kept = disk: disk.keep or [ ];
  serialOrDash = disk: if disk.serial == null then "-" else disk.serial;
  isSystem = name: name == "main" || builtins.attrNames cfg == [ name ];
  diskFacts = each (
    name: disk:
    "disk ${called name} ${disk.device} ${serialOrDash disk} ${toString disk.bytes}\n"
    + lib.optionalString (isSystem name) "system ${called name}\n"
    + lib.concatStrings (map (content: "keep ${name} ${content}\n") (kept disk))
    + lib.optionalString (disk.label or null != null) "label ${name} ${disk.label}\n"
  );
  facts =
    diskFacts
    + lib.concatStrings (map (fact: fact + "\n") installation.facts or [ ])
    + lib.optionalString (config.imagegen.refusesUnrecognisedDisks or false) "unrecognised refuse\n";
  # As functions: some of disko's scripts are copied to a machine without what they refer to.
  rule = lib.concatStrings (
    map (name: "imagegen-${name}() (\n${builtins.readFile (./disk-guard + "/imagegen-${name}.sh")})\n")
      [
        "decide"
        "disks"
        "fact"
        "fit"
        "forget"
        "id"
        "mark"
        "names"
        "sectors"
      ]
  );

  # disko opens the path, whichever disk has the serial number.
  check =
    name: disk:
    let
      shown = lib.escapeShellArg "disk ${called name} (${disk.device})";
      least = toString (planned.${name}.leastBytes or 0);
    in
    ''
      name=$(name_of ${lib.escapeShellArg disk.device})
      if ! grep -q -x -F -e ${lib.escapeShellArg "${called name} "}"$name "${lib.escapeShellArg disk.device} "$IMAGEGEN_RUN/matched"; then
        refuse ${shown} "is not the disk with the profile's serial number$(stable_path ${lib.escapeShellArg (called name)})"
      elif [ "$(blockdev --getsize64 "$devices/$name")" -lt ${least} ]; then
        refuse ${shown} "is smaller than the ${least} bytes that its partitions need"
      fi
    '';

  # A boot server that knows nothing of this installation may not wipe it, even if the disk is one that it installed
  # before. Without a partition table, the mark's sectors belong to what is on the disk; ZFS makes a table by itself.
  record =
    name: disk:
    let
      hasTable = builtins.elem (known.${name}.content.type or "gpt") [
        "gpt"
        "zfs"
      ];
      markCommand = if hasTable && owner != null then "own" else "imagegen-forget";
      role = lib.optionalString (said ? ${name} && !isSystem name) (
        name + lib.optionalString (kept disk != [ ]) " keep"
      );
    in
    ''
      name=$(name_of ${lib.escapeShellArg disk.device})
      verdict=$(grep -F -e " $name " "$decided" | cut -d ' ' -f 4)
      ${lib.optionalString (kept disk != [ ]) ''
        rm -f "$run"/{format,keep}-${name} && : > "$run/$verdict-${name}" || exit
      ''}
      if [ "$verdict" = format ]; then
        printf '%s\n' ${lib.escapeShellArg disk.device} >> "$run/wipe"
        if ! is_claimed "$name"; then
          ${markCommand} "$name" ${lib.escapeShellArg role} > /dev/null || exit
        fi
      fi
    '';

  # The checks in disk-checks.nix fill these options.
  installation = config.imagegen.installation or { };
  refuseProblems = lib.optionalString (installation.problems or [ ] != [ ]) ''
    stop ${lib.escapeShellArg (builtins.concatStringsSep "\n" installation.problems)}
  '';
  requireKeyFile = file: ''
    [ -s ${file} ] || stop "the key file ${file} is missing or empty; pass it to nixos-anywhere with --disk-encryption-keys, as imagegen does for the secrets in disk.key-files"
  '';
  requireTerminal = lib.optionalString (installation.needsTerminal or false) ''
    [ -t 0 ] || [ -n "''${IN_DISKO_TEST+set}" ] || stop "disko would ask for a passphrase, and has no terminal; give the disko file a key file, and name its secret in the profile's disk.key-files"
  '';

  guard = ''
    (
    ${rule}
    run=''${IMAGEGEN_RUN:-/run/imagegen} devices=''${IMAGEGEN_DEVICES:-/dev} owner=${lib.escapeShellArg (toString owner)}
    work=$(mktemp -d) && mkdir -p "$run" || exit
    trap 'rm -rf "$work"' EXIT
    decided=$work/decided
    name_of() { basename "$(readlink -f "$devices''${1#/dev}")"; }
    # The machine has udev, or the boot image has made the profile's links.
    imagegen-is() { [ "$(name_of "$3")" = "$1" ]; }
    # imagegen's boot image has no lsblk.
    serial() {
      if command -v lsblk > /dev/null; then
        lsblk --nodeps --noheadings --output SERIAL "$devices/$1" | tr -d '[:space:]' | grep . || echo none
      else
        imagegen-disks | grep "^$1 " | cut -d ' ' -f 2
      fi
    }
    inventory() {
      {
        imagegen-disks | cut -d ' ' -f 1
        ${each (_: disk: "name_of ${lib.escapeShellArg disk.device}\n")}
      } | sort -u | while read -r name; do
        if bytes=$(blockdev --getsize64 "$devices/$name" 2> /dev/null); then echo "$name $(serial "$name") $bytes"; fi
      done
    }
    examine() (
      export IMAGEGEN_RUN=$work IMAGEGEN_NODE=$work/facts
      printf 'fleet %s\nnode %s\n%s' "''${owner%/*}" "''${owner#*/}" ${lib.escapeShellArg facts} > "$IMAGEGEN_NODE"
      [ ! -e "$run/wipe" ] || cp "$run/wipe" "$work/"
      refuse() { echo "$*"; exit 1; }
      stable_path() {
        while read -r disk name _; do
          [ "$disk" != "$1" ] || imagegen-id "$name" "$(serial "$name")" | sed 's|^|; change its device to /dev/disk/by-id/|'
        done < "$IMAGEGEN_RUN/matched"
      }
      inventory | imagegen-fit 0 || exit
      ${each check}
      ${lib.optionalString (firmware == "uefi") ''
        [ -d "''${IMAGEGEN_SYS:-/sys}/firmware/efi" ] || refuse "this machine booted with BIOS, and the layout is for UEFI"
      ''}
      ${lib.optionalString (firmware == "bios") ''
        [ ! -d "''${IMAGEGEN_SYS:-/sys}/firmware/efi" ] || refuse "this machine booted with UEFI, and the layout is for BIOS"
      ''}
      imagegen-decide
    )
    stop() {
      [ -z "$1" ] || printf '%s\n' "$1" | sed 's/^/imagegen: /' >&2
      echo "imagegen: nothing was wiped" >&2
      exit 1
    }
    ${refuseProblems}${
      lib.concatStrings (map requireKeyFile installation.keyFiles or [ ])
    }${requireTerminal}
    # Booted by imagegen's own image, the disk is given once for each time that an operator armed the node.
    claims=$(command -v imagegen-claim || true)
    # `imagegen install` claims the disk in that image, and says so here after kexec.
    if [ -e "$run/carried" ]; then claims=yes; fi
    # The image of `imagegen build --boot-image` is never armed. After kexec, only the comment of its host key still says so.
    if grep -q -s -w -F imagegen.server=none "''${IMAGEGEN_CMDLINE:-/proc/cmdline}" "''${IMAGEGEN_ETC:-/etc}/ssh/ssh_host_ed25519_key.pub"; then
      export IMAGEGEN_ONLY_BLANK=yes
      claims=
    fi
    # nixos-anywhere has no option --wipe.
    explain_wipe() {
      [ -n "$claims" ] || grep -o -e '--wipe [^ ;]*' | sort -u | while read -r _ disk; do
        echo "with plain nixos-anywhere, run \`echo $disk >> $run/wipe\` on this machine in place of --wipe, and repeat the command"
      done
    }
    reasons=$(examine) || stop "$(printf '%s\n' "$reasons"; printf '%s\n' "$reasons" | explain_wipe)"
    is_older() { [ "$(printf '%s\n' "$1" "$2" | sort -V | head -n 1)" != "$2" ]; }
    ${lib.concatStrings installation.machineChecks or [ ]}
    if [ -n "$claims" ] && [ ! -e "$run/claimed" ]; then imagegen-claim > /dev/null || stop ""; fi
    is_claimed() { [ -n "$claims" ] && imagegen-mark "$1" | grep -q -x 'IMAGEGEN-STATE claimed'; }
    # The first call gives the installation a number of its own.
    own() {
      nonce=$(head -c 16 /dev/urandom | od -A n -t x1 | tr -d ' \n')
      imagegen-mark "$1" "$nonce" "$owner" claimed && imagegen-mark "$1" "$nonce" "$owner" installed "" "$2"
    }
    ${each record}
    ) || exit
  '';

  # A pool remembers the host id under which it was last imported, and the node refuses another one unless the pool was
  # exported. So an installer takes the node's. Any other system keeps its own, which its own pools may have.
  hasPools = config.disko.devices.zpool or { } != { } && config.networking.hostId != null;
  # The least significant first, as on x86_64 and aarch64.
  idBytes = map (start: "\\x${builtins.substring start 2 config.networking.hostId}") [
    6
    4
    2
    0
  ];
  takeHostId = lib.optionalString hasPools ''
    (
    etc=''${IMAGEGEN_ETC:-/etc} loaded=''${IMAGEGEN_SYS:-/sys}/module/spl/parameters/spl_hostid
    grep -q -x -E 'VARIANT_ID="?installer"?' "$etc/os-release" || exit 0
    # The installer's is a link into its store.
    rm -f "$etc/hostid" && printf '${lib.concatStrings idBytes}' > "$etc/hostid" || exit
    [ ! -e "$loaded" ] || echo 0x${config.networking.hostId} > "$loaded"
    ) || { echo "imagegen: the installer cannot take the node's host id; check that /etc is writable" >&2; exit 1; }
  '';

  scripts = config.disko.devices._scripts {
    inherit pkgs;
    checked = config.disko.checkScripts;
  };

  # disko gets new scripts with its releases: all but those that only mount are guarded, whatever their names. Older
  # ones are files, newer ones directories with one program in bin.
  mounting = [
    "mount"
    "mountNoDeps"
    "mountScript"
    "mountScriptNoDeps"
  ];
  unmounting = [
    "unmount"
    "unmountNoDeps"
  ];
  isFile = name: builtins.match ".*Script(NoDeps)?" name != null;
  guarded = lib.mapAttrs (
    name: script:
    let
      # The scripts without dependencies run the installer's own mkfs.
      programs = "uses_installer_programs=${
        lib.optionalString (builtins.match ".*NoDeps" name != null) "yes"
      }\n";
      before = lib.optionalString (!builtins.elem name mounting) (programs + guard) + takeHostId;
    in
    lib.mkForce (
      if isFile name then
        pkgs.writeShellScript "guarded-${name}" "${before}exec ${script} \"$@\"\n"
      else
        pkgs.writeShellScriptBin "guarded-${name}" "${before}exec ${script}/bin/* \"$@\"\n"
    )
  ) (removeAttrs scripts (if hasPools then unmounting else unmounting ++ mounting));
in
{
  options.imagegen = {
    disks = lib.mkOption {
      default = { };
      description = "What the disks must be before disko wipes them, by disko's names or those in diskNames.";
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
            label = lib.mkOption {
              type = lib.types.nullOr lib.types.str;
              default = null;
              description = "What the label of its first partition begins with, if that is not disk-NAME-.";
            };
            keep = lib.mkOption {
              type = lib.types.listOf lib.types.str;
              default = [ ];
              description = "For a disk that is formatted only while blank: the number of each partition, or 0, and what it holds.";
            };
          };
        }
      );
    };
    diskNames = lib.mkOption {
      type = lib.types.attrsOf lib.types.str;
      default = { };
      description = "The names that the profile gives to disko's disks, where they differ.";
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
    installation = {
      problems = lib.mkOption {
        type = lib.types.listOf lib.types.str;
        default = [ ];
        description = "Why the installed system would not start. Nothing is wiped unless this is empty.";
      };
      facts = lib.mkOption {
        type = lib.types.listOf lib.types.str;
        default = [ ];
        description = "Further lines about the layout for the guard's programs.";
      };
      machineChecks = lib.mkOption {
        type = lib.types.listOf lib.types.str;
        default = [ ];
        description = "Shell commands that run on the machine before anything is wiped, and call `stop` to refuse.";
      };
      keyFiles = lib.mkOption {
        type = lib.types.listOf lib.types.str;
        default = [ ];
        description = "The files that must exist on the machine before anything is wiped.";
      };
      needsTerminal = lib.mkOption {
        type = lib.types.bool;
        default = false;
        description = "Whether disko asks for a passphrase after the wipe.";
      };
    };
    armedDevices = lib.mkOption {
      type = lib.types.nullOr (lib.types.listOf lib.types.str);
      default = null;
      description = "The disks that `imagegen boot arm` shows, if it has them from the text of a disko file.";
    };
    diskOwner = lib.mkOption {
      type = lib.types.nullOr lib.types.str;
      default = null;
      description = "FLEET/NODE: disks that another node was installed on are refused.";
    };
    refusesUnrecognisedDisks = lib.mkOption {
      type = lib.types.bool;
      default = false;
      description = "Whether a further disk that has data without any signature needs --wipe.";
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
      }) planned
      ++ [
        {
          assertion = armed == null || sorted armed == sorted wiped;
          message = "disko would wipe ${toString wiped}, and `imagegen boot arm` shows ${toString armed}; list the disks below `wipes`";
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

# A few options of NixOS, and the files that nixos/modules/system/activation/top-level.nix (`systemBuilder`) gives a system.
# A module is a set, a function or a file. Sets merge, lists add up, and otherwise the last one wins.
{
  modules,
  system ? "x86_64-linux",
  specialArgs ? { },
}:
with builtins;
let
  each = set: function: attrValues (mapAttrs function set);
  lines = list: concatStringsSep "" (map (line: line + "\n") list);
  merge =
    a: b:
    if isAttrs a && isAttrs b then
      a // mapAttrs (name: value: if a ? ${name} then merge a.${name} value else value) b
    else if isList a then
      a ++ b
    else
      b;
  load =
    module:
    if isPath module then
      load (import module)
    else if isFunction module then
      load (module (specialArgs // { inherit config; }))
    else
      foldl' merge { } (map load (module.imports or [ ]) ++ [ (removeAttrs module [ "imports" ]) ]);

  config = foldl' merge {
    boot.kernelParams = [ ];
    environment = { etc = { }; systemPackages = [ ]; };
    networking.hostName = "nixos";
    systemd.services = { };
    systemd.units."sysinit-reactivation.target" = { text = "[Unit]\n"; wantedBy = [ ]; };
    system = {
      activationScripts = { };
      build = { inherit toplevel; };
      nixos.release = "26.05";
      switch.inhibitors.dbus-implementation = "dbus";
    };
  } (map load modules);

  section = name: set: lines ([ "[${name}]" ] ++ each set (key: value: "${key}=${if isBool value then toJSON value else toString value}"));
  service = name: options: {
    name = "${name}.service";
    isEnabled = options.enable or true;
    value = {
      wantedBy = options.wantedBy or [ ];
      requiredBy = options.requiredBy or [ ];
      text =
        section "Unit" {
          Description = options.description or name;
          After = options.after or [ ];
          Before = options.before or [ ];
          DefaultDependencies = options.unitConfig.DefaultDependencies or true;
          Requires = options.requires or [ ];
          Conflicts = options.conflicts or [ ];
          X-Restart-Triggers = hashString "sha256" (toString (options.restartTriggers or [ ]));
        }
        + section "Service" (
          {
            X-RestartIfChanged = options.restartIfChanged or true;
            X-ReloadIfChanged = options.reloadIfChanged or false;
          }
          // (if options ? script then { ExecStart = "/bin/sh -e ${toFile name options.script}"; } else { })
          // options.serviceConfig or { }
        );
    };
  };
  units = config.systemd.units // listToAttrs (filter (one: one.isEnabled) (each config.systemd.services service));

  put = path: source: "mkdir -p $out/${dirOf path}; cp ${source} $out/${path}";
  # `toFile` takes no text that names a package.
  write = path: text:
    if hasContext text then "mkdir -p $out/${dirOf path}; printf %s '${replaceStrings [ "'" ] [ "'\\''" ] text}' >$out/${path}"
    else put path (toFile "text" text);
  # nixos/lib/systemd-lib.nix, `stage2ServiceConfig`: a service sees a few basic programs and its `path`, unless it sets the variable.
  surroundings = unit: section "Service" {
    Environment = "PATH=/run/unit-path${concatStringsSep "" (map (prefix: ":${prefix}/bin") unit.path or [ ])}";
    X-Packages = unit.packages or [ ];
  };
  # nixos/modules/config/system-path.nix gives its own programs the priority 8, so that any package of the default 5 replaces them.
  ranks = partition (package: package.meta.priority or 5 < 8) config.environment.systemPackages;
  link = map (package: "ln -sf ${package}/bin/* $out/sw/bin");
  littleEndian = digits: concatStringsSep "" (map (start: "\\x${substring start 2 digits}") [ 6 4 2 0 ]);
  # nixos/modules/system/boot/loader/grub/grub.nix passes one file of settings for each boot partition. Nothing runs this script.
  installBootLoader = toFile "install-grub.sh" (lines (map (boot: "install-grub.pl ${toFile "grub-config.xml" (toXML {
    bootPath = boot.path;
    efiSysMountPoint = boot.path;
    efiSupport = true;
  })}") config.boot.loader.grub.mirroredBoots));
  toplevel = derivation {
    name = "nixos-system-${config.networking.hostName}";
    system = "x86_64-linux";
    builder = "/bin/busybox";
    PATH = "/build";
    args = [ "sh" "-ec" script ];
  };
  script = lines (
    [
      "/bin/busybox --install -s /build; mkdir -p $out/sw/bin $out/etc/systemd/system"
      (put "bin/switch-to-configuration" ./switch-to-configuration)
      (put "activate" ./activate)
      (put "install-grub" ./install-grub)
      (write "activation-scripts" (lines (map (script: script.text or script) (attrValues config.system.activationScripts))))
      # The real script has its snippets inside.
      "chmod +w $out/activate; sed 's/^/# /' $out/activation-scripts >>$out/activate"
      (write "init-interface-version" "systemd 2")
      (write "kernel-params" (toString config.boot.kernelParams))
      (write "nixos-version" "${config.system.nixos.release}.20260101.0000000")
      (write "switch-inhibitors" (toJSON config.system.switch.inhibitors))
      (write "system" system)
      "for part in kernel initrd kernel-modules; do ln -s ${toFile "linux" (config.boot.kernelPackages or "6.12")} $out/$part; done"
    ]
    ++ map (source: ''
      printf '#!/bin/sh\nexec cat %s >>"$1"\n' ${source} >$out/append-initrd-secrets; chmod +x $out/append-initrd-secrets
    '') (attrValues (config.boot.initrd.secrets or { }))
    ++ (if config.networking ? hostId then [ "printf '${littleEndian config.networking.hostId}' >$out/etc/hostid" ] else [ ])
    ++ (if config.boot ? loader then [
      "chmod +w $out/bin/switch-to-configuration; echo '# INSTALL_BOOTLOADER=${installBootLoader}' >>$out/bin/switch-to-configuration"
    ] else [ ])
    ++ link ranks.wrong
    ++ [ "for name in awk bash curl flock gzip hostname sh sync tar test; do ln -sfn /usr/bin/$name $out/sw/bin/$name; done" ]
    ++ link ranks.right
    ++ each config.environment.etc (path: file: write "etc/${path}" file.text)
    ++ concatLists (
      each units (
        name: unit:
        [ (write "etc/systemd/system/${name}" ((if match ".*[.]service" name == null then "" else surroundings unit) + unit.text)) ]
        ++ map (target: "cd $out/etc/systemd/system; mkdir -p ${target}.wants; ln -s ../${name} ${target}.wants") unit.wantedBy
        ++ map (target: "cd $out/etc/systemd/system; mkdir -p ${target}.requires; ln -s ../${name} ${target}.requires") unit.requiredBy or [ ]
      )
    )
    ++ [ (config.system.systemBuilderCommands or "") ]
  );
in
{
  inherit config;
  pkgs.stdenv.hostPlatform = { inherit system; };
}

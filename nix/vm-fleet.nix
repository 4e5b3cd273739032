# Boots nodes together on one switch without a way out, each with its own network cards and addresses, and with
# throw-away secrets. `facts` has the test.json of each node.
{
  fleet,
  inputs,
  system,
}:
facts:
let
  inherit (inputs) self;
  inherit (inputs.nixpkgs) lib;
  pkgs = inputs.nixpkgs.legacyPackages.${system};

  real = name: self.nixosConfigurations.${name}.config;
  leaveOut = name: (real name).imagegen.vmTest.leaveOut or false;
  choice = import ./vm-choice.nix facts (name: builtins.isBool (leaveOut name) && leaveOut name);
  nodes = lib.getAttrs choice.machines facts;

  secrets = pkgs.runCommand "throw-away-secrets" { nativeBuildInputs = [ pkgs.openssl ]; } (
    import ./vm-secrets.nix (lib.mapAttrs (_: node: node.files) nodes)
  );

  # The framework gives its own card the address 52:54:00:12:SWITCH:NN.
  cards = lib.concatMap (node: node.cards) (lib.attrValues nodes);
  prefix = number: lib.toLower "52:54:00:12:${lib.fixedWidthString 2 "0" (lib.toHexString number)}:";
  isFree = number: !lib.any (lib.hasPrefix (prefix number)) cards;
  switch = lib.head (lib.filter isFree (lib.range 1 255));
  plug = index: address: [
    "-device virtio-net-pci,netdev=own${toString index},mac=${address}"
    ''-netdev vde,id=own${toString index},sock="$QEMU_VDE_SOCKET_${toString switch}"''
  ];

  machine =
    name: node:
    { pkgs, ... }:
    let
      named = if lib.isList (leaveOut name) then leaveOut name else [ ];
      isOff = service: one: lib.intersectLists named ([ service ] ++ one.requires) != [ ];
      off = lib.filterAttrs isOff node.services;
      masked = lib.concatMap (one: one.units ++ one.steps) (lib.attrValues off);
      asked = lib.mapAttrsToList (service: one: map (unit: "${service}:${unit}") one.units) (
        removeAttrs node.services (lib.attrNames off)
      );
      ready = pkgs.writeShellScriptBin "imagegen-test-ready" ''
        ${builtins.readFile ./vm-health.sh}
        ${node.checks}
        say() { echo "$*" >&2; }
        imagegen_secrets=
        steady 600 5 new ${lib.escapeShellArgs (lib.concatLists asked)}
      '';
      deliver = file: ''
        install -D -m ${file.mode} ${secrets}/${name}${lib.escapeShellArg file.path} ${lib.escapeShellArg file.path}
      '';
      isBond = _: one: one.netdevConfig.Kind == "bond";
      # A node has only the options of the modules that it uses.
      override =
        path: value:
        { options, ... }:
        {
          config = lib.optionalAttrs (lib.hasAttrByPath path options) (
            lib.setAttrByPath path (lib.mkVMOverride value)
          );
        };
    in
    {
      imports = [
        self.nixosModules.${name}
        ./vm-guest.nix
        # The machine has the framework's disk. vm-install.nix tries the layout.
        (override [ "disko" "enableConfig" ] false)
        (override [ "imagegen" "diskFirmware" ] null)
        (override [ "imagegen" "dataDisks" "mounts" ] { })
      ]
      # That step asks every service of the node.
      ++ lib.optional (off != { }) (
        override [ "services" "first-boot-automation" "enableHealthCheck" ] false
      );
      _module.args.node = fleet.nodes.${name};
      # The driver makes a Python variable of this, and a node may be called `log` or `global`.
      system.name = lib.mkVMOverride "vm-${name}";
      environment.systemPackages = [ ready ];

      services.btrfs.autoScrub.enable = lib.mkVMOverride false;

      virtualisation = {
        memorySize = node.memory;
        cores = node.processors;
        diskSize = 8192;
        # This unused card makes the driver start the switch.
        interfaces.spare.vlan = switch;
        # In place of the card that leads outside.
        qemu.networkingOptions = lib.mkForce (lib.concatLists (lib.imap0 plug node.cards));
      };
      # All cards are on the same switch, which cannot aggregate links and has no DNS server.
      boot.kernel.sysctl."net.ipv4.conf.all.arp_ignore" = lib.mkDefault 1;
      systemd.network.netdevs = lib.mapAttrs (_: _: {
        bondConfig = lib.mkVMOverride { Mode = "active-backup"; };
      }) (lib.filterAttrs isBond (real name).systemd.network.netdevs);
      networking.hosts = lib.mkMerge (lib.mapAttrsToList (_: one: one.dns) nodes);

      boot.kernelParams = map (unit: "systemd.mask=${unit}") masked;

      # As `--extra-files` leaves them: root's, and there before the accounts. Scripts run in order of name.
      system.activationScripts."0-imagegen-test" = lib.stringAfter [ "specialfs" ] (
        lib.concatMapStrings deliver node.files
      );
    };

  # pkgs.testers.runNixOSTest would make `nixpkgs.hostPlatform` read-only.
  test = lib.nixos.runTest {
    name = "${fleet.name}-fleet";
    hostPkgs = pkgs;
    node.specialArgs = { inherit fleet inputs self; };
    nodes = lib.mapAttrs machine nodes;
    passthru = {
      inherit secrets;
      inherit (choice) omissions;
    };
    testScript = ''
      ${lib.concatMapStrings (line: "print(${builtins.toJSON line})\n") choice.omissions}
      start_all()
      for one in machines:
          with subtest(f"{one.name} is healthy"):
              # The first-boot steps and the check of the quorum come before this target.
              one.wait_for_unit("multi-user.target")
              one.succeed("imagegen-test-ready")
              # A step that has failed, and will try again, does not hold the target back.
              units = "systemctl list-units --plain --no-legend"
              one.wait_until_fails(f"{units} --type=service --state=activating | grep . >&2")
              failed = one.succeed(f"{units} --failed")
              assert not failed.strip(), failed
    '';
  };
in
if choice.machines == [ ] then
  throw "the fleet's test has no node to start: ${lib.concatStringsSep "; " choice.omissions}"
else if builtins.length choice.machines > 254 then
  throw "a NixOS test starts at most 254 machines; set imagegen.vmTest.leaveOut on some nodes"
else
  test

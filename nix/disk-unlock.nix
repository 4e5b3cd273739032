# Ways to open encrypted disks at boot without somebody at the console: the machine's own TPM, and ssh into the
# initrd. The passphrase keeps working beside them.
{
  config,
  lib,
  options,
  pkgs,
  ...
}:
let
  cfg = config.imagegen.unlock;
  inherit (import ./initrd-kind.nix { inherit config options; }) isSelectable;
  # A copy is on the boot partition, which is not encrypted: the key of the running system must not be there. Beside that
  # key it stays where the root directory starts empty.
  hostKey = "${dirOf (lib.head config.services.openssh.hostKeys).path}/initrd_host_ed25519_key";
  # Made on the node, before the boot loader copies it: no other machine ever has it.
  makeHostKey = pkgs.writeShellScriptBin "imagegen-initrd-host-key" ''
    [ -s ${hostKey} ] && exit
    ${pkgs.coreutils}/bin/mkdir -p ${dirOf hostKey} && ${pkgs.coreutils}/bin/rm -f ${hostKey} &&
      ${pkgs.openssh}/bin/ssh-keygen -q -t ed25519 -N "" -C initrd -f ${hostKey}
  '';
  # Network cards of servers. A hardware report names those that the machine has.
  cards = [
    "atlantic"
    "bnx2"
    "bnx2x"
    "bnxt_en"
    "e1000"
    "e1000e"
    "ena"
    "i40e"
    "ice"
    "igb"
    "igc"
    "ixgbe"
    "mlx4_en"
    "mlx5_core"
    "r8169"
    "tg3"
    "virtio_net"
  ]
  ++ lib.optionals pkgs.stdenv.hostPlatform.isx86 [
    "hv_netvsc"
    "vmxnet3"
    "xen_netfront"
  ];
  # NixOS adds these only for interfaces of `networking`, not for those of networkd.
  kinds = {
    bond = [ "bonding" ];
    bridge = [ "bridge" ];
    vlan = [ "8021q" ];
  };
  netdevs = lib.attrValues config.systemd.network.netdevs;
in
{
  options.imagegen.unlock = {
    tpm = lib.mkOption {
      type = lib.types.bool;
      default = false;
      description = "Whether to ask the TPM for the keys of disks. It has those that systemd-cryptenroll gave it.";
    };
    sshPort = lib.mkOption {
      type = lib.types.nullOr lib.types.port;
      default = null;
      description = "The port where root can log in to type passphrases while disks are locked; none without.";
    };
    adminKeys = lib.mkOption {
      type = lib.types.listOf lib.types.str;
      default = [ ];
      description = "The keys that may log in there besides root's.";
    };
  };

  # Every encrypted device that the initrd opens, whoever defines it.
  options.boot.initrd.luks.devices = lib.mkOption {
    type = lib.types.attrsOf (
      lib.types.submodule {
        config.crypttabExtraOpts = lib.mkIf cfg.tpm [ "tpm2-device=auto" ];
      }
    );
  };

  config = lib.mkMerge [
    (lib.mkIf (cfg.tpm || cfg.sshPort != null) {
      boot.initrd.systemd = lib.optionalAttrs isSelectable { enable = true; };
    })
    (lib.mkIf (cfg.sshPort != null) {
      boot.initrd = {
        availableKernelModules = cards;
        kernelModules = lib.concatMap (netdev: kinds.${netdev.netdevConfig.Kind} or [ ]) netdevs;
        network.enable = true;
        network.ssh = {
          enable = true;
          port = cfg.sshPort;
          hostKeys = [ hostKey ];
          # Adds to the default, which is root's keys. A list in another module replaces both.
          authorizedKeys = lib.mkOptionDefault cfg.adminKeys;
        };
        systemd = {
          # The same interfaces and addresses as in the running system.
          network = {
            enable = true;
            inherit (config.systemd.network) links netdevs networks;
          };
          users.root.shell = "/bin/systemd-tty-ask-password-agent";
        };
      };
      system.activationScripts.imagegen-initrd-host-key = lib.stringAfter [ "etc" ] ''
        ${makeHostKey}/bin/imagegen-initrd-host-key
      '';
      # A trial boot activates nothing before it writes the menu, so `imagegen deploy` runs it from there.
      environment.systemPackages = [ makeHostKey ];
    })
  ];
}

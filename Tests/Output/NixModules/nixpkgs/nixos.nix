# Defaults of the options that the generated modules and the tests read.
{ lib, ... }:
let
  defaults = builtins.mapAttrs (_: default: lib.mkOption { inherit default; });
  several = default: inner: lib.mkOption {
    inherit default;
    type = lib.types.attrsOf (lib.types.submodule { options = defaults inner; });
  };
in
{
  options = defaults { assertions = [ ]; } // {
    fileSystems = several { } { options = [ "defaults" ]; };
    swapDevices = several [ ] { options = [ "defaults" ]; };
    boot = defaults { kernelParams = [ ]; resumeDevice = ""; } // {
      initrd.luks.devices = several { } { crypttabExtraOpts = [ ]; keyFile = null; };
      zfs = defaults { package = "/zfs"; passwordTimeout = 0; requestEncryptionCredentials = true; };
      initrd.postResumeCommands = lib.mkOption { default = ""; };
      initrd.systemd = defaults { enable = false; services = { }; };
    };
    environment.etc = lib.mkOption {
      default = { };
      apply = builtins.mapAttrs (target: entry: { inherit target; enable = true; text = null; } // entry);
    };
    networking = defaults { hostName = "nixos"; useNetworkd = false; } // {
      firewall = defaults {
        enable = true;
        allowedTCPPorts = [ ];
        allowedTCPPortRanges = [ ];
        allowedUDPPorts = [ ];
        allowedUDPPortRanges = [ ];
        interfaces = { };
        trustedInterfaces = [ "lo" ];
      };
      nftables = defaults { enable = false; };
    };
    services.openssh = defaults { enable = false; settings = { }; };
    system = defaults { checks = [ ]; } // { nixos = defaults { variant_id = null; }; };
    systemd.services = several { } { requires = [ ]; restartIfChanged = true; };
    systemd.tmpfiles = defaults { rules = [ ]; };
    users = defaults { mutableUsers = true; users = { }; };
  };
}

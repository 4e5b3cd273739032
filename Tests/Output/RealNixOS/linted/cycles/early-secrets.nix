# The accounts need a secret from a file system, which is mounted only after the accounts exist.
# Reported by zackw in https://github.com/Mic92/sops-nix/issues/962, where the file system is /var.
{ isFixed, lib, ... }:
{
  services.userborn.enable = true;
  fileSystems."/keys" = {
    device = "/dev/disk/by-label/keys";
    fsType = "ext4";
  };
  systemd.services.decrypt-passwords = {
    wantedBy = [ "userborn.service" ];
    before = [ "userborn.service" ];
    unitConfig = {
      DefaultDependencies = false;
      RequiresMountsFor = lib.mkIf (!isFixed) "/keys";
    };
    serviceConfig.Type = "oneshot";
    script = "echo decrypted";
  };
}

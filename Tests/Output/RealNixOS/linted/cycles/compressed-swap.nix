# An ordinary service prepares a swap device, and the early boot waits for all swap devices.
# Reported by xaverdh in https://github.com/NixOS/nixpkgs/issues/47474.
{ isFixed, ... }:
{
  boot.tmp.useTmpfs = true;
  swapDevices = [ { device = "/dev/zram0"; } ];
  systemd.services.prepare-zram = {
    requiredBy = [ "dev-zram0.swap" ];
    before = [ "dev-zram0.swap" ];
    unitConfig.DefaultDependencies = !isFixed;
    serviceConfig.Type = "oneshot";
    script = "echo prepared";
  };
}

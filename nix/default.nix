# What every node of the fleet has beside its own files.
{
  imports = [
    ./closed-ports.nix
    ./data-disks.nix
    ./deploy-access.nix
    ./disk-guard.nix
    ./disk-retry.nix
    ./disk-unlock.nix
    ./disk-wait.nix
    ./existing-units.nix
    ./first-boot-automation.nix
    ./stale-links.nix
    ./vm-option.nix
  ];
}

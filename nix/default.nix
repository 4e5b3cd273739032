# What a node imports if it has no modules.nix, which fleets get from `imagegen: 0.5.0`.
{
  imports = [
    ./boot-entries.nix
    ./closed-ports.nix
    ./data-disks.nix
    ./deploy-access.nix
    ./disk-checks.nix
    ./disk-guard.nix
    ./disk-retry.nix
    ./disk-unlock.nix
    ./disk-wait.nix
    ./etc-conflicts.nix
    ./existing-units.nix
    ./first-boot-automation.nix
    ./stale-links.nix
    ./vm-option.nix
  ];
}

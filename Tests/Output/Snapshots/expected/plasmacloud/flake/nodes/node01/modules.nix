{
  imports = [
    ../../modules/boot-entries.nix
    ../../modules/closed-ports.nix
    ../../modules/deploy-access.nix
    ../../modules/disk-checks.nix
    ../../modules/disk-guard.nix
    ../../modules/first-boot-automation.nix
    ../../modules/one-way-holds.nix
    ../../modules/stale-links.nix
  ];
}

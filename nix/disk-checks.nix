# Checks the evaluated disks for what would leave a wiped machine without a system that starts. Evaluation only warns, so that
# the update of a running node is never stopped. disk-guard.nix refuses to wipe.
{ config, ... }:
{
  imports = [
    ./disk-boot.nix
    ./disk-formats.nix
    ./disk-guard.nix
    ./disk-keys.nix
    ./disk-memory.nix
    ./disk-names.nix
  ];

  warnings = map (
    problem: "${config.networking.hostName} cannot be installed: ${problem}"
  ) config.imagegen.installation.problems;
}

# Stands in for nixpkgs, which tests cannot fetch. Its systems run the programs of the host, which is a Debian.
{
  outputs = _: { lib.nixosSystem = import ./system.nix; };
}

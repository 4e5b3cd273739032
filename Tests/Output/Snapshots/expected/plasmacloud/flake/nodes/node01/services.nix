{ self, ... }:
let
  # The modules in ../../services take these as an argument, and their texts as @KEY@.
  thisNode = {
    name = "node01";
    address-lan = "192.168.100.11";
  };
  marks = map (key: "@${key}@") (builtins.attrNames thisNode);
  values = builtins.attrValues thisNode;
  fill = file: builtins.replaceStrings marks values (builtins.readFile file);
in
{
  imports = [
    ../../services/chainfire.nix
    ../../services/fiberlb.nix
    ../../services/flaredb.nix
    ../../services/flashdns.nix
    ../../services/iam.nix
    ../../services/k8shost.nix
    ../../services/lightningstor.nix
    ../../services/plasmavmc.nix
    ../../services/prismnet.nix
    ../../services/cluster-health-check.nix
    ../../services/imagegen-mounts.nix
  ];
  _module.args.thisNode = thisNode;

  environment.etc = {
    "chainfire/config.toml".text = fill ../../services/chainfire/config.toml;
    "fiberlb/config.toml".text = fill ../../services/fiberlb/config.toml;
    "flaredb/config.toml".text = fill ../../services/flaredb/config.toml;
    "flashdns/config.toml".text = fill ../../services/flashdns/config.toml;
    "iam/config.toml".text = fill ../../services/iam/config.toml;
    "k8shost/config.toml".text = fill ../../services/k8shost/config.toml;
    "lightningstor/config.toml".text = fill ../../services/lightningstor/config.toml;
    "plasmavmc/config.toml".text = fill ../../services/plasmavmc/config.toml;
    "prismnet/config.toml".text = fill ../../services/prismnet/config.toml;
    "imagegen/first-boot.json".text = builtins.readFile ./first-boot.json;
  };

  services.first-boot-automation = {
    enable = true;
    configFile = "/etc/nixos/secrets/cluster-config.json";
    executable = "/run/current-system/sw/bin/imagegen-install";
    package = self.packages.x86_64-linux.imagegen-install or null;
  };
}

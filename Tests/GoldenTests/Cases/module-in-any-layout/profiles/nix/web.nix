{ pkgs, ... }: let time = { timeZone = "unused"; }; in {
  environment.systemPackages = with pkgs; [ (vim.override { time.timeZone = "argument"; }) ];
  users.motd = ''"} ''${ ${toString { a = "}"; }.a} time.timeZone = "text";'';
  /* time.timeZone = "comment"; */ networking = { hostName="web"; defaultGateway = "10.1.0.1"; };
  system.stateVersion = "24.05"; # Did you read the comment?
  fileSystems."/" = { device = "/dev/sda1"; };
  boot.loader.grub.enable = true;
}

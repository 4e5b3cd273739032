{
  time.timeZone = "Europe/Berlin";
  users.mutableUsers = true;
  networking.useDHCP = true;
  services.openssh.settings.PermitRootLogin = "yes";
  boot.loader.systemd-boot.configurationLimit = 2;
}

# A correct server, with many modules of nixpkgs and some units and mounts of its own.
{ pkgs, ... }:
{
  networking.useNetworkd = true;
  networking.nftables.enable = true;
  security.acme = {
    acceptTerms = true;
    defaults.email = "operator@example.org";
  };
  services.fail2ban.enable = true;
  services.fstrim.enable = true;
  services.nginx = {
    enable = true;
    virtualHosts."shop.example.org" = {
      enableACME = true;
      forceSSL = true;
      locations."/".proxyPass = "http://127.0.0.1:8080";
    };
  };
  services.openssh.enable = true;
  services.postgresql.enable = true;
  services.postgresqlBackup.enable = true;
  services.prometheus.exporters.node.enable = true;
  services.redis.servers.shop.enable = true;
  services.resolved.enable = true;
  virtualisation.docker.enable = true;

  fileSystems."/srv/data" = {
    device = "/dev/disk/by-label/data";
    fsType = "ext4";
  };
  fileSystems."/srv/archive" = {
    device = "files.example.org:/archive";
    fsType = "nfs";
    options = [ "x-systemd.automount" ];
  };
  fileSystems."/srv/media" = {
    device = "files.example.org:/media";
    fsType = "nfs";
  };
  swapDevices = [
    { label = "swap"; }
    {
      device = "/srv/data/swapfile";
      size = 1024;
    }
  ];

  systemd.services.shop = {
    wantedBy = [ "multi-user.target" ];
    requires = [ "postgresql.target" ];
    after = [ "postgresql.target" ];
    unitConfig.RequiresMountsFor = "/srv/media";
    serviceConfig = {
      ExecStart = "${pkgs.coreutils}/bin/sleep infinity";
      DynamicUser = true;
    };
  };
  systemd.services.nginx = {
    wants = [ "shop.service" ];
    after = [ "shop.service" ];
  };
  systemd.services.report = {
    startAt = "daily";
    script = "echo done";
    serviceConfig.Type = "oneshot";
  };
  systemd.user.services.greeting = {
    wantedBy = [ "default.target" ];
    script = "echo hello";
    serviceConfig.Type = "oneshot";
  };
}

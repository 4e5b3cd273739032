{ lib, ... }:
{
  networking = {
    hostName = "node01";
    domain = "plasma.local";
    hostId = "8afe9ffb";
    useNetworkd = true;
    # Wins over another module's mkDefault, and yields to a plain value of yours.
    useDHCP = lib.mkOverride 900 false;
    nftables.enable = true;

    firewall = {
      enable = true;
      allowedTCPPorts = [
        80
        443
        853
        2379
        2479
        8053
        8080
      ];
      allowedUDPPorts = [ 8053 ];
      extraInputRules = ''
        ip saddr 192.168.100.0/24 ip daddr 192.168.100.11 tcp dport { 2380, 2381, 2480, 3260, 9094 } accept
        ip saddr 192.168.100.0/24 tcp dport { 8081, 8082, 8084, 8085, 8086, 10256 } accept
        ip saddr 192.168.100.0/24 ip daddr 192.168.100.11 udp dport { 4789 } accept
      '';
    };

    hosts = {
      "127.0.0.2" = lib.mkForce [ ];
      "::1" = lib.mkForce [ ];
      "192.168.100.11" = [
        "node01.plasma.local"
        "node01"
      ];
      "192.168.100.12" = [
        "node02.plasma.local"
        "node02"
      ];
      "192.168.100.13" = [
        "node03.plasma.local"
        "node03"
      ];
    };
  };

  imagegen.closedPorts = {
    tcp = [
      2380
      2381
      2480
      3260
      8081
      8082
      8084
      8085
      8086
      9094
      10256
    ];
    udp = [ 4789 ];
    exceptions = ''
      ip saddr 192.168.100.0/24 ip daddr 192.168.100.11 tcp dport { 2380, 2381, 2480, 3260, 9094 } accept
      ip saddr 192.168.100.0/24 tcp dport { 8081, 8082, 8084, 8085, 8086, 10256 } accept
      ip saddr 192.168.100.0/24 ip daddr 192.168.100.11 udp dport { 4789 } accept
    '';
  };

  systemd.network = {
    networks = {
      "10-lan" = {
        matchConfig = {
          PermanentMACAddress = "52:54:00:00:01:01";
        };
        address = [ "192.168.100.11/24" ];
        gateway = [ "192.168.100.1" ];
        dns = [ "192.168.100.1" ];
        ntp = [ "192.168.100.1" ];
        networkConfig = {
          DHCP = "no";
          IPv6AcceptRA = false;
        };
        linkConfig = {
          RequiredForOnline = "routable";
        };
      };
    };
  };
}

# NixOS's firewall filters what reaches the node's own programs. A packet whose destination is translated, as for a
# container's published port, passes it by. This closes the services' ports to such packets as well.
{ config, lib, ... }:
let
  cfg = config.imagegen.closedPorts;
  inherit (config.networking) firewall;
  lines = make: items: builtins.concatStringsSep "\n" (map make items);

  ports = lib.mkOption {
    type = lib.types.listOf lib.types.port;
    default = [ ];
    description = "Ports of services that not everyone may reach.";
  };

  # What another module opens stays open.
  opened =
    prefix: allowed:
    let
      range = one: "${toString one.from}-${toString one.to}";
      accept = protocol: map (port: "${prefix}${protocol} dport ${toString port} accept");
    in
    accept "tcp" (allowed.allowedTCPPorts ++ map range allowed.allowedTCPPortRanges)
    ++ accept "udp" (allowed.allowedUDPPorts ++ map range allowed.allowedUDPPortRanges);
  openedOn = name: opened ''iifname "${name}" '';
  openings =
    map (name: ''iifname "${name}" accept'') firewall.trustedInterfaces
    ++ opened "" firewall
    ++ builtins.concatLists (lib.mapAttrsToList openedOn firewall.interfaces);

  # Only the first chain sees the port that was asked for, and only the second whether it is forwarded. The packet's
  # priority links the two, as VPNs and container networks have divided the bits of its mark among them.
  tag = "1a6e:1";
  close = protocol: port: "${protocol} dport ${toString port} meta priority set ${tag}";
in
{
  options.imagegen.closedPorts = {
    tcp = ports;
    udp = ports;
    exceptions = lib.mkOption {
      type = lib.types.lines;
      default = "";
      description = "Rules of nftables that accept those who may reach them.";
    };
  };

  config = lib.mkIf (firewall.enable && cfg.tcp ++ cfg.udp != [ ]) {
    networking.nftables.tables.imagegen = {
      family = "inet";
      content = ''
        chain asked {
        type filter hook prerouting priority dstnat - 10; policy accept;
        ct state established,related accept
        fib daddr type != local accept
        ${lines toString openings}
        ${cfg.exceptions}
        ${lines (close "tcp") cfg.tcp}
        ${lines (close "udp") cfg.udp}
        }
        chain forwarded {
        type filter hook prerouting priority dstnat + 10; policy accept;
        meta priority ${tag} ct status dnat drop
        }
      '';
    };
  };
}

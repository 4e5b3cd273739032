{ name, address, addresses, ... }:
let
  peers = builtins.attrValues (builtins.mapAttrs (name: address: "${name}=http://${address}:2380") addresses);
in
{
  networking.hostName = name;
  systemd.services.etcd = {
    wantedBy = [ "multi-user.target" ];
    serviceConfig.ExecStart = [
      "/opt/etcd --name ${name} --data-dir /var/lib/etcd --initial-cluster ${builtins.concatStringsSep "," peers}"
      "--listen-peer-urls http://${address}:2380 --initial-advertise-peer-urls http://${address}:2380"
      "--listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://${address}:2379"
    ];
  };
  systemd.services.web = {
    wantedBy = [ "multi-user.target" ];
    script = "exec sleep infinity";
  };
}

# The systems of a generated flake. Its modules need the real nixpkgs (Tests/Output/RealNixOS compares them), so these
# are made of the units, files, packages and own modules that `build` wrote to `results`.
results:
with builtins;
let
  names = directory: if pathExists directory then attrNames (readDir directory) else [ ];
  files =
    directory:
    concatMap (
      name: if (readDir directory).${name} == "directory" then map (file: "${name}/${file}") (files (directory + "/${name}")) else [ name ]
    ) (names directory);
  forEach = list: function: listToAttrs (map (name: { inherit name; value = function name; }) list);
  has = pattern: text: length (split pattern text) > 1;

  module =
    node:
    let
      read = path: readFile (results + "/${node}/${path}");
      setting = file: pattern: head (concatLists (filter isList (split pattern (read "../flake/nodes/${node}/${file}"))));
      etc = files (results + "/${node}/files/etc");
      # The restart triggers: the files that a unit names.
      triggers = text: hashString "sha256" (toString (map (file: read "files/etc/${file}") (filter (file: has "/etc/${file}" text) etc)));
    in
    {
      imports = map (file: results + "/flake/nodes/${node}/own/${file}") (files (results + "/flake/nodes/${node}/own"));
      networking.hostName = node;
      networking.hostId = setting "network.nix" ''hostId = "([0-9a-f]+)"'';
      # A test's own module may turn this into sshd's configuration.
      services.openssh.hostKeyPath = setting "configuration.nix" ''path = "([^"]*/ssh_host_ed25519_key)"'';
      environment.etc = forEach etc (file: { text = read "files/etc/${file}"; });
      system.activationScripts.accounts = "systemd-sysusers; [ ! -e /etc/tmpfiles.d/imagegen.conf ] || systemd-tmpfiles --create imagegen.conf";
      systemd.units = forEach (names (results + "/${node}/units")) (unit: rec {
        text = "${read "units/${unit}"}[Unit]\nX-Restart-Triggers=${triggers (read "units/${unit}")}\n";
        wantedBy = filter (target: has "WantedBy=${target}" text) [ "cluster-health-check.target" "multi-user.target" "sockets.target" ]
          ++ concatLists (filter isList (split "WantedBy=([a-z-]+[.]service)" text));
      });
    };
in
forEach (names (results + "/flake/nodes")) (node: import ./system.nix { modules = [ (module node) (import ./programs.nix (results + "/flake") node) ]; })

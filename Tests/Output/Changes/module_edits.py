"""Edits to a node's own Nix files, each with the class that `diff` and `review` must give it.

test_module_edits.py checks the classes. ../RealNixOS/changes.py checks them against what NixOS makes of both sides.
"""

import dataclasses

KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4"
PASSWORD = "correct-horse"
HASH = "$6$salt$9Zx7hashOfAPassword"
HEAD = "{ config, lib, pkgs, ... }:\n"
PORTS = "networking.firewall.allowedTCPPorts"
GUEST = "isNormalUser = true;"
DISKO = """{ lib, ... }:
let size = "512M"; in
{ disko.devices.disk.main = { type = "disk"; device = "/dev/vda"; content = { type = "gpt"; partitions = {
  ESP = { inherit size; type = "EF00"; content = { type = "filesystem"; format = "vfat"; mountpoint = "/boot"; }; };
  root = { size = "100%"; content = { type = "filesystem"; format = "ext4"; mountpoint = "/"; mountOptions = [ "noatime" ]; }; };
}; }; }; }
"""


@dataclasses.dataclass(frozen=True)
class Edit:
    """`kind` is None for an edit that changes nothing. The node imports m.nix, and takes its disks from disks.nix if that exists."""

    name: str
    kind: str | None
    before: dict[str, str]
    after: dict[str, str]
    says: str = ""


def replace(name, kind, files, old, new, says=""):
    """Returns the edit that replaces a text. `files` is the text of m.nix, or the texts by file name."""
    before = files if isinstance(files, dict) else {"m.nix": files}
    assert sum(text.count(old) for text in before.values()) == 1, name
    return Edit(name, kind, before, {path: text.replace(old, new) for path, text in before.items()}, says)


def add(name, kind, setting, says=""):
    """Returns the edit that adds a setting to an empty module."""
    return Edit(name, kind, {"m.nix": HEAD + "{ }"}, {"m.nix": HEAD + f"{{ {setting} }}"}, says)


HARMLESS = [
    replace("comment", None, f"{{ {PORTS} = [ 80 ]; # web\n}}", "# web", "/* 5432 */ # boot.kernelParams"),
    replace("layout", None, f"{{ {PORTS} = [ 80 ]; }}", " = [ 80 ]; ", "=[\n\t80\n]\n;"),
    replace("crlf", None, f"{{\n{PORTS} = [ 80 ]; }}", "\n", "\r\n"),
    replace("comment-in-import", None, {"m.nix": "{ imports = [ ./sub ]; }", "sub/default.nix": f"{{ {PORTS} = [ 80 ]; }} # a"},
            "# a", "# b"),
    replace("comment-in-interpolation", None, '{ environment.etc.a.text = "${ "x" /* a */ }"; }', "/* a */", "/* b */"),
    replace("comment-in-disko", None, {"m.nix": "{ }", "disks.nix": DISKO}, "let size", "# The ESP.\nlet\n  size"),
]

CONTENT = [
    replace("time-zone", "content", f'{{ time.timeZone = "Etc/UTC"; {PORTS} = [ 80 ]; boot.kernelParams = [ "quiet" ]; }}',
            "Etc/UTC", "Europe/Paris", "sets the time zone"),
    Edit("package", "content", {"m.nix": "{ }"}, {"m.nix": "{ pkgs, ... }: { environment.systemPackages = with pkgs; [ hello ]; }"}),
]

UNCLASSIFIED = [
    add("unknown-option", "restart", "services.fstrim.interval = \"daily\";", "services.fstrim.interval changes: cannot be classified"),
    add("sandbox", "restart", "systemd.services.nscd.serviceConfig.ProtectKernelTunables = true;"),
    replace("indentation-in-string", "restart", "{ environment.etc.a.text = ''\n  a\n  b\n''; }", "  b", "    b"),
    replace("comment-in-string", "restart", "{ environment.etc.a.text = ''\n  # a\n''; }", "# a", "# b"),
    replace("uri-or-function", "restart", "{ environment.etc.a.text = builtins.typeOf (x:x); }", "x:x", "x: x"),
    replace("path-or-division", "restart", {"m.nix": "{ environment.etc.a.text = builtins.typeOf (6/3); }", "6/3": ""},
            "6/3", "6 / 3"),
    replace("module-read-as-text", "restart",
            {"m.nix": "{ imports = [ ./x.nix ]; environment.etc.a.text = builtins.readFile ./x.nix; }", "x.nix": "{ } # a"},
            "# a", "# b"),
    replace("module-as-source", "restart", "{ environment.etc.a.source = ./m.nix; } # a", "# a", "# b"),
    replace("directory-as-source", "restart", {"m.nix": "{ environment.etc.a.source = ./d; }", "d/e/x.nix": "{ } # a"}, "# a", "# b"),
    replace("line-number", "restart", "{ environment.etc.a.text = toString __curPos.line; }", "{ env", "{\nenv"),
    replace("one-of-several-variables", "restart",
            {"m.nix": f"let v = import ./v.nix; in {{ {PORTS} = v.open; services.fstrim.interval = v.trim; }}",
             "v.nix": '{ open = [ 80 ]; trim = "daily"; }'}, "daily", "monthly"),
    Edit("moved-setting", "restart", {"m.nix": '{ imports = [ ./x.nix ]; networking.firewall.allowPing = false; }', "x.nix": "{ }"},
         {"m.nix": "{ imports = [ ./x.nix ]; }", "x.nix": '{ networking.firewall.allowPing = false; }'}, "cannot be classified"),
]

PORT = [
    replace("one-line", "port", f"{{ {PORTS} = [ 80 ]; }}", "80", "80 5432", "opens tcp 5432"),
    replace("nested", "port", "{\n  networking = {\n    firewall = { allowedUDPPorts = [ 53 ]; };\n  };\n}", "53", "54", "closes udp 53"),
    replace("quoted", "port", '{ "networking".${"firewall"}."allowedTCPPorts" = [ 80 ]; }', "80", "81", "opens tcp 81"),
    replace("computed-name", "port", 'let n = "firewall"; in { networking.${n}.allowedTCPPorts = [ 80 ]; }', "80", "81"),
    replace("mk-if", "port", HEAD + f"{{ config = lib.mkIf true {{ {PORTS} = [ 80 ]; }}; }}", "80", "80 5432", "opens tcp 5432"),
    replace("mk-merge", "port", HEAD + f"{{ config = lib.mkMerge [ {{ }} (lib.mkIf true {{ {PORTS} = [ 80 ]; }}) ]; }}", "80", "81"),
    replace("mk-force", "port", HEAD + f"{{ {PORTS} = [ 80 ]; }}", "[ 80 ]", "lib.mkForce [ 80 ]"),
    replace("condition", "port", HEAD + f"{{ config = lib.mkIf false {{ {PORTS} = [ 80 ]; }}; }}", "false", "true"),
    replace("operators", "port", HEAD + f"lib.mkIf (true && !(lib ? none) || 1 >= 2) {{ {PORTS} = [ 80 ] ++ [ ]; }}", "80", "81"),
    replace("condition-in-let", "port", f"let on = false; in if on then {{ {PORTS} = [ 80 ]; }} else {{ }}", "false", "true"),
    replace("condition-on-option", "port",
            HEAD + f'{{ time.timeZone = "Etc/UTC"; {PORTS} = lib.optional (config.time.timeZone == "CET") 80; }}', "Etc/UTC", "CET"),
    replace("own-option", "port",
            {"m.nix": "{ imports = [ ./x.nix ]; my.web.on = false; }",
             "x.nix": HEAD + "let cfg = config.my.web; in { options.my.web.on = lib.mkEnableOption \"web\";\n"
                             f"config = lib.mkIf cfg.on {{ {PORTS} = [ 80 ]; }}; }}"}, "false", "true"),
    replace("module-argument", "port",
            {"m.nix": "{ imports = [ ./x.nix ]; _module.args.n = 80; }", "x.nix": f"{{ n, ... }}: {{ {PORTS} = [ n ]; }}"}, "80", "81"),
    replace("let", "port", f"let a = 80; b = [ a ];\nin {{ {PORTS} = b; }}", "80", "81"),
    replace("with", "port", f"with {{ n = 80; }}; {{ {PORTS} = [ n ]; }}", "80", "81"),
    replace("inherit", "port", "let s.allowedTCPPorts = [ 80 ]; in { networking.firewall = { inherit (s) allowedTCPPorts; }; }",
            "80", "81"),
    replace("rec", "port", f"rec {{ nix.settings.cores = 80; {PORTS} = [ nix.settings.cores ]; }}", "80", "81"),
    replace("update", "port", f"{{ {PORTS} = [ 80 ]; }} // {{ }}", "{ }", '{ networking.hosts."10.0.0.1" = [ "x" ]; }'),
    replace("function", "port", f"let open = n: {{ {PORTS} = [ n ]; }}; in {{ imports = [ (open 80) ]; }}", "80", "81"),
    replace("imported-function", "port",
            {"m.nix": "import ./x.nix { }", "x.nix": f"{{ n ? 80 }}: {{ {PORTS} = [ n ]; }}"}, "80", "81"),
    replace("json", "port", {"m.nix": HEAD + f"{{ {PORTS} = lib.importJSON ./p.json; }}", "p.json": "[80]"}, "80", "81"),
    replace("toml", "port", {"m.nix": HEAD + f"{{ {PORTS} = (lib.importTOML ./p.toml).open; }}", "p.toml": "open = [80]"}, "80", "81"),
    replace("optional-import", "port",
            {"m.nix": HEAD + "{ imports = lib.optional false ./x.nix; }", "x.nix": f"{{ {PORTS} = [ 80 ]; }}"}, "false", "true"),
    Edit("added-module", "port", {"m.nix": "{ }"}, {"m.nix": "{ imports = [ ./x.nix ]; }", "x.nix": f"{{ {PORTS} = [ 80 ]; }}"},
         "opens tcp 80"),
    Edit("deleted-module", "port", {"m.nix": "{ imports = [ ./x.nix ]; }", "x.nix": f"{{ {PORTS} = [ 80 ]; }}"}, {"m.nix": "{ }"},
         "closes tcp 80"),
    add("open-firewall", "port", "services.iperf3 = { enable = true; openFirewall = true; };"),
    replace("enable-beside-open-firewall", "port", "{ services.iperf3 = { enable = false; openFirewall = true; }; }", "false", "true"),
    replace("port-of-service", "port", "{ services.iperf3 = { enable = true; port = 5201; }; }", "5201", "5202"),
    add("rule", "port", "networking.firewall.extraInputRules = ''\n tcp dport { 81, 82 } accept\n'';", "opens tcp 81, tcp 82"),
    add("nftables", "port", 'networking.nftables.tables.t = { family = "inet"; content = "chain c { }"; };'),
    add("firewall-off", "port", "networking.firewall.enable = lib.mkForce false;"),
    add("sshd", "port", "services.openssh.settings.PasswordAuthentication = lib.mkForce true;"),
    replace("wheel", "port", f'{{ users.users.guest = {{ {GUEST} extraGroups = [ "video" ]; }}; }}', "video", "wheel"),
    replace("admins", "port", HEAD + f'{{ users.users = lib.genAttrs [ "ann" ] (_: {{ {GUEST} extraGroups = [ "wheel" ]; }}); }}',
            '"ann"', '"ann" "bob"'),
    add("password", "port", f'users.users.guest = {{ {GUEST} password = "{PASSWORD}"; }};'),
    add("hash", "port", f'users.users.root.hashedPassword = "{HASH}";'),
    replace("key-file", "port", {"m.nix": "{ users.users.root.openssh.authorizedKeys.keyFiles = [ ./k.pub ]; }", "k.pub": KEY + " a\n"},
            " a\n", " b\n"),
    add("key-in-etc", "port", f'environment.etc."ssh/authorized_keys.d/guest".text = "{KEY}";'),
    add("sudo", "port", "security.sudo.wheelNeedsPassword = false;"),
    add("doas", "port", "security.doas.enable = true;"),
    add("address-in-command", "port", 'systemd.services.a.script = "serve 0.0.0.0:8000";'),
    add("script", "port", f'systemd.services.a.script = "echo root:{PASSWORD} | chpasswd";'),
]

REBOOT = [
    add("kernel-parameter", "reboot", 'boot.kernelParams = [ "mitigations=off" ];'),
    replace("initrd", "reboot", 'let m = [ "loop" ]; in { boot = { initrd.kernelModules = m; }; }', "loop", "dm_mod"),
    add("loader", "reboot", "boot.loader.timeout = 1;"),
    add("sysctl", "reboot", 'boot.kernel.sysctl."vm.swappiness" = 1;'),
    Edit("moved-list", "reboot", {"m.nix": '{ imports = [ ./x.nix ]; boot.kernelParams = [ "a" ]; }', "x.nix": "{ }"},
         {"m.nix": "{ imports = [ ./x.nix ]; }", "x.nix": '{ boot.kernelParams = [ "a" ]; }'}),
    replace("computed-options", "reboot", HEAD + f"{{ config = lib.mkMerge (map (n: {{ {PORTS} = [ n ]; }}) [ 80 ]); }}", "80", "81",
            "cannot be classified"),
    replace("options-from-json", "reboot", {"m.nix": HEAD + "lib.importJSON ./c.json", "c.json": '{"boot": {"kernelParams": ["a"]}}'},
            '"a"', '"b"'),
    replace("foreign-import", "reboot", "{ modulesPath, ... }: { imports = [ ]; }", "[ ]", '[ "${modulesPath}/profiles/minimal.nix" ]'),
    replace("disko-mount", "reboot", {"m.nix": "{ }", "disks.nix": DISKO}, "noatime", "relatime"),
]

WIPE = [
    replace("disko-format", "wipe", {"m.nix": "{ }", "disks.nix": DISKO}, "ext4", "xfs"),
    replace("disko-size", "wipe", {"m.nix": "{ }", "disks.nix": DISKO}, "512M", "1G"),
]

EDITS = HARMLESS + CONTENT + UNCLASSIFIED + PORT + REBOOT + WIPE

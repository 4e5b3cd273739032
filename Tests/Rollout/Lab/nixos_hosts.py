"""Makes NixOS machines of the lab's hosts (`hosts.EQUIPPED`), with the real Nix and the stand-ins in nixpkgs/."""

from lab import HERE

PROFILE = "/nix/var/nix/profiles/system"
NIX = "nix --extra-experimental-features 'nix-command flakes'"


def provide_nix(lab):
    lab.program("nix", f'exec "{HERE}/nix" "$@"')


def install(lab, flake, nodes=None):
    """Leaves each host as nixos-install would, and boots it. `flake` is a directory of the project with its configuration."""
    provide_nix(lab)
    nodes = nodes or list(lab.nodes)
    for node in nodes:
        toplevel = f".#nixosConfigurations.{node}.config.system.build.toplevel"
        system = lab.run(f"""cd {flake}; {NIX} build --no-link {toplevel}; system=$({NIX} eval --raw {toplevel})
            nix-store --store $LAB/nix --export $(nix-store --store $LAB/nix -qR $system) >{lab.hosts.root(node)}/tmp/system
            echo $system""").split()[-1]
        lab.on(node, f"""set -e; rm /sbin/init; cat >/sbin/init; chmod +x /sbin/init
            groupadd -rf kvm; touch /etc/NIXOS; rm /etc/os-release; echo 'ID=nixos' >/etc/os-release
            mkdir -p /etc/nix /usr/local/lib/systemd; printf 'substituters =\\nbuild-users-group =\\n' >/etc/nix/nix.conf
            cp -a /etc/systemd/system /usr/local/lib/systemd; rm -r /etc/systemd/system
            nix-store --import </tmp/system; nix-env -p {PROFILE} --set {system}; {system}/bin/switch-to-configuration boot""",
               text=(HERE / "nixpkgs/boot").read_text())
        put_boot_on(lab, node, "part ext4")
    lab.power_cycle(*nodes)


def put_boot_on(lab, node, device):
    """Hosts have no disks, so lsblk is told the type and file system of /boot. It prints the columns that are asked for."""
    kind, file_system = device.split()
    lab.on(node, "cat >/usr/local/bin/lsblk; chmod +x /usr/local/bin/lsblk", text=f"""#!/bin/sh
        /usr/bin/lsblk "$@" >/dev/null || exit
        for columns; do :; done
        stat -c "$(echo "$columns" | sed 's/MAJ:MIN/%Hd:%Ld/; s/FSTYPE/{file_system}/; s/TYPE/{kind}/; y/,/ /')" /boot/grub""")


def systems(lab):
    """What each node runs, which must also be what it boots."""
    listing = f"readlink -f /run/current-system {PROFILE}; grep -m 1 -oP 'init=\\K\\S+(?=/init)' /boot/grub/grub.cfg"
    found = [lab.on(node, listing).split() for node in lab.nodes]
    assert all(len(set(paths)) == 1 for paths in found), found
    return [paths[0] for paths in found]

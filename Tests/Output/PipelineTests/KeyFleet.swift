import Digests

@testable import Profiles

/// A fleet that has what the examples of the key table refer to, and none of their values.
struct KeyFleet {
  static let debian = "target: {distribution: debian, version: \"13\"}\nfirewall: false\n"
  static let disk =
    "disk: {layout: lvm, device: /dev/disk/by-id/virtio-a, size: 400GiB, volumes: {root: 50GiB, data: 200GiB}}\n"
  static let publicKey =
    "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 other@example"

  private let node: String
  private var known: [String: TextFleet] = [:]

  /// - Parameter node: The settings that make the kind of node.
  init(node: String) { self.node = node }

  /// The fleet without a key's example, and with it.
  mutating func pair(for key: ProfileKey) throws -> (without: TextFleet, with: TextFleet) {
    let name = key.description
    var context = Self.contexts.last { name == $0.key || name.hasPrefix($0.key + ".") }?.value ?? ""
    // Fleets have keys with the same names.
    if key.place == .service, name.hasPrefix("repositories.") { context = Self.ownRepository }
    var lines = key.snippet.split(separator: "\n").map(String.init)
    if let value = Self.values[name], let last = lines.popLast() {
      lines.append(last.prefix { $0 != ":" } + ": " + value)
    }
    // A plain list may not drop an inherited service.
    if name == "services" { lines = ["services=: [store]"] }
    if name == "secrets.NAME.names" { lines = ["secrets:", "  site:"] + lines.suffix(1) }
    // The context has the layout.
    if key.path[0] == "disk", name != "disk.layout" { lines.removeAll { $0 == "  layout: lvm" } }
    // That service has the source of its image.
    if context == Self.boxed, key.path[0] == "container" { lines = ["container:"] + lines.suffix(1) }
    // A member of a cluster can have no twin.
    let service: String = name == "try-first" ? "cache" : context == Self.boxed ? "box" : "store"
    if key.place == .service { lines = ["override:", "  \(service):"] + lines.map { "    " + $0 } }
    let text = lines.joined(separator: "\n")
    let without = try known[context] ?? fleet(context: context)
    known[context] = without
    return (
      without,
      try key.place == .fleet ? fleet(context: context, fleet: text) : fleet(context: context, key: text)
    )
  }

  private func fleet(context: String, fleet: String = "", key: String = "") throws -> TextFleet {
    var files = Self.base
    files["own/fleet.yaml"] =
      "uses: ../base\n" + fleet + (fleet.hasPrefix("fleet:") ? "" : "\nfleet: {schema: 1}")
    files["own/nodes/node01.yaml"] = "node: node01\nroles: [all, kind, context, key]"
    for (role, text) in ["kind": node, "context": context, "key": key] {
      files["own/roles/\(role).yaml"] = "role: \(role)\n" + text
    }
    return try TextFleet(files)
  }

  private static let program = "#!/bin/sh"
  private static let digest = SHA256.digest(of: Array((program + "\n").utf8))
  private static let pin = """
    rev: de5708739256238fb912c62f03988815db89ec9a, last-modified: 1768920986, \
    nar-hash: sha256-CNzzBsRhq7gg4BMBuTDObiWDH/rFYHEuDRVOwCcwXw4=
    """

  private static func armour(_ text: String) -> String {
    "-----BEGIN PGP PUBLIC KEY BLOCK-----\n\n\(text)\n-----END PGP PUBLIC KEY BLOCK-----"
  }

  private static let base: [String: String] = [
    "base/fleet.yaml": """
    fleet: {schema: 1, name: base, imagegen: 0.6.0}
    release: {version: 1.0.0, sequence: 7, epoch: 2026-06-06}
    networks: {lan: {cidr: 192.168.100.0/23, gateway: 192.168.99.1, on-link: true}}
    authorities: {cluster: {key: ecdsa-p384}, second: {}}
    secrets: {admin: {kind: hex32}, other: {kind: hex32}, disk-passphrase: {kind: password},
      site: {kind: given-certificate}, console: {kind: given}, bmc: {kind: given}, ipmi: {kind: given}}
    groups: {store: {service: store, voters: [node01, node02, node03]}}
    inputs:
      nixpkgs: {github: NixOS/own, ref: nixos-25.11-small, \(pin)}
      disko: {github: nix-community/disko, \(pin)}
    cluster-config: {primary: store, groups: [store]}
    repositories: {own: {url: "https://old.example/debian", suite: stable, key: keys/old.asc}}
    """,
    "base/roles/all.yaml": """
    role: all
    services: [store, cache]
    mode: bootstrap
    mac: "52:54:00:00:02:02"
    addresses: {lan: 192.168.100.21}
    access: {authorized-keys: [\(publicKey)]}
    """,
    "base/roles/peer.yaml":
      "role: peer\nmac: null\ntarget: {distribution: debian, version: '12'}\noutputs: [units]\nfirewall: false",
    "base/services/store.yaml": """
    service: store
    parameters: {replicas: {type: string, default: "2"}}
    program: {server: {nix: "self#server", payload: payloads/server, sha256: \(digest)}}
    command: [{program: server}]
    start: {type: simple}
    user: keeper
    ports: {api: {tcp: 7000, from: [peers]}, admin: {tcp: 7001}, raft: {tcp: 7002, from: [peers]}, peers: {tcp: 7003},
      dns: {udp: 7004}}
    state: {data: 1GiB}
    credentials: {tls: {certificate: cluster}}
    environment-file: {path: /etc/store/variables, entries: {LOG_LEVEL: info}}
    files: {config: {json: {replicas: {parameter: replicas}}}}
    health: {live: {http: admin}, ready: {http: admin}}
    join: {post: /join, json: {a: 1}}
    setup: {post: /first, json: {a: 1}}
    tasks: {backup: {script: "true"}}
    """,
    "base/services/cache.yaml": """
    service: cache
    program: {main: {path: /usr/bin/cache, nix: "nixpkgs#cache"}}
    command: [{program: main}]
    """,
    "base/services/box.yaml": "service: box\ncontainer: {from: box}\nstate: {data: 1GiB}",
    "base/nodes/node02.yaml":
      "node: node02\nroles: [all, peer]\naddresses: {lan: 192.168.100.22}",
    "base/nodes/node03.yaml":
      "node: node03\nroles: [all, peer]\naddresses: {lan: 192.168.100.23}",
    "base/payloads/server": program, "base/payloads/store": program,
    "own/facter/node01.json": """
    {"version": 1, "system": "x86_64-linux", "hardware": {"disk": [{"unix_device_names": ["/dev/disk/by-id/virtio-a"]}]}}
    """,
    "own/app/server": program, "own/app/tests/a": "a", "own/other/server": program + " -e",
    "own/shop.ini": "[shop]",
    "base/keys/old.asc": armour("mANvbGQ="), "own/keys/old.asc": armour("mANvbGQ="),
    "own/keys/apt.asc": armour("mANuZXc="),
    "own/nix/postgresql.nix": "{ }", "own/nix/node01.nix": "{ }",
  ]

  private static let ownSource =
    "override: {store: {program: {server: {payload: null, sha256: null, source: app, executable: server}}}}"

  private static let builtProgram = ownSource.replacing(
    "server}}}}", with: "server, build: {command: [a], output: a}}}}}")
  private static let builtFile =
    "override: {store: {files: {config: {json: null, source: app, build: {command: [a], output: a}}}}}"

  private static let ownRepository =
    "override: {store: {repositories: {own: {url: 'https://old.example/debian', suite: stable, key: keys/old.asc}}}}"

  private static let boxed: String = "services+: [box]"

  /// A role that a key and the keys below it need beside the base. The last that matches counts.
  private static let contexts: KeyValuePairs<String, String> = [
    "disk": disk,
    "disk.encryption": """
    disk:
      layout: lvm
      device: /dev/disk/by-id/virtio-a
      size: 400GiB
      volumes: {root: 50GiB}
      encryption: {secret: other}
    """,
    "disk.unlock": """
    disk:
      layout: lvm
      device: /dev/disk/by-id/virtio-a
      size: 400GiB
      volumes: {root: 50GiB}
      encryption: {secret: other}
      unlock: {ways: [ssh]}
    """,
    "disk.swap": """
    disk:
      layout: lvm
      device: /dev/disk/by-id/virtio-a
      size: 400GiB
      volumes: {root: 50GiB}
      swap: {size: 16GiB}
    """,
    "disk.tmpfs": """
    disk:
      layout: lvm
      device: /dev/disk/by-id/virtio-a
      size: 400GiB
      volumes: {root: 50GiB}
      tmpfs: {/tmp: {size: 1GiB}}
    """,
    "disk.disks": """
    disk:
      layout: custom
      volumes: null
      device: /dev/disk/by-id/virtio-a
      size: 400GiB
      partitions: {ESP: {size: 1GiB, type: esp, format: vfat, mount: /boot/efi}, root: {size: 50GiB, format: ext4, mount: /}}
      disks: {second: {device: /dev/disk/by-id/virtio-b, size: 300GiB, format: xfs, mount: /data}}
    """,
    "disk.disks.NAME.label": """
    disk:
      layout: lvm
      device: /dev/disk/by-id/virtio-a
      size: 400GiB
      volumes: {root: 50GiB}
      disks: {second: {device: /dev/disk/by-id/virtio-b, size: 300GiB, volumes: {backup: rest}}}
    """,
    "disk.disks.NAME.volumes": """
    disk:
      layout: lvm
      device: /dev/disk/by-id/virtio-a
      size: 400GiB
      volumes: {root: 50GiB}
      disks: {second: {device: /dev/disk/by-id/virtio-b, size: 300GiB, volumes: {backup: {size: 9GiB, mount: /data}}}}
    """,
    "disk.disks.NAME.partitions": """
    disk:
      layout: custom
      volumes: null
      device: /dev/disk/by-id/virtio-a
      size: 400GiB
      partitions: {ESP: {size: 1GiB, type: esp, format: vfat, mount: /boot/efi}, root: {size: 50GiB, format: ext4, mount: /}}
      disks: {second: {device: /dev/disk/by-id/virtio-b, size: 300GiB, partitions: {data: {size: 9GiB, format: xfs, mount: /data}}}}
    """,
    "disk.disks.NAME.subvolumes": """
    disk:
      layout: custom
      volumes: null
      device: /dev/disk/by-id/virtio-a
      size: 400GiB
      partitions: {ESP: {size: 1GiB, type: esp, format: vfat, mount: /boot/efi}, root: {size: 50GiB, format: ext4, mount: /}}
      disks: {second: {device: /dev/disk/by-id/virtio-b, size: 300GiB, format: btrfs, subvolumes: {/root: {mount: /data}}}}
    """,
    "disk.disks.NAME.swap": """
    disk:
      layout: custom
      volumes: null
      device: /dev/disk/by-id/virtio-a
      size: 400GiB
      partitions: {ESP: {size: 1GiB, type: esp, format: vfat, mount: /boot/efi}, root: {size: 50GiB, format: ext4, mount: /}}
      disks: {second: {device: /dev/disk/by-id/virtio-b, size: 300GiB, swap: {priority: 1}}}
    """,
    "disk.disks.NAME.luks": """
    disk:
      layout: custom
      volumes: null
      device: /dev/disk/by-id/virtio-a
      size: 400GiB
      partitions: {ESP: {size: 1GiB, type: esp, format: vfat, mount: /boot/efi}, root: {size: 50GiB, format: ext4, mount: /}}
      disks: {second: {device: /dev/disk/by-id/virtio-b, size: 300GiB, luks: {secret: other, format: xfs, mount: /data}}}
    """,
    "disk.partitions": """
    disk:
      layout: custom
      volumes: null
      device: /dev/disk/by-id/virtio-a
      size: 400GiB
      partitions: {ESP: {size: 1GiB, type: esp, format: vfat, mount: /boot/efi}, root: {size: 50GiB, format: ext4, mount: /}}
    """,
    "disk.arrays": """
    disk:
      layout: custom
      volumes: null
      device: /dev/disk/by-id/virtio-a
      size: 400GiB
      partitions: {ESP: {size: 1GiB, type: esp, format: vfat, mount: /boot/efi}, root: {size: 50GiB, format: ext4, mount: /}, a: {size: 90GiB, array: system}}
      disks: {second: {device: /dev/disk/by-id/virtio-b, size: 300GiB, array: system}}
      arrays: {system: {level: raid0, format: xfs, mount: /data}}
    """,
    "disk.groups": """
    disk:
      layout: custom
      volumes: null
      device: /dev/disk/by-id/virtio-a
      size: 400GiB
      partitions: {ESP: {size: 1GiB, type: esp, format: vfat, mount: /boot/efi}, root: {size: 50GiB, format: ext4, mount: /}, a: {size: rest, group: vg0}}
      groups: {vg0: {vg0: {size: 9GiB, format: xfs, mount: /data}}}
    """,
    "disk.pools": """
    disk:
      layout: custom
      volumes: null
      device: /dev/disk/by-id/virtio-a
      size: 400GiB
      partitions: {ESP: {size: 1GiB, type: esp, format: vfat, mount: /boot/efi}, root: {size: 50GiB, format: ext4, mount: /}, a: {size: rest, pool: tank}}
      pools: {tank: {datasets: {root: {mount: /data}}, volumes: {swap: {size: 9GiB}}}}
    """,
    "links": """
    mac: null
    addresses: null
    links:
      up: {mac: '52:54:00:00:03:01'}
      other: {mac: '52:54:00:00:03:02'}
      lan: {mac: '52:54:00:00:02:02', addresses: {lan: 192.168.100.21}}
    """,
    "links.NAME.interface": """
    mac: null
    addresses: null
    outputs: [units, files, extra-files, bundle]
    links:
      lan: {interface: eno1, addresses: {lan: 192.168.100.21}}
    """,
    "links.NAME.bond": """
    mac: null
    addresses: null
    links:
      up: {mac: '52:54:00:00:03:01'}
      other: {mac: '52:54:00:00:03:02'}
      lan: {bond: ['52:54:00:00:02:02'], addresses: {lan: 192.168.100.21}}
    """,
    "links.NAME.mode": """
    mac: null
    addresses: null
    links:
      up: {mac: '52:54:00:00:03:01'}
      other: {mac: '52:54:00:00:03:02'}
      lan: {bond: ['52:54:00:00:01:01', '52:54:00:00:01:02'], addresses: {lan: 192.168.100.21}}
    """,
    "links.NAME.vlan": """
    mac: null
    addresses: null
    links:
      up: {mac: '52:54:00:00:03:01'}
      other: {mac: '52:54:00:00:03:02'}
      lan: {vlan: 20, on: up, addresses: {lan: 192.168.100.21}}
    """,
    "links.NAME.on": """
    mac: null
    addresses: null
    links:
      up: {mac: '52:54:00:00:03:01'}
      other: {mac: '52:54:00:00:03:02'}
      lan: {vlan: 20, on: up, addresses: {lan: 192.168.100.21}}
    """,
    "links.NAME.bridge": """
    mac: null
    addresses: null
    links:
      up: {mac: '52:54:00:00:03:01'}
      other: {mac: '52:54:00:00:03:02'}
      lan: {bridge: [up], addresses: {lan: 192.168.100.21}}
    """,
    "power": "power: {protocol: ipmi, address: 10.0.9.12, user: root, secret: ipmi}",
    "power.system": "power: {protocol: redfish, address: 10.0.9.12, user: root, secret: ipmi}",
    "firewall": "firewall: false", "machine.virtual": "machine: {virtual: false}",
    "start.notifies": "override: {store: {start: {type: notify}}}",
    "ports.NAME.socket": "override: {store: {ports: {api: {socket: false}}}}",
    "start.pid-file": "override: {store: {start: {type: forking}}}",
    "credentials.NAME.paths":
      "override: {store: {credentials: {tls: {paths: {certificate: /etc/a, key: /etc/b, authority: /etc/c}}}}}",
    "secrets.NAME.names": "override: {store: {credentials: {site: {certificate: site}}}}",
    "sandbox.except": "override: {store: {sandbox: {except: {PrivateDevices: {value: 'false', reason: a}}}}}",
    "files.NAME.toml": "override: {store: {files: {config: {json: null, toml: {a: 1}}}}}",
    "files.NAME.env": "override: {store: {files: {config: {json: null, env: {A: b}}}}}",
    "files.NAME.source": "override: {store: {files: {config: {json: null, source: nix/node01.nix}}}}",
    "container.entrypoint": boxed, "container.user": boxed, "container.capabilities": boxed,
    "container.init": boxed, "state.NAME.at": boxed,
    "program.NAME.source": ownSource, "program.NAME.exclude": ownSource,
    "program.NAME.build": builtProgram, "program.NAME.public": builtProgram,
    "files.NAME.build": builtFile, "files.NAME.public": builtFile,
    "files.NAME.exclude": "override: {store: {files: {config: {json: null, source: app}}}}",
    "files.NAME.url":
      "override: {store: {files: {config: {json: null, url: 'https://old.example/a', sha256: \(digest)}}}}",
    "files.NAME.link": "override: {store: {files: {config: {json: null, path: /etc/a/b, link: c}}}}",
    "access.users": "access: {users: {editor: {keys: [\(publicKey)]}}}",
    "files.NAME.text": "override: {store: {files: {config: {json: null, text: a}}}}",
    "ports.NAME.udp": "override: {store: {join: {to: leader.admin}, setup: {port: admin}}}",
    "health.live.dns": "override: {store: {health: {live: {dns: dns, name: a.example}}}}",
    "health.live.name": "override: {store: {health: {live: {dns: dns, name: a.example}}}}",
    "health.live.answer": "override: {store: {health: {live: {dns: dns, name: a.example}}}}",
    "health.ready.dns": "override: {store: {health: {ready: {dns: dns, name: a.example}}}}",
    "health.ready.name": "override: {store: {health: {ready: {dns: dns, name: a.example}}}}",
    "health.ready.answer": "override: {store: {health: {ready: {dns: dns, name: a.example}}}}",
    "health.leader": "override: {store: {health: {leader: {http: admin}}}}",
    "health.leader.dns": "override: {store: {health: {leader: {dns: dns, name: a.example}}}}",
    "health.leader.name": "override: {store: {health: {leader: {dns: dns, name: a.example}}}}",
    "health.leader.answer": "override: {store: {health: {leader: {dns: dns, name: a.example}}}}",
  ]

  /// Values in place of examples that do not fit the base, or that it already has.
  private static let values: [String: String] = [
    "groups": "{store: {voters: [node02, node01, node03]}}",
    "groups.NAME.voters": "[node02, node01, node03]",
    "disk.size": "500GiB", "disk.generations": "3", "disk.generation-size": "32MiB",
    "disk.disks.NAME.luks.more-secrets": "[admin]", "target": "{systemd: 250}",
    "disk.layout": "single-ext4", "disk.partitions.NAME.type": "bios-boot", "mode": "join",
    "target.nixos": "'25.05'",
    "target.distribution": "ubuntu", "credentials.NAME.certificate": "second",
    "cluster-config.path": "/etc/cluster.json", "cluster-config.primary": "none",
    "cluster-config.groups": "[none]",
    "groups.NAME.service": "none", "networks.NAME.on-link": "false",
    "repositories": "{own: {url: 'https://new.example/debian', suite: stable, key: keys/apt.asc}}",
    "repositories.NAME.suite": "testing",
    "requires": "[cache]",
    "environment": "{COLOUR: red}",
    "files": "{more: {text: a}}",
    "files.NAME.source": "shop.ini", "program.NAME.source": "other", "files.NAME.exclude": "[tests]",
    "files.NAME.mode": "'0444'",
    "links.NAME.addresses": "{lan: 192.168.100.11}",
    "links.NAME.vlan": "30",
    "links.NAME.on": "other",
    "links.NAME.bridge": "[other]",
    "sandbox.preset": "application",
    "sandbox": "{preset: application}",
    "health.live.dns": "admin",
    "health.ready.dns": "admin",
    "health.leader.dns": "admin",
    "initial-peers": "{store: [node03, node02, node01]}",
  ]
}

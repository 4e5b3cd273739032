import Digests
import Host
import Requirements
import Testing

/// Profiles that pass `check` give nodes that start and reach each other, or are refused at their line.
@Suite struct ComingUpTests {
  /// The nodes a and b with one service. Each text adds to its file.
  private struct Lab {
    var networks = "{lan: {cidr: 10.0.0.0/24, gateway: 10.0.0.1}, back: {cidr: 10.1.0.0/24}}"
    var addresses = ["{lan: 10.0.0.11, back: 10.1.0.11}", "{lan: 10.0.0.12, back: 10.1.0.12}"]
    var isNixOS = false
    var program = "{path: /usr/bin/s, nix: \"nixpkgs#hello\"}"
    var arguments = "--serve"
    var port = "{tcp: 2380, from: [peers]}"
    var service = ""
    var node = ""
    var otherServices = "[s]"
    var files: [String: String] = [:]

    /// What `build` says, and the files of a that are asked for.
    func build(_ paths: String...) throws -> (said: String, files: String) {
      let key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4"
      let target = isNixOS ? "{nixos: \"25.11\"}" : "{distribution: debian, version: \"12\"}"
      let disk =
        isNixOS && !node.contains("disk:")
        ? "disk: {layout: single-ext4, \(Self.disk), volumes: {root: rest}}" : ""
      let own = [
        "fleet.yaml": """
        fleet: {schema: 1, name: f, imagegen: 0.6.0}
        release: {version: 0.1.0, sequence: 1, epoch: 2026-01-01}
        networks: \(networks)
        secrets: {disk: {kind: password}}
        \(isNixOS ? "inputs: {nixpkgs: {github: NixOS/nixpkgs, ref: nixos-25.11}}" : "")
        defaults: {firewall: true, access: {authorized-keys: [\(key)]}}
        """,
        "services/s.yaml": """
        service: s
        program: {server: \(program)}
        command: [{program: server}, \(arguments)]
        ports: {raft: \(port)}
        \(service)
        """,
        "nodes/a.yaml": """
        node: a
        target: \(target)
        mac: "02:00:00:00:00:01"
        services: [s]
        addresses: \(addresses[0])
        \(disk)
        \(node)
        """,
        "nodes/b.yaml": """
        node: b
        target: {distribution: debian, version: "12"}
        services: \(otherServices)
        addresses: \(addresses[1])
        """,
      ]
      return try Workplace.with { place in
        for (path, text) in files.merging(own.mapValues { $0 + "\n" }, uniquingKeysWith: { $1 }) {
          let file = "\(place.folder)/f/\(path)"
          try HostFile.makeDirectories(WorkingFolder.parent(of: file), mode: 0o755)
          try HostFile.write(Array(text.utf8), to: file, mode: 0o755)
        }
        let outcome = try place.run("build", "--all", "--profiles", "f")
        return (
          outcome.errors, try outcome.status == 0 ? paths.map { try place.text("out/f/" + $0) }.joined() : ""
        )
      }
    }

    static let disk = "device: /dev/disk/by-id/ata-A, size: 100GiB"
  }

  private static let (unit, firewall) = ("a/units/s.service", "a/files/etc/imagegen/firewall.nft")
  private static let configuration = "flake/nodes/a/configuration.nix"
  private static let peers = "{each: s, except: self, port: raft, as: \"{host}:{port}\"}"

  @Test func `a peer's name leads to the network that its port listens in`() throws {
    var lab = Lab(arguments: Self.peers, port: "{tcp: 2380, network: back, from: [peers]}")
    let built = try lab.build("a/files/etc/hosts")
    #expect(built.files.contains("10.1.0.12") && !built.files.contains("10.0.0.12"), "\(built)")
    lab.arguments = Self.peers.replacing("except", with: "over: lan, except")
    #expect(try lab.build().said.contains("listens in network back, not in lan"))
  }

  @Test func `a port that one node closes is refused to its callers`() throws {
    let lab = Lab(arguments: Self.peers, node: "override: {s: {ports: {raft: {tcp: 2380, from: [local]}}}}")
    #expect(try lab.build().said.contains("only accepts connections from its own node"))
  }

  @Test func `nodes in routed networks of one site are peers`() throws {
    var lab = Lab(
      networks:
        "{r1: {cidr: 10.0.1.0/24, gateway: 10.0.1.1, site: dc}, r2: {cidr: 10.0.2.0/24, gateway: 10.0.2.1, site: dc}}",
      addresses: ["{r1: 10.0.1.11}", "{r2: 10.0.2.12}"], arguments: Self.peers)
    let built = try lab.build("a/files/etc/hosts", Self.firewall)
    #expect(built.files.contains("10.0.2.12") && built.files.contains("ip saddr 10.0.2.0/24"), "\(built)")
    lab.networks = lab.networks.replacing("gateway: 10.0.2.1, ", with: "")
    #expect(try lab.build().said.contains("no route to 10.0.1.0/24"))
  }

  @Test func `the firewall lets in the fleet's nodes in a network without a block`() throws {
    let lab = Lab(
      networks: "{pub: {}}", addresses: ["{pub: 88.99.11.5}", "{pub: 95.216.1.9}"], otherServices: "[]")
    #expect(try lab.build(Self.firewall).files.contains("ip saddr 95.216.1.9 tcp dport { 2380 } accept"))
  }

  @Test func `networks that would lead nowhere are reported`() throws {
    let labs = [
      "cannot carry packets": Lab(
        networks: "{pub: {gateway: \"fe80::1\"}}", addresses: ["{pub: 88.99.11.5}", "{pub: 88.99.11.6}"]),
      "to the one that DHCP gives it": Lab(
        networks: "{pub: {}, lan: {cidr: 10.0.0.0/24, gateway: 10.0.0.1}}",
        addresses: ["{pub: dhcp, lan: 10.0.0.11}", "{lan: 10.0.0.12}"]),
      "starts without IPv6": Lab(
        networks: "{six: {cidr: \"fd00::/64\"}}", addresses: ["{six: \"fd00::11\"}", "{six: \"fd00::12\"}"],
        node: "networkd: true\nsysctl: {net.ipv6.conf.all.disable_ipv6: 1}"),
      "already used by sshd": Lab(port: "{tcp: 22, from: [peers]}"),
    ]
    for (message, lab) in labs { #expect(try lab.build().said.contains(message)) }
  }

  @Test func `a command keeps repeated words, and gets an argument for each option of a list`() throws {
    let lab = Lab(
      arguments: "--label, a, {each: s, port: raft, as: \"--peer={name}\"}",
      node: "override: {s: {command+: [--label, b]}}")
    #expect(try lab.build(Self.unit).files.contains("--label a --peer=a --peer=b --label b\n"))
  }

  @Test func `a file's values keep their types, and quotes keep a table from being a reference`() throws {
    var lab = Lab(
      service: """
        parameters: {tls: {type: boolean, default: false}, pin: {type: string, default: "12"}, rate: {type: number, default: 0.5}}
        files:
          config:
            path: /etc/s.toml
            toml: {tls: {parameter: tls}, pin: {parameter: pin}, rate: {parameter: rate}, log: {file: "stdout"}}
        """)
    let built = try lab.build("a/files/etc/s.toml")
    for line in ["tls = false", "pin = \"12\"", "rate = 0.5", "file = \"stdout\""] {
      #expect(built.files.contains(line), "\(built)")
    }
    lab.service = "files: {config: {toml: {peers: {each: s, port: raft, as: \"{name}\", joim: \",\"}}}}"
    #expect(try lab.build().said.contains("did you mean join?"))
  }

  @Test func `a root in memory is not world-writable, and has its password at activation`() throws {
    let lab = Lab(
      isNixOS: true,
      node: """
        disk: {layout: lvm, \(Lab.disk), tmpfs: {/: 1GiB}, volumes: {nix: 40GiB, keep: {size: rest, mount: /persist}}}
        secrets-directory: /persist/secrets
        access: {password-hash: "$6$example$\(String(repeating: "a", count: 86))"}
        """)
    let built = try lab.build("flake/nodes/a/hardware.nix", "flake/nodes/a/disko.nix")
    #expect(built.files.contains("\"mode=755\""), "\(built)")
    #expect(built.files.contains("fileSystems.\"/persist\".neededForBoot = true;"))
  }

  @Test func `an own module leaves GRUB on both disks of a mirror`() throws {
    let lab = Lab(
      isNixOS: true,
      node: """
        disk: {layout: mirror, firmware: both, \(Lab.disk), volumes: {root: rest}, disks: {second: {device: /dev/disk/by-id/ata-B, size: 100GiB}}}
        nix: own.nix
        """, files: ["own.nix": "{ services.fstrim.enable = true; }\n"])
    let built = try lab.build(Self.configuration)
    #expect(built.files.contains("ata-A") && built.files.contains("ata-B"), "\(built)")
  }

  @Test(.requires(.nix))
  func `a disko file is parsed, brings its imports, and decides where the loader goes`() throws {
    var lab = Lab(
      isNixOS: true, node: "disk: disks.nix",
      files: [
        "disks.nix":
          "{ disko.devices.disk.main = { device = \"/dev/sda\"; content = import ./gpt.nix; }; }\n",
        "gpt.nix": "{ partitions.ESP = { type = \"EF00\"; content.mountpoint = \"/boot/efi\"; }; }\n",
      ])
    let built = try lab.build(Self.configuration, "flake/nodes/a/disko.nix", "flake/nodes/a/own/gpt.nix")
    #expect(built.files.contains("./own/disks.nix"), "\(built)")
    #expect(built.files.contains("efiSysMountPoint = lib.mkDefault \"/boot/efi\""))
    lab.files["gpt.nix"] = "{ partitions.boot.type = \"EF02\"; }\n"
    #expect(try lab.build().said.contains("has no ESP"))
    lab.files["gpt.nix"] = "{ partitions = ; }\n"
    #expect(try lab.build().said.contains("gpt.nix"))
  }

  @Test(arguments: [
    ("#!/bin/bash\n", "pkgs.bash"), ("#!/usr/bin/env python3\n", "pkgs.python3"),
    (
      "\u{7f}ELF\u{2}\u{1}" + String(repeating: "\0", count: 12) + ">" + String(repeating: "\0", count: 50)
        + "/lib64/ld-linux", #""required""#
    ),
  ])
  func `a payload gets its interpreter from nixpkgs`(payload: String, line: String) throws {
    let digest = SHA256.digest(of: Array(payload.utf8))
    let lab = Lab(
      isNixOS: true, program: "{nix: \"self#s\", payload: payloads/s, sha256: \(digest)}",
      files: ["payloads/s": payload])
    let built = try lab.build("flake/fleet.json", "flake/services/s.nix")
    #expect(built.files.contains(line), "\(built)")
  }

  @Test(arguments: [
    ("by-id/mmc-SD16G_0x1", "sdhci_pci"), ("by-path/pci-0000:04:00.0-fc-0x500a0981-lun-0", "qla2xxx"),
  ])
  func `the initrd has the driver that a disk's name calls for`(device: String, driver: String) throws {
    let disk =
      "disk: {layout: single-ext4, device: \"/dev/disk/\(device)\", size: 100GiB, volumes: {root: rest}}"
    let hardware = "flake/nodes/a/hardware.nix"
    #expect(try Lab(isNixOS: true, node: disk).build(hardware).files.contains(driver))
    #expect(try !Lab(isNixOS: true).build(hardware).files.contains(driver))
  }

  @Test func `a disko file without a list of disks is held to those that arming shows`() throws {
    let file = #"{ disko.devices.disk.main.device = "/dev/disk/by-id/ata-A"; }"#
    let lab = Lab(isNixOS: true, node: "disk: disks.nix", files: ["disks.nix": file])
    #expect(
      try lab.build("flake/nodes/a/hardware.nix").files.contains(
        #"armedDevices = [ "/dev/disk/by-id/ata-A" ];"#))
  }
}

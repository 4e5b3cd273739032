import Bundles
import Host
import InstallerCalls
import Requirements
import Testing

@testable import Installer

/// Tests `check` on a running NixOS node, whose service already listens on its port.
@Suite struct NixOSCheckTests {
  typealias Change = @Sendable (Demo, inout BundleManifest) throws -> Void

  /// Each change to the node or to the manifest, with the rule that refuses it.
  static let changes: [(NodeRule?, Change)] = [
    (nil, { _, _ in }),
    (.diskLayout, { demo, _ in try demo.put("/dev/vda2 /srv ext4 rw 0 0\n", at: "proc/1/mounts") }),
    (.diskLayout, { demo, _ in try demo.put("/dev/vda1 / xfs rw 0 0\n", at: "proc/1/mounts") }),
    (.diskLayout, { _, manifest in manifest.mounts[0].bytes = 1 << 60 }),
    (.port, { demo, _ in try demo.put("0::/system.slice/other.service\n", at: "proc/1/cgroup") }),
    (.kernel, { _, manifest in manifest.kernelModules = ["wireguard"] }),
    (.account, { _, manifest in manifest.users = [BundleManifest.User(name: "absent", isMade: true)] }),
    (.command, { demo, _ in try HostFile.removeTree(demo.root + "/nix/store/demo") }),
    // Bundles from before 0.6.0 have no requirements for NixOS.
    (nil, { _, manifest in manifest.nixOSRequirements = nil }),
    (
      .command,
      { demo, manifest in
        manifest.nixOSRequirements = nil
        try HostFile.removeTree(demo.root + "/nix/store/demo")
      }
    ),
  ]

  @Test(.requires(.openSSL), arguments: changes.indices)
  func `a running node is compared with its bundle`(index: Int) throws {
    let (rule, change) = Self.changes[index]
    try Demo.with { demo in
      try layOutRunningSystem(in: demo)
      var draft = makeDraft()
      try change(demo, &draft.manifest)
      let calls = LabCalls()
      calls.running = demo.root
      calls.answer = { _ in NodeRun(status: 2, output: []) }
      let bundle = try demo.write(draft.bytes(demo.signer), "nixos")
      let outcome = demo.run("check", bundle, calls: calls, root: "/")
      #expect(outcome.status == rule?.code.rawValue ?? 0, "\(outcome.errors)")
      #expect(
        outcome.errors.contains("refused[\(rule?.rawValue ?? "")") == (rule != nil), "\(outcome.errors)")
    }
  }

  private func makeDraft() -> BundleDraft {
    var manifest = BundleManifest(
      version: "0.1.0", sequence: 1, epoch: 1_765_497_600, toolVersion: "0.6.0",
      target: BundleManifest.Target(
        node: "magnus", fleet: "unibus", architecture: "x86_64", system: "nixos", systemVersion: "25.11",
        systemdVersion: 258),
      formsQuorum: false)
    manifest.nixOSRequirements = BundleManifest.NixOSRequirements(
      hostName: "magnus", programs: ["/opt/demo"], generatedUnits: ["demo.service"], existingUnits: [])
    manifest.mounts = [BundleManifest.Mount(path: "/srv", format: "xfs", bytes: 0)]
    manifest.ports = [BundleManifest.Port(transport: "tcp", number: 8080, address: nil, unit: "demo.service")]
    manifest.kernelModules = ["br_netfilter"]
    var draft = BundleDraft(manifest: manifest)
    draft.add("opt/demo", "#!/usr/bin/python3\n", .program, mode: 0o755)
    return draft
  }

  private func layOutRunningSystem(in demo: Demo) throws {
    let listener = "0: 00000000:1F90 00000000:0000 0A 00000000:00000000 00:00000000 00000000 0 0 7 1\n"
    let files = [
      "etc/os-release": "ID=nixos\nVERSION_ID=26.11\n",
      "nix/store/demo/bin/demo": "#!/bin/sh\n",
      "nix/store/unit/demo.service": "[Service]\nExecStart=/nix/store/demo/bin/demo\n",
      "nix/store/system/kernel-modules/lib/modules/magnus/modules.dep": "kernel/net/br_netfilter.ko.xz:\n",
      "proc/1/mounts": "/dev/vda2 /srv xfs rw 0 0\n",
      "proc/1/net/tcp": "  sl  local_address\n" + listener,
      "proc/1/cgroup": "0::/system.slice/demo.service\n",
    ]
    for (path, text) in files { try demo.put(text, at: path) }
    for path in ["run", "proc/1/fd"] { try HostFile.makeDirectories(demo.root + "/" + path, mode: 0o755) }
    let links = [
      "opt/demo": "/nix/store/demo/bin/demo",
      "etc/systemd/system/demo.service": "/nix/store/unit/demo.service",
      "run/booted-system": "/nix/store/system", "proc/self": "1", "proc/1/fd/3": "socket:[7]",
    ]
    for (path, target) in links { try HostFile.link(demo.root + "/" + path, to: target) }
  }
}

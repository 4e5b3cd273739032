import Bundles
import Host
import Requirements
import Testing

/// The node's next boot with a release's units among its own, held against the installed systemd: a circle is refused
/// where that manager would leave a unit out, and nowhere else.
@Suite(.requires(.openSSL, .systemd)) struct BootOrderTests {
  /// The release's unit, and another that the node has already.
  static let cases: [(unit: String, other: String, isCircle: Bool)] = [
    ("[Unit]\nAfter=network.target\n[Install]\nWantedBy=multi-user.target\n", "", false),
    ("[Unit]\nBefore=local-fs.target\n[Install]\nWantedBy=multi-user.target\n", "", true),
    (
      "[Unit]\nDefaultDependencies=no\nBefore=local-fs.target\n[Install]\nWantedBy=local-fs.target\n", "",
      false
    ),
    // The target does not start what it would have to wait for for ever.
    ("[Unit]\nAfter=multi-user.target\n[Install]\nWantedBy=multi-user.target\n", "", false),
    ("[Unit]\nAfter=graphical.target\n[Install]\nWantedBy=multi-user.target\n", "", true),
    ("[Install]\nWantedBy=basic.target\n", "", false),
    (
      "[Unit]\nAfter=other.service\n[Install]\nWantedBy=multi-user.target\n", "[Unit]\nAfter=own.service\n",
      true
    ),
    // What does not start waits for nobody.
    (
      "[Unit]\nAfter=idle.service\n[Install]\nWantedBy=multi-user.target\n", "[Unit]\nAfter=idle.service\n",
      false
    ),
    (
      "[Unit]\nBefore=other.service\n[Install]\nWantedBy=multi-user.target\n", "[Unit]\nBefore=own.service\n",
      true
    ),
  ]

  @Test(arguments: cases.indices) func aCircleIsOneToSystemdAsWell(index: Int) throws {
    let (unit, other, isCircle) = Self.cases[index]
    try Demo.with { demo in
      let units = demo.root + "/etc/systemd/system"
      try #require(
        try HostProgram.run(["cp", "-a", "/usr/lib/systemd/system/.", demo.root + "/usr/lib/systemd/system"])
          .status == 0)
      try HostFile.makeDirectories(units + "/multi-user.target.wants", mode: 0o755)
      let service = "[Service]\nExecStart=/bin/sh\n"
      if !other.isEmpty {
        try HostFile.write(Array((other + service).utf8), to: units + "/other.service", mode: 0o644)
        try HostFile.link(units + "/multi-user.target.wants/other.service", to: "../other.service")
      }
      try HostFile.write(
        Array(("[Unit]\nAfter=own.service\n" + service).utf8), to: units + "/idle.service", mode: 0o644)

      var draft = Demo.draft(1)
      draft.add("etc/systemd/system/own.service", unit + service, .unit)
      draft.manifest.units.append(
        BundleManifest.Unit(name: "own.service", isEnabled: true, instances: [], live: nil, ready: nil))
      let bundle = try demo.write(draft.bytes(demo.signer), "own")
      let checked = demo.run("check", bundle, "--secrets", demo.secrets)
      #expect(checked.status == (isCircle ? 25 : 0), "\(checked.errors)")
      #expect(checked.errors.contains("refused[ND045]: own.service: ") == isCircle, "\(checked.errors)")

      try HostFile.write(Array((unit + service).utf8), to: units + "/own.service", mode: 0o644)
      let target = try #require(unit.split(separator: "WantedBy=").last).dropLast()
      try HostFile.makeDirectories(units + "/\(target).wants", mode: 0o755)
      try HostFile.link(units + "/\(target).wants/own.service", to: "../own.service")
      #expect(try deletes(demo) == isCircle, "systemd says otherwise")
    }
  }

  /// Whether the installed systemd leaves a unit out of the node's boot to break a circle.
  private func deletes(_ demo: Demo) throws -> Bool {
    try HostFile.setMode(0o755, of: demo.folder)
    let isRoot = try HostProgram.run(["id", "-u"]).output == Array("0\n".utf8)
    let said = try HostProgram.run(
      (isRoot ? ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"] : []) + [
        "/lib/systemd/systemd", "--test", "--system", "--no-pager", "--unit=default.target",
      ],
      environment: [
        "PATH": "/usr/bin:/bin", "HOME": "/nonexistent",
        "SYSTEMD_UNIT_PATH": demo.root + "/etc/systemd/system:" + demo.root + "/usr/lib/systemd/system",
        "SYSTEMD_GENERATOR_PATH": "/nonexistent", "SYSTEMD_ENVIRONMENT_GENERATOR_PATH": "/nonexistent",
        "SYSTEMD_LOG_TARGET": "console", "SYSTEMD_LOG_COLOR": "0",
      ])
    try #require(said.status == 0)
    return String(decoding: said.errors, as: UTF8.self).contains("deleted to break ordering cycle")
  }
}

import Bundles
import Digests
import Testing

/// What restarts when one release takes the place of another.
@Suite struct ReleaseChangeTests {
  private static let units = ReleaseChange.unitFolder
  private static let texts = [
    "etc/web.toml": "# Generated.\nport = 1\n", "etc/db.conf": "# mine\n", "opt/web/a.css": "",
    "opt/website": "",
    "etc/hosts": "", BundleManifest.Unit.firewallRules: "",
  ]

  /// web requires db; so does a step. With `states` false, it is a manifest of imagegen 0.1.0.
  private func manifest(_ changes: [String: String?] = [:], states: Bool = true) -> BundleManifest {
    var manifest = BundleManifest(
      version: "1.0.0", sequence: 1, epoch: 0, toolVersion: "0.2.0",
      target: .init(
        node: "n", fleet: "f", architecture: "x86_64", system: "debian", systemVersion: "12",
        systemdVersion: 252),
      formsQuorum: false)
    let rows: [(String, BundleManifest.Unit.Role, reads: [String], requires: [String])] = [
      ("db.service", .daemon, ["etc/db.conf", "etc/db.key"], []),
      ("db-initial-setup.service", .step, [], ["db.service"]),
      ("web@.service", .daemon, ["etc/web.toml", "opt/web/"], ["db.service"]),
      ("site.service", .job, ["opt/website"], []),
      (BundleManifest.Unit.firewall, .firewall, [BundleManifest.Unit.firewallRules], []),
    ]
    var texts = Self.texts
    for (name, role, reads, requires) in rows {
      var unit = BundleManifest.Unit(
        name: name, isEnabled: true, instances: name.contains("@") ? ["a", "b"] : [], live: nil, ready: nil)
      if states { unit.conduct = .init(role) }
      unit.conduct?.reads = reads
      unit.conduct?.requires = requires
      manifest.units.append(unit)
      texts[Self.units + name] = "[Service]\n"
    }
    for (path, text) in changes { texts[path] = text }
    manifest.files = texts.map { path, text in
      let bytes = Array(text.utf8)
      var file = BundleManifest.File(
        path: path, fileClass: .configuration, mode: 0o644, owner: "root", size: bytes.count,
        digest: SHA256.digest(of: bytes))
      if states, path != "etc/db.conf" { file.body = ReleaseChange.bodyDigest(of: bytes) }
      return file
    }
    manifest.secrets = [
      .init(path: "etc/db.key", mode: 0o600, owner: "root", isPrivate: true, fingerprint: nil)
    ]
    return manifest
  }

  private func change(from old: BundleManifest, to new: BundleManifest, secrets: [String] = [])
    -> ReleaseChange
  {
    ReleaseChange(from: old, to: new, secrets: secrets) { Self.texts[$0].map { Array($0.utf8) } }
  }

  private static let web = ["web@a.service", "web@b.service"]
  private static let db = ["db-initial-setup.service", "db.service"] + web

  @Test(
    arguments: [
      ("etc/web.toml", "port = 2\n", web), ("opt/web/a.css", "b {}", web), ("opt/web/a.css", nil, web),
      ("opt/web/new.css", "", web), ("opt/website", "new", ["site.service"]), ("etc/db.conf", "new", db),
      (units + "db.service", "[Unit]\n", db), ("etc/hosts", "::1 a\n", []),
      ("etc/web.toml", "# Written by imagegen.\n# Really.\nport = 1\n", []),
      ("etc/db.conf", "# still mine\n", db),
      (units + "db.service", "# A reason.\n[Service]\n", []),
    ] as [(String, String?, [String])])
  func `a file restarts its readers and what requires them`(path: String, text: String?, restarts: [String]) {
    let change = change(from: manifest(), to: manifest([path: text]))
    #expect(change.restarts == restarts)
    #expect(change.reloads.isEmpty && change.stops.isEmpty)
  }

  @Test func `a secret restarts its readers`() {
    #expect(change(from: manifest(), to: manifest(), secrets: ["etc/db.key"]).restarts == Self.db)
  }

  @Test(arguments: [true, false], [BundleManifest.Unit.firewallRules, units + BundleManifest.Unit.firewall])
  func `the firewall is reloaded and never restarted`(states: Bool, path: String) {
    let change = change(from: manifest(states: states), to: manifest([path: "new"], states: states))
    #expect(change.restarts.isEmpty)
    #expect(change.reloads == [BundleManifest.Unit.firewall])
  }

  @Test func `a reload is enough only while nothing else of the unit changes`() {
    let reloading = { (changes: [String: String?], port: Int) in
      var made = manifest(changes)
      made.units[0].conduct?.reloads = ["etc/db.conf"]
      made.ports = [.init(transport: "tcp", number: port, address: nil, unit: "db.service")]
      return made
    }
    let (old, new) = (reloading([:], 1), reloading(["etc/db.conf": "new"], 1))
    for (from, to) in [(old, new), (new, old)] {
      #expect(change(from: from, to: to).reloads == ["db.service"])
      #expect(change(from: from, to: to).restarts.isEmpty)
    }
    for restart in [
      change(from: old, to: new, secrets: ["etc/db.key"]),
      change(from: old, to: reloading(["etc/db.conf": "new"], 2)),
      change(from: old, to: reloading(["etc/db.conf": "new", Self.units + "db.service": "[Unit]\n"], 1)),
    ] { #expect(restart.restarts == Self.db && restart.reloads.isEmpty) }
  }

  @Test func `another list of instances starts and stops them`() {
    var new = manifest()
    new.units[2].instances = ["a", "c"]
    let change = change(from: manifest(), to: new)
    #expect(change.restarts == ["web@c.service"])
    #expect(change.stops == ["web@b.service"])
  }

  @Test func `without a manifest that names readers, every service restarts and no step`() {
    let change = change(from: manifest(states: false), to: manifest(["etc/web.toml": "new"], states: false))
    #expect(change.restarts == ["db.service", "site.service"] + Self.web)
    #expect(change.reloads.isEmpty)
  }

  @Test func `one manifest that names readers is enough, in both directions`() {
    let (old, new) = (manifest(states: false), manifest(["etc/web.toml": "new"]))
    #expect(change(from: old, to: new).restarts == Self.web)
    #expect(change(from: new, to: old).restarts == Self.web)
  }

  @Test func `a header that was reworded since an earlier version restarts nothing`() {
    let new = manifest(["etc/web.toml": "# Reworded.\nport = 1\n"])
    #expect(change(from: manifest(states: false), to: new).restarts.isEmpty)
  }

  @Test func `readers and digests of bodies are read as they were written`() throws {
    let read = try BundleManifest(reading: manifest().encoded())
    #expect(
      read.units.compactMap(\.conduct) == manifest().units.sorted { $0.name < $1.name }.compactMap(\.conduct))
    #expect(read.files.count { $0.body == nil } == 1)
  }
}

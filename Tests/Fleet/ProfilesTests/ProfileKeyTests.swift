import Diagnostics
import FleetModel
import Host
import Testing

@testable import Profiles

/// The examples and defaults of the manual, read by the code that reads profiles.
@Suite struct ProfileKeyTests {
  @Test func `the decoder accepts the example of every key`() {
    #expect(ProfileManual.keys.count > 200)
    for key in ProfileManual.keys {
      #expect(findings(key, key.snippet) == [], "\(key.description)\n\(key.snippet)")
    }
  }

  @Test func `an example with a misspelt key is refused`() {
    for key in ProfileManual.keys where !["node", "role", "service"].contains(key.description) {
      let name = key.path.last ?? ""
      let misspelt = key.snippet.replacing("\(name):", with: "\(name)x:")
      #expect(findings(key, misspelt) != [], "\(misspelt)")
    }
  }

  /// What reading says of an example at its place.
  private func findings(_ key: ProfileKey, _ snippet: String) -> [String] {
    let source = SourceID(index: 0)
    let parse = { (text: String, kind: DocumentKind) in
      ProfileDocument.parse(Array(text.utf8), kind: kind, source: source).report.diagnostics
        // A lone key is no whole service.
        .filter { $0.code != ProfileRules.missingKey.code }.map(\.message)
    }
    switch key.place {
    case .fleet: return parse(key.path[0] == "fleet" ? snippet : "fleet: {name: own}\n" + snippet, .fleet)
    case .node where key.path == ["role"]: return parse(snippet, .role)
    case .node: return parse(key.path == ["node"] ? snippet : "node: own\n" + snippet, .node)
    case .service where key.path == ["service"]: return parse(snippet, .service)
    case .service, .reference: return parse("node: own\n" + ProfileKeyTests.override(snippet), .node)
    case .settings:
      return LintConfiguration.parse(Array(snippet.utf8), source: source).report.diagnostics.map(\.message)
    }
  }

  private static func override(_ snippet: String) -> String {
    "override:\n  store:\n" + snippet.split(separator: "\n").map { "    \($0)\n" }.joined()
  }

  // MARK: Defaults

  /// A fleet that sets what the defaults belong to, and none of them.
  private static let base = [
    "base/fleet.yaml": """
    fleet: {schema: 1, name: base, imagegen: 0.6.0}
    release: {version: 1.0.0, sequence: 1, epoch: 2025-12-12}
    networks: {lan: {cidr: 192.168.100.0/24}}
    authorities: {cluster: {}}
    secrets: {admin: {kind: password}}
    groups: {store: {service: store, voters: [node01]}}
    inputs: {nixpkgs: {github: NixOS/nixpkgs}}
    cluster-config: {primary: store, groups: [store]}
    """,
    "base/roles/all.yaml": """
    role: all
    services: [store]
    addresses: {lan: 192.168.100.11}
    disk:
      {layout: lvm, device: /dev/vda, size: 100GiB, swap: {size: 8GiB}, volumes: {root: rest},
       disks: {second: {device: /dev/vdb, size: 100GiB}}}
    """,
    "base/services/store.yaml": """
    service: store
    program: {server: {path: /usr/bin/store}}
    command: [{program: server}]
    ports: {api: {tcp: 2379}, admin: {tcp: 2380}, raft: {tcp: 2381}, peers: {tcp: 2382}}
    credentials: {tls: {certificate: cluster}}
    environment-file: {path: /etc/store/env, entries: {LOG_LEVEL: info}}
    files: {config: {toml: {a: 1}}}
    health: {live: {http: api}, ready: {http: api}}
    join: {post: /members, json: {}}
    setup: {post: /setup, json: {}}
    tasks: {backup: {script: 'store backup "$@"'}}
    """,
  ]

  @Test func `a default is what holds without the key`() throws {
    let plain = try #require(try model(of: nil, value: ""))
    let leading = try #require(try model(of: nil, value: "", hasLeader: true))
    var count = 0
    for key in ProfileManual.keys {
      guard case .value(let standard) = key.field.documentedDefault else { continue }
      // A build step needs a git repository. Tests/Output/Shipping/test_build_steps.py tries its defaults.
      guard key.path.dropLast().last != "build" else { continue }
      // The base has a program. Tests/Output/Shipping/test_containers.py tries this one.
      guard key.description != "container.init" else { continue }
      // These only answer a finding. Tests/Tool/Commands/test_baseline.py tries them.
      guard !["wrapper", "other-release"].contains(key.path.last) else { continue }
      count += 1
      let hasLeader = key.path.starts(with: ["health", "leader"])
      let without = hasLeader ? leading : plain
      #expect(
        try model(of: key, value: standard, hasLeader: hasLeader) == without,
        "\(key.description): \(standard)")
      #expect(
        try model(of: key, value: key.field.example, hasLeader: hasLeader) != without,
        "\(key.description) has no effect here")
    }
    #expect(count > 40)
  }

  /// The fleet and its node with one key set, as text without origins.
  private func model(of key: ProfileKey?, value: String, hasLeader: Bool = false) throws -> String? {
    let work = try HostFile.makeTemporaryDirectory(prefix: "imagegen-profiles")
    defer { try? HostFile.removeTree(work) }
    var fleet = "uses: ../base\n"
    var node = "node: node01\nroles: [all]\n"
    if let key {
      let lines = key.snippet.split(separator: "\n")
      let indent = String(repeating: "  ", count: key.path.count - 1)
      let snippet = (lines.dropLast() + ["\(indent)\(key.path.last ?? ""): \(value)"]).joined(separator: "\n")
      switch key.place {
      case .fleet: fleet += snippet
      case .node: node += snippet
      case .service: node += Self.override(snippet)
      case .reference, .settings: Issue.record("\(key.description) is not resolved here")
      }
    }
    // An override, even an empty one, leaves a mark of its own.
    if key?.place != .service { node += "\noverride: {store: {}}" }
    if key?.path.first != "fleet" { fleet += "\nfleet: {schema: 1}" }
    var files = Self.base.merging(["own/fleet.yaml": fleet, "own/nodes/node01.yaml": node]) { _, new in new }
    if hasLeader {
      files["base/roles/all.yaml"]? += "\ntarget: {distribution: debian, version: '12'}"
      files["base/services/store.yaml"]?.replace("health: {", with: "health: {leader: {http: api}, ")
    }
    for (path, text) in files {
      let folder = path.split(separator: "/").dropLast().joined(separator: "/")
      try HostFile.makeDirectories(work + "/" + folder, mode: 0o755)
      try HostFile.write(Array((text + "\n").utf8), to: work + "/" + path, mode: 0o644)
    }
    var registry = SourceRegistry()
    guard let set = ProfileLoader.load(folder: work + "/own", registry: &registry).value,
      let context = FleetResolution.resolve(set).value, let name = Name("node01"),
      let resolved = NodeResolution.resolve(name, in: context).value
    else { return nil }
    return Self.text(of: context.fleet) + Self.text(of: resolved.node)
  }

  /// A value by its parts, whatever profile line or default each came from.
  private static func text(of value: Any) -> String {
    if value is Origin || value is Span { return "" }
    let mirror = Mirror(reflecting: value)
    guard !mirror.children.isEmpty else { return "\(value)" }
    let parts = mirror.children.map { "\($0.label ?? ""):\(text(of: $0.value))" }
    let isOrdered = ![.dictionary, .set].contains(mirror.displayStyle)
    return "(" + (isOrdered ? parts : parts.sorted()).joined(separator: ",") + ")"
  }

  // MARK: Search

  private func search(_ word: String) -> (meant: [String], others: [String]) {
    let answer = ProfileManual.search(word)
    return (answer.meant.map(\.description), answer.others.map(\.description))
  }

  @Test(
    arguments: [
      ("disk.layout", "disk.layout"), ("disk.volumes.NAME.size", "disk.volumes.NAME.size"),
      ("disk.volumes.root.size", "disk.volumes.NAME.size"), ("disk.volumes.size", "disk.volumes.NAME.size"),
      ("disk.volumes.root", "disk.volumes"), ("services[0]", "services"), ("roles+", "roles"),
      ("services.store.start.timeout", "start.timeout"), ("services.NAME.listen", "listen"),
      ("nodes.node01.disk.layout", "disk.layout"), ("defaults.disk.layout", "disk.layout"),
      ("override.store.start.timeout", "start.timeout"), ("sysctl.vm.swappiness", "sysctl"),
      ("services.store.files.config.toml.listen.api", "files.NAME.toml"),
    ])
  func `a path leads to its key`(word: String, key: String) {
    #expect(search(word).meant == [key])
  }

  @Test func `a bare key finds every place where it stands`() {
    #expect(search("layout") == ([], ["disk.layout"]))
    #expect(search("mtu").others == ["networks.NAME.mtu", "links.NAME.mtu"])
    #expect(search("mode").meant == ["mode"])
    #expect(search("mode").others.contains("files.NAME.mode"))
  }

  @Test(arguments: ["", ".", "disk.", "disk.layout.size", "nothing", "disk..layout", "NAME"])
  func `what is no key is not found`(word: String) {
    #expect(search(word) == ([], []))
  }

  /// Every path that `check --explain` prints has its manual.
  @Test(arguments: [("plasmacloud", "node02"), ("unibus", "homer")])
  func `every value of a node is explained`(fleet: String, node: String) throws {
    let fixture = try FleetFixture(fleet)
    let lines = Explanation.lines(for: try #require(Name(node)), in: fixture.context)
    for line in lines { #expect(!ProfileManual.search(line.path).meant.isEmpty, "\(line.path)") }
  }
}

import Building
import Host
import Requirements
import Testing

/// `flake/services`, as somebody sees it who reviews a commit of the flake.
@Suite struct SharedServiceTests {
  private func differences(_ one: [String: String], _ other: [String: String]) -> [String] {
    Set(one.keys).union(other.keys).filter { one[$0] != other[$0] }.sorted()
  }

  private func suffixed(_ place: Workshop) throws -> [String] {
    try place.flake().keys.filter { $0.contains("+") }.sorted()
  }

  @Test(
    .requires(.nix),
    arguments: [
      ("description: IAM", "description: Our", "services/iam.nix"),
      ("--config", "--settings", "services/iam.nix"),
      ("restart-delay: 10s", "restart-delay: 11s", "services/iam.nix"),
      ("health: {database: connected}", "health: {database: open}", "services/iam/config.toml"),
      ("      service: iam", "      service: \"@name@\"", nil),
    ] as [(String, String, String?)])
  func `one word in a service changes one file, and diff says what restarts`(
    old: String, new: String, file: String?
  )
    async throws
  {
    try await Workshop.with("plasmacloud") { place in
      try await place.build()
      let before: [String: String] = try place.flake()
      try place.edit("services/iam.yaml", old, new)
      let changes: [NodeChanges] = try place.changes()
      try await place.build()
      #expect(try suffixed(place) == [])
      #expect(changes.count == 3 && changes.allSatisfy { $0.restarts.contains("iam.service") })
      #expect(try text(of: "iam", on: "node02", place) == written(for: "iam", on: "node02", place))
      guard let file else { return }
      #expect(differences(before, try place.flake()) == [file])
      for node in changes {
        #expect(node.entries.map(\.path).filter { $0.hasPrefix("flake/") } == ["flake/" + file])
        #expect(node.words("flake/" + file) == "restarts iam.service")
      }
    }
  }

  @Test func `nodes keep their services until they are built, and end up as one build leaves them`()
    async throws
  {
    try await Workshop.with("plasmacloud") { place in
      try await place.build()
      let first: [String: String] = try place.flake()
      try place.edit("services/k8shost.yaml", "description: ", "description: New ")
      try await place.build("node02")
      #expect(
        differences(first, try place.flake()) == ["nodes/node02/services.nix", "services/k8shost+node02.nix"])
      #expect(try place.changes(of: "node02").entries.isEmpty)
      #expect(try place.changes(of: "node01").restarts == ["k8shost.service"])
      // The new module is now that of most nodes.
      try await place.build("node01")
      let mixed: [String: String] = try place.flake()
      #expect(try suffixed(place) == ["services/k8shost+node03.nix"])
      #expect(mixed["services/k8shost+node03.nix"] == first["services/k8shost.nix"])
      #expect(mixed["nodes/node03/services.nix"]?.contains("/k8shost+node03.nix") == true)
      #expect(
        try place.changes(of: "node03").words("flake/nodes/node03/services.nix") == "restarts k8shost.service"
      )
      try await place.build("node03")
      let last: [String: String] = try place.flake()
      #expect(differences(first, last) == ["services/k8shost.nix"])
      let sums: [UInt8] = try HostFile.read(place.settings.out + "/plasmacloud/SHA256SUMS", limit: 1 << 20)
      try await place.build()
      #expect(try HostFile.read(place.settings.out + "/plasmacloud/SHA256SUMS", limit: 1 << 20) == sums)
      try HostFile.removeTree(place.settings.out + "/plasmacloud/flake/services/k8shost.nix")
      #expect(try place.changes(of: "node01").entries.map(\.path) == ["flake/services/k8shost.nix"])
    }
  }

  @Test(.requires(.nix)) func `only what differs on a node has its suffix`() async throws {
    try await Workshop.with("plasmacloud") { place in
      try place.edit(
        "nodes/node01.yaml", "mode: ",
        "override: {iam: {description: Own}, k8shost: {files: {config: {toml: {level: 2}}}}}\nmode: ")
      // All nodes name node03, which is not the same as naming themselves.
      try place.edit(
        "services/prismnet.yaml", "      service: prismnet", "      service: prismnet\n      leader: node03")
      try place.edit("services/prismnet.yaml", "--config", "--leader, node03, --config")
      try await place.build()
      #expect(try suffixed(place) == ["services/iam+node01.nix", "services/k8shost/config+node01.toml"])
      for (service, node) in [("k8shost", "node01"), ("k8shost", "node02"), ("prismnet", "node03")] {
        #expect(try text(of: service, on: node, place) == written(for: service, on: node, place))
      }
    }
  }

  @Test func `a text that was edited after the build counts as a restart`() async throws {
    try await Workshop.with("plasmacloud") { place in
      try await place.build()
      let text: String = try #require(place.flake()["services/iam/config.toml"])
      try HostFile.write(
        Array(text.replacing("\nkey", with: "\n  key").utf8),
        to: place.settings.out + "/plasmacloud/flake/services/iam/config.toml", mode: 0o644)
      #expect(
        try place.changes().map { $0.words("flake/services/iam/config.toml") }
          == Array(repeating: "the file changes: cannot be classified, and counts as restart", count: 3))
    }
  }

  @Test func `every mkOverride says why`() async throws {
    try await Workshop.with("plasmacloud") { place in
      try await place.build()
      let lines: [Substring] = try place.flake().values.flatMap { $0.split(separator: "\n") }
      let before: [Substring] = zip(lines, lines.dropFirst()).filter { $1.contains("mkOverride") }.map(\.0)
      #expect(before.count >= 12 && before.allSatisfy { $0.drop { $0 == " " }.hasPrefix("# ") })
    }
  }

  /// What Nix makes of a service's configuration file.
  private func text(of service: String, on node: String, _ place: Workshop) throws -> String {
    let question: String = """
      (import (/. + "\(place.settings.out)/plasmacloud/flake/nodes/\(node)/services.nix") { self = { }; })
        .environment.etc."\(service)/config.toml".text
      """
    let result = try HostProgram.run([
      "nix-instantiate", "--store", "dummy://", "--eval", "--expr", "builtins.trace (\(question)) 0",
    ])
    try #require(result.status == 0, "\(String(decoding: result.errors, as: UTF8.self))")
    return String(String(decoding: result.errors, as: UTF8.self).trimmingPrefix("trace: ").dropLast())
  }

  private func written(for service: String, on node: String, _ place: Workshop) throws -> String {
    let path: String = "\(place.settings.out)/plasmacloud/\(node)/files/etc/\(service)/config.toml"
    return String(decoding: try HostFile.read(path, limit: 1 << 20), as: UTF8.self)
  }
}

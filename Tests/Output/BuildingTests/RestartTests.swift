import Building
import Digests
import Host
import Testing

/// Whose a file is, on NixOS and on Debian. Tests/Rollout/Lab/restarts.py holds the same against a running systemd.
@Suite struct RestartTests {
  private static let fleets = [("plasmacloud", "node01"), ("unibus", "homer")]

  /// Adds web and worker, which run two executables of one payload, and proxy, which names web's file.
  private func write(to place: Workshop, style: String = "a {}", level: Int = 1, mode: String = "0644") throws
  {
    let folder = "\(place.folder)/profiles/\(place.fleet)/"
    let script = "#!/bin/sh\n"
    let files = [("static/a.css", style), ("web", script), ("worker", script)]
    try HostFile.makeDirectories(folder + "payloads/shop/static", mode: 0o755)
    for (name, text) in files {
      try HostFile.write(
        Array(text.utf8), to: folder + "payloads/shop/" + name, mode: text == script ? 0o755 : 0o644)
    }
    let digest = SHA256.digest(
      of: Array(files.map { "\(SHA256.digest(of: Array($1.utf8)))  \($0)\n" }.joined().utf8))
    let program = { (name: String) in
      "{payload: payloads/shop, sha256: \(digest), executable: \(name), path: /opt/shop/\(name), nix: 'self#shop'}"
    }
    let services = [
      "web":
        "program: {main: \(program("web"))}\nfiles: {config: {mode: '\(mode)', toml: {level: \(level)}}}",
      "worker": "program: {main: \(program("worker"))}",
      "proxy":
        "program: {main: {path: /usr/bin/true, nix: 'nixpkgs#coreutils'}}\nenvironment: {SITE: /etc/web/config.toml}",
    ]
    for (name, keys) in services {
      let text = "service: \(name)\ncommand: [{program: main}]\n\(keys)\n"
      try HostFile.write(Array(text.utf8), to: folder + "services/\(name).yaml", mode: 0o644)
    }
  }

  private func with(_ fleet: String, _ node: String, _ body: (Workshop) async throws -> Void) async throws {
    try await Workshop.with(fleet) { place in
      try write(to: place)
      try place.edit("nodes/\(node).yaml", "\naddresses:", "\nservices+: [proxy, web, worker]\naddresses:")
      try await place.build(node)
      try await body(place)
    }
  }

  @Test(arguments: fleets)
  func `a file of a payload restarts the services that have the payload`(fleet: String, node: String)
    async throws
  {
    try await with(fleet, node) { place in
      try write(to: place, style: "b {}")
      #expect(try place.changes(of: node).restarts == ["web.service", "worker.service"])
    }
  }

  @Test(arguments: fleets)
  func `a file restarts its owner and who names it, for its content or mode`(fleet: String, node: String)
    async throws
  {
    try await with(fleet, node) { place in
      try write(to: place, level: 2)
      #expect(try place.changes(of: node).restarts == ["proxy.service", "web.service"])
      try write(to: place, mode: "0444")
      #expect(try place.changes(of: node).restarts == ["proxy.service", "web.service"])
    }
  }

  @Test func `NixOS has a file among the triggers of the same services`() async throws {
    try await with("plasmacloud", "node01") { place in
      let readers = try place.flake().filter {
        $0.value.contains("config.environment.etc.\"web/config.toml\".source")
      }
      #expect(readers.keys.sorted() == ["services/proxy.nix", "services/web.nix"])
    }
  }

  @Test func `a header of an earlier version restarts nothing`() async throws {
    try await with("unibus", "homer") { place in
      let path = place.folder + "/out/unibus/homer/files/etc/web/config.toml"
      try HostFile.write(Array("# Written by imagegen.\nlevel = 1\n".utf8), to: path, mode: 0o644)
      let changes = try place.changes(of: "homer")
      #expect(changes.words("files/etc/web/config.toml") == "only the comments at its top change")
      #expect(changes.restarts.isEmpty)
    }
  }
}

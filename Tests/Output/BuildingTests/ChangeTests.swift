import Building
import Diagnostics
import Digests
import Host
import Testing

/// What a change of a profile means for the node.
@Suite struct ChangeTests {
  // MARK: Packages and versions

  @Test func `another ref changes no packages while the revision is pinned`() async throws {
    try await Workshop.with("plasmacloud") { place in
      try place.edit(
        "fleet.yaml", "ref: nixos-26.11",
        """
        ref: nixos-25.11
            rev: 687f05a9184cad4eaf905c48b63649e3a86f5433
            nar-hash: sha256-vZJZjLo513IeI8hjzHFc6TDezUd4uCE2Eq4SNO3DNNg=
            last-modified: 1779102034
        """)
      try await place.build()
      try place.edit("fleet.yaml", "ref: nixos-25.11", "ref: nixos-26.05")
      let changes = try place.changes(of: "node01")
      #expect(changes.entries.allSatisfy { $0.kind == "content" })
      #expect(changes.words("flake/flake.lock")?.contains("locked revisions stay the same") == true)
      try place.edit("fleet.yaml", "rev: 687f05a9184", "rev: 787f05a9184")
      #expect(try place.changes(of: "node01").kind("flake/flake.lock") == "reboot")
    }
  }

  @Test func `a raised state version concerns the data of services`() async throws {
    try await Workshop.with("plasmacloud") { place in
      try await place.build()
      try place.edit("fleet.yaml", "nixos: \"25.11\"", "nixos: \"26.05\"")
      let changes = try place.changes(of: "node01")
      let file = "flake/nodes/node01/configuration.nix"
      #expect(changes.counts.first?.kind == "restart")
      #expect(changes.words(file)?.contains("data") == true)
    }
  }

  // MARK: Units

  @Test func `a removed service stops and restarts nothing`() async throws {
    try await Workshop.with("plasmacloud") { place in
      try await place.build()
      try place.edit("roles/control-plane.yaml", ", k8shost]", "]")
      let changes = try place.changes(of: "node01")
      #expect(changes.stops == ["k8shost.service"])
      #expect(changes.starts == [])
      #expect(!changes.restarts.contains("k8shost.service"))
      #expect(changes.words("units/k8shost.service") == "stops k8shost.service")
      #expect(changes.words("description.json") == "leaves the data in /var/lib/k8shost behind")
      #expect(changes.closes == ["tcp 10256", "tcp 8086"])
    }
  }

  @Test func `a renamed unit stops under one name and starts under the other`() async throws {
    try await Workshop.with("unibus") { place in
      try await place.build()
      try place.edit("services/membershipd.yaml", "unit-name: membershipd-cluster", "unit-name: membershipd")
      let changes = try place.changes(of: "homer")
      #expect(changes.stops == ["membershipd-cluster.service"])
      #expect(changes.starts == ["membershipd.service"])
      #expect(changes.restarts == [])
    }
  }

  @Test func `a package restarts the unit that runs it, whatever the unit is called`() async throws {
    try await Workshop.with("plasmacloud") { place in
      try place.edit(
        "services/iam.yaml", "service: iam\ndescription", "service: iam\nunit-name: accounts\ndescription")
      try await place.build()
      try place.edit("services/iam.yaml", "self#iam-server", "self#iam-server-next")
      let changes = try place.changes(of: "node01")
      // The setup step requires the service.
      #expect(changes.restarts == ["accounts.service", "iam-initial-setup.service"])
      #expect(changes.words("flake/nodes/node01/services.nix") == "restarts accounts.service")
    }
  }

  // MARK: Hosts without NixOS

  @Test func `a new release of the same files restarts nothing`() async throws {
    try await Workshop.with("unibus") { place in
      try await place.build()
      try place.edit("fleet.yaml", "version: 0.1.0, sequence: 1", "version: 0.2.0, sequence: 2")
      let changes = try place.changes(of: "homer")
      #expect(changes.restarts == [])
      #expect(changes.kind("bundle/homer-0.2.0.tar") == "content")
      #expect(changes.words("bundle/homer-0.1.0.tar") == "replaced by homer-0.2.0.tar")
    }
  }

  @Test func `another port of a service opens and closes without a firewall`() async throws {
    try await Workshop.with("unibus") { place in
      try await place.build()
      try place.edit("services/membershipd.yaml", "default: 8470", "default: 8471")
      let changes = try place.changes(of: "homer")
      #expect(changes.opens == ["tcp 8471"])
      #expect(changes.closes == ["tcp 8470"])
      #expect(changes.restarts == ["membershipd-cluster.service"])
      #expect(
        changes.words("files/opt/unibus/cluster.env")
          == "needs tasks membershipd.replicate, membershipd.routes after the rollout; restarts membershipd-cluster.service"
      )
    }
  }

  @Test func `another program restarts the service that runs it`() async throws {
    try await Workshop.with("unibus") { place in
      try await place.build()
      let other = Array("#!/bin/sh\nexec true\n".utf8)
      try HostFile.write(other, to: "\(place.folder)/profiles/unibus/payloads/other", mode: 0o755)
      let former = try HostFile.read(
        "\(place.folder)/profiles/unibus/payloads/membershipd-standin", limit: 1 << 20)
      try place.edit(
        "services/membershipd.yaml",
        "payloads/membershipd-standin, sha256: \(SHA256.digest(of: former))",
        "payloads/other, sha256: \(SHA256.digest(of: other))")
      let changes = try place.changes(of: "homer")
      #expect(changes.restarts == ["membershipd-cluster.service"])
    }
  }

  // MARK: The directory of results

  @Test func `a file that imagegen did not write is told and stops a build`() async throws {
    try await Workshop.with("unibus") { place in
      try await place.build()
      try HostFile.write([10], to: place.folder + "/out/unibus/homer/notes.txt", mode: 0o644)
      try HostFile.setMode(0o600, of: place.folder + "/out/unibus/homer/files/opt/unibus/cluster.env")
      let changes = try place.changes(of: "homer")
      #expect(changes.entries.map(\.kind) == ["content", "content"])
      #expect(
        changes.words("notes.txt")
          == "imagegen did not write this file: move it away, or the next build stops")
      #expect(changes.words("files/opt/unibus/cluster.env") == "only its permissions change")
      #expect(changes.restarts == [])
      await #expect(throws: CommandFailure.self) { try await place.build() }
      #expect(try HostFile.status(place.folder + "/out/unibus/homer/notes.txt") != nil)
    }
  }

  /// Only the list of digests tells them from files of the flake, which have such names.
  @Test(arguments: [
    "nodes/node01/extra.nix", "modules/own.nix", "nodes/notes.json", "payloads/x86_64-linux/tool/tool",
    "result",
  ])
  func `files in the flake that imagegen did not write stop a build`(file: String) async throws {
    try await Workshop.with("plasmacloud") { place in
      try await place.build("node01")
      let path = "\(place.folder)/out/plasmacloud/flake/\(file)"
      let folder = String(path[..<(path.lastIndex(of: "/") ?? path.startIndex)])
      try HostFile.makeDirectories(folder, mode: 0o755)
      try HostFile.write([10], to: path, mode: 0o644)
      #expect(
        try place.changes(of: "node01").words("flake/" + file)
          == "imagegen did not write this file: move it away, or the next build stops")
      await #expect(throws: CommandFailure.self) { try await place.build("node01") }
      #expect(try HostFile.read(path, limit: 10) == [10])
      try HostFile.removeTree(path)
      // What `nix build` leaves behind can be made again.
      try HostFile.link(place.folder + "/out/plasmacloud/flake/result", to: "/nix/store/abc-system")
      try await place.build("node01")
      #expect(try place.changes(of: "node01").entries.isEmpty)
    }
  }

  @Test func `a directory that another program wrote is not replaced`() async throws {
    try await Workshop.with("unibus") { place in
      let folder = place.folder + "/out/unibus"
      try HostFile.makeDirectories(folder + "/flake", mode: 0o755)
      for (name, text) in [("RUNBOOK.md", "# Who to call\n"), ("flake/flake.nix", "{ outputs = _: { }; }\n")]
      {
        try HostFile.write(Array(text.utf8), to: folder + "/" + name, mode: 0o644)
        await #expect(throws: CommandFailure.self, "\(name)") { try await place.build() }
        #expect(try HostFile.status(folder + "/" + name) != nil)
        try HostFile.removeTree(folder + "/" + name)
      }
      try await place.build()
    }
  }

  @Test func `the results of a node that the fleet no longer has are removed`() async throws {
    try await Workshop.with("plasmacloud") { place in
      let nodes = place.folder + "/profiles/plasmacloud/nodes/"
      var text = String(decoding: try HostFile.read(nodes + "node03.yaml", limit: 1 << 20), as: UTF8.self)
      for (old, new) in [
        ("node03", "node04"), ("100.13", "100.14"), ("00:01:03", "00:01:04"),
        ("mode: bootstrap", "mode: join"),
      ] {
        text = text.replacing(old, with: new)
      }
      try HostFile.write(Array(text.utf8), to: nodes + "node04.yaml", mode: 0o644)
      try await place.build()
      let results = place.folder + "/out/plasmacloud/"
      #expect(try HostFile.status(results + "node04/manifest.json") != nil)
      try HostFile.removeTree(nodes + "node04.yaml")
      try await place.build("node01")
      #expect(try HostFile.status(results + "node04") == nil)
      #expect(try HostFile.status(results + "flake/nodes/node04") == nil)
      #expect(try HostFile.status(results + "flake/nodes/node03/disko.nix") != nil)
      let sums = try HostProgram.run(
        ["sha256sum", "--quiet", "--strict", "-c", "SHA256SUMS"], directory: results)
      #expect(sums.status == 0, "\(String(decoding: sums.errors, as: UTF8.self))")
      // Results of earlier versions have no such list.
      for file in ["SHA256SUMS", "index.html"] { try HostFile.removeTree(results + file) }
      try await place.build("node01")
      let listed = String(decoding: try HostFile.read(results + "SHA256SUMS", limit: 1 << 20), as: UTF8.self)
      #expect(listed.contains("flake/nodes/node02/disko.nix\n"))
    }
  }

  @Test func `a build changes nothing for the second time`() async throws {
    try await Workshop.with("unibus") { place in
      try await place.build()
      #expect(try place.changes(of: "homer").entries.isEmpty)
      // The other nodes keep their results.
      try await place.build("homer")
      for node in ["homer", "magnus", "datardos"] { #expect(try place.changes(of: node).entries.isEmpty) }
    }
  }
}

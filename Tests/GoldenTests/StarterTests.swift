import Diagnostics
import Host
import Testing

@testable import ImagegenCommands

/// What `imagegen init` writes passes `imagegen check` without a warning.
@Suite struct StarterTests {
  @Test(arguments: ["starter", "a", "fleet-of-" + String(repeating: "x", count: 54)])
  func starterFleetPasses(_ name: String) throws {
    #expect(Starter.isName(name))
    // On these hosts the program is there already, which the bundle cannot know.
    #expect(try Self.codes(Starter.files(fleet: name)) == ["BU005"])
    // Nobody could log in to these without the user's own key.
    let machines = Starter.files(fleet: name, isNixOS: true)
    #expect(try Self.codes(machines) == ["FL040"])
    let key =
      "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example"
    // Only Nix can lock their inputs.
    #expect(
      try Self.codes(machines.map { ($0, $1.replacing("<YOUR_SSH_PUBLIC_KEY>", with: key)) }) == ["NX004"])
  }

  /// The codes of what `check` finds in a fleet.
  private static func codes(_ files: [(path: String, text: String)]) throws -> [String] {
    let work = try HostFile.makeTemporaryDirectory(prefix: "imagegen-golden")
    defer { try? HostFile.removeTree(work) }
    for (path, text) in files {
      let parent = path.split(separator: "/").dropLast().joined(separator: "/")
      try HostFile.makeDirectories(work + "/" + parent, mode: 0o755)
      try HostFile.write(Array(text.utf8), to: work + "/" + path, mode: 0o644)
    }
    let answer = try FleetAnswer(folder: work)
    return answer.codes.map(\.description).sorted()
  }
}

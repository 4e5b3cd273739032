import Diagnostics
import Host
import Testing

@testable import Starters

/// What `imagegen init` writes passes `imagegen check` without a warning.
@Suite struct StarterTests {
  @Test(arguments: ["starter", "a", "fleet-of-" + String(repeating: "x", count: 54)])
  func starterFleetPasses(_ name: String) throws {
    #expect(try Self.codes(Starter.files(fleet: name)) == [])
    // Nobody could log in to these without the user's own key.
    let machines = Starter.files(fleet: name, isNixOS: true)
    #expect(try Self.codes(machines) == ["FL040"])
    let key =
      "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB6tWyKlR4FX9iA6TyKWAi1EFEq8hX1zLPHAAkFCDZZ4 operator@example"
    // Only Nix can lock their inputs.
    #expect(
      try Self.codes(
        machines.map {
          NewFleet.File(path: $0.path, text: $0.text.replacing("<YOUR_SSH_PUBLIC_KEY>", with: key))
        }) == ["NX004"])
  }

  /// The codes of what `check` finds in a fleet.
  private static func codes(_ files: [NewFleet.File]) throws -> [String] {
    let work = try HostFile.makeTemporaryDirectory(prefix: "imagegen-golden")
    defer { try? HostFile.removeTree(work) }
    try NewFleet(work + "/fleet").write(files)
    let answer = try FleetAnswer(folder: work + "/fleet")
    return answer.codes.map(\.description).sorted()
  }
}

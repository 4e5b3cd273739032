import Diagnostics
import FleetModel
import Host
import Testing

@testable import Profiles

/// NixOS modules of the fleet's directory, with what they import.
@Suite struct OwnModuleTests {
  /// Writes files, reads a module, and returns its files or what is wrong.
  private func read(_ module: String, _ files: [String: String]) throws -> (files: [String], flaws: [String])
  {
    let work = try HostFile.makeTemporaryDirectory(prefix: "imagegen-modules")
    defer { try? HostFile.removeTree(work) }
    for (path, text) in files {
      let folder = path.split(separator: "/").dropLast().joined(separator: "/")
      try HostFile.makeDirectories(work + "/fleet/" + folder, mode: 0o755)
      try HostFile.write(Array(text.utf8), to: work + "/fleet/" + path, mode: 0o644)
    }
    let reader = OwnModuleReader()
    let found = reader.read(
      Sourced(module, .standard("test")), in: ProfileFolder(path: work + "/fleet", shown: "", prefix: ""))
    return (
      found.files.map(\.path), found.flaws.map(\.message) + reader.syntaxFindings.diagnostics.map(\.message)
    )
  }

  @Test func `everything that a module refers to comes with it`() throws {
    let found = try read(
      "nix/db.nix",
      [
        "nix/db.nix": "{ imports = [ ./common.nix ../lib ]; x = builtins.readFile ./db.conf; }",
        "nix/common.nix": "{ imports = [ ./db.nix ]; }", "nix/db.conf": "a = ./unknown",
        "nix/other.nix": "{ }",
        "lib/default.nix": "{ y = ./files/a.txt; }", "lib/files/a.txt": "a", "lib/files/b.txt": "b",
      ])
    #expect(
      found.files == [
        "lib/default.nix", "lib/files/a.txt", "lib/files/b.txt", "nix/common.nix", "nix/db.conf",
        "nix/db.nix",
      ])
    #expect(found.flaws == [])
  }

  @Test(arguments: [
    ("{ imports = [ ./b.nix ]; }", "./b.nix, which nix/a.nix refers to, does not exist"),
    (
      "{ imports = [ ../../b.nix ]; }",
      "nix/a.nix refers to ../../b.nix, which is outside the fleet's directory"
    ),
    ("{ x = ../.; }", "nix/a.nix refers to ../., which is the fleet's whole directory"),
    ("{ imports = [ <nixpkgs/nixos> ]; }", "nix/a.nix:1: <nixpkgs/nixos> does not exist in a flake"),
  ]) func `a module that cannot be evaluated is refused`(text: String, wanted: String) throws {
    #expect(try read("nix/a.nix", ["nix/a.nix": text]).flaws == [wanted])
  }

  @Test func `the syntax of every module is checked`() throws {
    let found = try read(
      "a.nix", ["a.nix": "{ imports = [ ./b.nix ]; }", "b.nix": "{\n  x = [ 1 ;\n}"])
    #expect(found.flaws.count == 1)
    // Nix names the sign, the tool's own check the line that closes too much.
    #expect(found.flaws.allSatisfy { $0.hasPrefix("b.nix:2:") || $0.hasPrefix("b.nix:3:") })
  }

  @Test func `a module may ask whether a file exists`() throws {
    let text = "{ imports = if builtins.pathExists ./b.nix then [ ./b.nix ] else [ ]; }"
    #expect(try read("a.nix", ["a.nix": text]).files == ["a.nix"])
    #expect(try read("a.nix", ["a.nix": text, "b.nix": "{ }"]).files == ["a.nix", "b.nix"])
  }
}

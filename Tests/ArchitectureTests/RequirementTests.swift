import Requirements
import Testing

@Suite struct RequirementTests {
  private let installed: Requirement = .init(package: "git", isInstalled: true)
  private let missing: Requirement = .init(package: "nix-bin", isInstalled: false)

  @Test func `the default suite installs every package that a test can require`() throws {
    let source = try Checkout.text("Tests/Support/Requirements/Requirement+Packages.swift")
    let required = source.split(separator: "package: \"").dropFirst().map { rest in rest.prefix { $0 != "\"" }
    }
    let rows = try Checkout.text("scripts/packages").split(separator: "\n").map { $0.split(separator: " ") }
    let listed = rows.filter { ["runner", "quick", "test"].contains($0[0]) }.map { $0[1] }
    #expect(required.contains("systemd"))
    #expect(Set(required).subtracting(listed) == [])
  }

  @Test func `the reason names only what is missing, and how to install it`() {
    #expect(installed.failureReason == nil)
    #expect(missing.failureReason == "needs the Debian package nix-bin; run `scripts/setup nix-bin`")
    let combined = Requirement(allOf: [
      installed, missing, missing, Requirement(package: "age", isInstalled: false),
      Requirement(capability: "root", isAvailable: false),
    ])
    #expect(
      combined.failureReason
        == "needs root and the Debian packages age, nix-bin; run `scripts/setup age nix-bin`")
  }

  @Test func `an unmet requirement is an error unless skipping is allowed`() throws {
    #expect(try installed.evaluate(allowingSkip: false))
    #expect(try !missing.evaluate(allowingSkip: true))
    #expect(throws: (any Error).self) { try missing.evaluate(allowingSkip: false) }
  }
}

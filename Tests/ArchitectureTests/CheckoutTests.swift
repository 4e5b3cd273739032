import Requirements
import Testing

/// What belongs into the repository.
@Suite(.requires(.git, .gitCheckout)) struct CheckoutTests {
  @Test func resultsAndSecretsAreNotCommitted() throws {
    #expect(try Checkout.tracked("out", "secrets") == ["out/.gitignore", "secrets/.gitignore"])
  }

  /// Text files people and machines work with; golden output and lock files have their own tests.
  private let code = [
    "*.swift", "*.c", "*.h", "*.py", "*.yaml", "*.json", "*.txt", "scripts", ".ci", "Tests/Hosts",
    "Tests/Interop", "Tests/Soak", "Tests/VM",
  ]

  @Test func noPathOfAMachine() throws {
    // Parts are joined here so that this file may be searched as well.
    var places = ["/work" + "/", "/Users" + "/", "/tmp" + "/wt", "/home" + "/centra"]
    // A checkout directly below / has a root such as /src, which says nothing.
    if Checkout.root.split(separator: "/").count > 1 { places.append(Checkout.root + "/") }
    #expect(try Checkout.lines(with: places, in: code + ["*.md"]) == [])
  }

  @Test func nothingIsLeftForLater() throws {
    // Spelt backwards, so that this file may be searched as well.
    let words = ["ODOT", "EMXIF", "XXX"].map { String($0.reversed()) }
    let marks = ["// ", "# "].flatMap { sign in words.map { sign + $0 } }
    #expect(try Checkout.lines(with: marks, in: code) == [])
    #expect(try Checkout.lines(with: ["EMXIF"], in: code) != [])
  }

  @Test func scriptsAreExecutable() throws {
    let read = try Checkout.tracked(
      "scripts/benchmarks/lib", "scripts/lib/compiler", "scripts/lib/program_comparison",
      "scripts/lib/test_runner", "scripts/packages")
    let scripts = try Checkout.tracked(
      "scripts", ".ci", "Tests/Hosts", "Tests/Interop", "Tests/Soak", "Tests/VM")
    for file in scripts where !read.contains(file) {
      let mode = try Checkout.mode(file)
      #expect(mode & 0o111 == 0o111, "\(file) cannot be run")
      #expect(try Checkout.text(file).hasPrefix("#!"), "\(file) does not name its interpreter")
    }
  }

  @Test func `file and directory names say what belongs there`() throws {
    let empty = [
      "Utilities", "Utility", "Utils", "Util", "Helpers", "Helper", "Common", "Extensions", "Misc",
    ]
    for file in try Checkout.tracked("Sources", "Tests") {
      for part in file.split(separator: "/").map({ $0.prefix { $0 != "." } }) {
        #expect(!empty.contains { part.hasSuffix($0) }, "\(file)")
      }
    }
  }
}

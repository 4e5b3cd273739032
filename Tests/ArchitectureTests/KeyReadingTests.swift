import Testing

/// Profile keys are read through their declarations, so that a misspelt key does not compile.
@Suite struct KeyReadingTests {
  @Test func `no profile key is looked up by a literal name`() throws {
    let paths = try Checkout.files(below: "Sources/Fleet/Profiles", ending: [".swift"])
      .filter { try Checkout.text($0).contains("member(named: \"") }
    let files = paths.compactMap { $0.split(separator: "/").last }
    // That file reads the report of nixos-facter, which is no profile.
    #expect(files == ["HardwareReading.swift"])
  }
}

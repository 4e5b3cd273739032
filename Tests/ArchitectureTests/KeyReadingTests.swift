import Testing

/// Profile keys are read through their declarations, so that a misspelt key does not compile.
@Suite struct KeyReadingTests {
  @Test func `no profile key is looked up by a literal name`() throws {
    let lines = try Checkout.lines(with: ["member(named: \""], in: ["Sources/Fleet/Profiles"])
    let files = Set(lines.compactMap { $0.prefix { $0 != ":" }.split(separator: "/").last })
    // That file reads the report of nixos-facter, which is no profile.
    #expect(files == ["HardwareReading.swift"])
  }
}

import Encodings
import Testing

@testable import NodeConnections

struct SystemPreviewTests {
  private func preview(_ lines: String...) throws -> SystemPreview {
    try #require(SystemPreview(Array((lines + ["status 0"]).joined(separator: "\n").utf8)))
  }

  private func file(_ key: String, _ text: String) -> String {
    "\(key) \(String(decoding: Base64.standard(Array(text.utf8)), as: UTF8.self))"
  }

  @Test func `a unit that stops and starts restarts, and user units are left out`() throws {
    let activation = try preview(
      "said would stop the following units: a.service, old.service", "said would restart systemd",
      "said would restart the following units: sshd.service",
      "said would start the following units: a.service",
      "said would restart the following user units: b.service"
    ).activation
    #expect(activation?.restarts == ["a.service", "sshd.service"] && activation?.stops == ["old.service"])
  }

  @Test func `only inhibitors that both systems have count`() throws {
    let next = file("next.switch-inhibitors", #"{"b": "2", "c": "1", "d": "1"}"#)
    #expect(
      try preview(file("now.switch-inhibitors", #"{"a":"1","b":"1","d":"1"}"#), next).inhibitors == [
        "b changes from 1 to 2"
      ])
    #expect(try preview(file("now.switch-inhibitors", "/nix/store/systemd\n"), next).inhibitors.isEmpty)
  }

  @Test func `another release or init interface inhibits a switch`() throws {
    let found = try preview(
      "now.release 25.11", "next.release 26.05", file("now.init-interface-version", "systemd 2"),
      file("next.init-interface-version", "systemd 3\n"))
    #expect(
      found.inhibitors == [
        "the NixOS release changes from 25.11 to 26.05",
        "the init interface changes from systemd 2 to systemd 3",
      ])
  }
}

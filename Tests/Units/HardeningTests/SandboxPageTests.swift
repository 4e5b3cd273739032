import Hardening
import Host
import Repository
import SystemdUnits
import Testing

/// docs/reference/sandboxes.md: an introduction, and the presets as `Hardening` has them.
@Suite struct SandboxPageTests {
  private static let mark = "<!-- Generated from the presets"

  @Test func `the page lists every preset with its reasons`() throws {
    let path = Repository.root + "/docs/reference/sandboxes.md"
    let recorded = String(decoding: try HostFile.read(path, limit: 1 << 20), as: UTF8.self)
    var lines = ["\(Self.mark) by SandboxPageTests: write above this line only. -->"]
    for preset in Hardening.presets {
      lines += [
        "", "## \(preset.name)", "", preset.summary.prefix(1).uppercased() + preset.summary.dropFirst() + ".",
      ]
      if preset.name == Hardening.defaultPreset.name {
        lines += ["", "```ini"] + Hardening.directives(of: preset).map { "\($0.key)=\($0.value)" } + ["```"]
      }
      guard !preset.relaxations.isEmpty else { continue }
      lines += ["", "| differs from `\(Hardening.defaultPreset.name)` in | because |", "|---|---|"]
      lines += preset.relaxations.map {
        "| \($0.directives.map { "`\($0)`" }.joined(separator: " ")) | \($0.reason) |"
      }
    }
    lines += ["", "## What a capability relaxes", "", "| capability | turns off | allows |", "|---|---|---|"]
    lines += Capability.withFurtherNeeds.map { capability in
      let cells = [
        [capability.name], capability.conflictingDirectives,
        capability.systemCalls + capability.addressFamilies,
      ]
      return "| " + cells.map { $0.map { "`\($0)`" }.joined(separator: " ") }.joined(separator: " | ") + " |"
    }
    let introduction = recorded[..<(try #require(recorded.firstRange(of: Self.mark)).lowerBound)]
    let page = introduction + lines.joined(separator: "\n") + "\n"
    if HostEnvironment.value("IMAGEGEN_RECORD") != nil {
      try HostFile.write(Array(page.utf8), to: path, mode: 0o644)
    }
    #expect(recorded == page, "run this test with IMAGEGEN_RECORD=1 and review the difference")
  }
}

internal import Diagnostics
internal import SystemdUnits

/// Services that generators make of other files at boot, and that units may name: Podman's of quadlets
/// (podman-systemd.unit(5)), and systemd's of init scripts (systemd-sysv-generator(8)).
enum GeneratedUnits {
  /// Below a root.
  static let quadletDirectories = ["/etc/containers/systemd", "/usr/share/containers/systemd"]
  static let scriptDirectory = "/etc/init.d"

  /// By a quadlet's type: what follows its name in the service's.
  private static let endings = [
    "container": "", "kube": "", "volume": "-volume", "network": "-network", "pod": "-pod", "image": "-image",
    "build": "-build",
  ]

  /// Rules that need nothing of what a generator adds: unknown directives, wrong values and ordering cycles.
  private static let rules: Set = ["SY001", "SY003", "SY005", "SY013", "GR001", "GR002"]

  static func mayBeQuadlet(_ file: String) -> Bool {
    file.contains(".") && endings[String(file.split(separator: ".").last ?? "")] != nil
  }

  /// The service of a quadlet, with the file's own sections for systemd at their offsets. `nil` for other files, such as
  /// meson.build and networkd's eth0.network.
  static func service(ofQuadlet file: String, _ bytes: [UInt8]) -> (name: UnitName, text: [UInt8])? {
    guard let dot = file.lastIndex(of: "."), case let type = String(file[file.index(after: dot)...]),
      let ending = endings[type]
    else { return nil }
    let stem = file[..<dot]
    // An instance's name stays at the end.
    let at = stem.firstIndex(of: "@") ?? stem.endIndex
    var name = String(stem[..<at] + ending + stem[at...])
    var sections: [String] = []
    var text: [UInt8] = []
    for line in bytes.split(separator: 0x0a, omittingEmptySubsequences: false) {
      let words = String(decoding: line.filter { $0 > 0x20 }, as: UTF8.self)
      if words.hasPrefix("["), words.hasSuffix("]") { sections.append(String(words.dropFirst().dropLast())) }
      if words.hasPrefix("ServiceName=") { name = String(words.trimmingPrefix("ServiceName=")) }
      let isForSystemd = sections.last.map { UnitSection(rawValue: $0) != nil } ?? true
      text += (isForSystemd ? Array(line) : line.map { _ in 0x20 }) + [0x0a]
    }
    guard sections.contains(where: { $0.lowercased() == type }), !sections.contains("Match"),
      let unit = UnitName(name + ".service")
    else { return nil }
    return (unit, text + "[Service]\nType=notify\nExecStart=/usr/bin/podman run\n".utf8)
  }

  static func service(ofScript file: String) -> (name: UnitName, text: [UInt8])? {
    UnitName(file.replacing(".sh", with: "") + ".service").map {
      ($0, Array("[Service]\nType=forking\nExecStart=\(scriptDirectory)/\(file) start\n".utf8))
    }
  }

  /// A report with only those findings in `sources` that hold for the files themselves. Their fixes would not.
  static func judged(_ report: Report, in sources: Set<SourceID>) -> Report {
    guard !sources.isEmpty else { return report }
    var kept = Report()
    for var finding in report.diagnostics {
      if let span = finding.span, sources.contains(span.source) {
        guard rules.contains(finding.code.description) else { continue }
        finding.fix = nil
      }
      kept.add(finding)
    }
    return kept
  }
}

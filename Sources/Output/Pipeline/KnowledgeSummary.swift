internal import FleetModel
internal import SystemdUnits

/// Describes what lint rules can tell apart in `NodeKnowledge.files(of:)`, so that similar nodes are linted once.
///
/// No rule depends on a node's name, or on the numbers and addresses in its environment files.
struct KnowledgeSummary {
  private(set) var bytes: [UInt8] = []
  private let nodeName: [UInt8]

  init(of node: Node, units: [UnitFile]) {
    nodeName = Array(node.name.value.description.utf8)
    for service in node.services {
      if let file = service.environmentFile {
        add(path: file.path.value.description, mode: file.mode.bits)
        let assignments = Self.assignments(in: units, beside: file.path.value.description)
        for entry in file.entries {
          let name = entry.name.value.description
          // A rule compares the values of a variable that the unit sets too.
          let isCompared = assignments.contains { $0.contains(name + "=") }
          add(name)
          add(isCompared ? entry.value.value : Self.withoutNumbers(entry.value.value))
        }
      }
      if let secrets = service.secretEnvironment {
        add(secrets.path.value.description)
        for variable in secrets.variables { add("\(variable.name)") }
      }
      for file in service.files { add(path: file.path.value.description, mode: file.mode.bits) }
    }
    for delivery in node.deliveries { add(path: delivery.path.value.description, mode: delivery.mode.bits) }
    for name in NodeKnowledge.accountNames(of: node) { add(name) }
  }

  private mutating func add(path: String, mode: UInt16) {
    add(path)
    bytes += [UInt8(mode >> 8), UInt8(mode & 0xff)]
  }

  /// Adds a text without the node's name. The markers are bytes that UTF-8 does not use.
  private mutating func add(_ text: String) {
    for byte in text.utf8 {
      bytes.append(byte)
      guard byte == nodeName.last, bytes.suffix(nodeName.count).elementsEqual(nodeName) else { continue }
      bytes.removeLast(nodeName.count)
      bytes.append(0xfe)
    }
    bytes.append(0xff)
  }

  /// Returns the values of `Environment=` in the units that read a file.
  private static func assignments(in units: [UnitFile], beside path: String) -> [String] {
    units.lazy.flatMap(\.sections)
      .filter { section in
        section.directives.contains { $0.key == "EnvironmentFile" && $0.value.hasSuffix(path) }
      }
      .flatMap { section in section.directives.filter { $0.key == "Environment" }.map(\.value) }
  }

  /// Replaces each decimal or hexadecimal number with a zero.
  private static func withoutNumbers(_ text: String) -> String {
    let zero = UInt8(ascii: "0")
    let isHexLetter = { (byte: UInt8) in (UInt8(ascii: "a")...UInt8(ascii: "f")).contains(byte) }
    var result: [UInt8] = []
    for byte in text.utf8 {
      if (zero...UInt8(ascii: "9")).contains(byte) {
        while let last = result.last, last == zero || isHexLetter(last) { result.removeLast() }
        result.append(zero)
      } else if result.last != zero || !isHexLetter(byte) {
        result.append(byte)
      }
    }
    return String(decoding: result, as: UTF8.self)
  }
}

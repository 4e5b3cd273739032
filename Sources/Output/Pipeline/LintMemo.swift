internal import Diagnostics
internal import Digests
internal import FleetModel
internal import Synchronization
internal import SystemdUnits

/// Sets of generated units in which the linter finds nothing. Nodes of a fleet run the same services: their units are
/// linted once. What has findings is linted for each node, since each has its own lines in the profiles.
final class LintMemo: Sendable {
  private let clean = Mutex<Set<SHA256Digest>>([])

  func report(on units: [UnitFile], of node: Node, lint: () -> Report) -> Report {
    let key = Self.key(of: units, node)
    if clean.withLock({ $0.contains(key) }) { return Report() }
    let report = lint()
    if report.diagnostics.isEmpty { clean.withLock { _ = $0.insert(key) } }
    return report
  }

  /// Values with paths and arguments that may contain a node's name and addresses. No rule looks at those.
  private static let named = ["Environment", "ExecStart", "LoadCredential"]

  private static func key(of units: [UnitFile], _ node: Node) -> SHA256Digest {
    let words = ([node.name.value.description] + node.addresses.map(\.address.value.description)).map {
      Array($0.utf8)
    }
    var text: [UInt8] = []
    for unit in units {
      text += unit.name.utf8
      text.append(0)
      for section in unit.sections {
        text += section.name.utf8
        text.append(0)
        for directive in section.directives {
          text += directive.key.utf8
          text.append(UInt8(ascii: "="))
          if named.contains(directive.key) {
            // Which program it is does matter.
            let program = directive.value.utf8.prefix { directive.key == "ExecStart" && $0 != 32 }
            text += program
            add(directive.value.utf8.dropFirst(program.count), without: words, to: &text)
          } else {
            text += directive.value.utf8
          }
          text.append(0)
        }
      }
    }
    return SHA256.digest(of: text)
  }

  /// Adds a value with a number in place of each word.
  private static func add(_ value: Substring.UTF8View, without words: [[UInt8]], to text: inout [UInt8]) {
    let bytes = Array(value)
    var index = 0
    while index < bytes.count {
      let place = words.firstIndex { word in
        bytes[index] == word[0] && bytes[index...].starts(with: word)
      }
      if let place {
        text += [1, UInt8(truncatingIfNeeded: place)]
        index += words[place].count
      } else {
        text.append(bytes[index])
        index += 1
      }
    }
  }
}

internal import Diagnostics
internal import FleetModel
internal import NodeUnits
internal import SystemdUnits

/// The linter's findings for each set of generated units, so that nodes with equal units are linted once.
struct LintMemo: Sendable {
  private struct Key: Hashable {
    let shape: UnitShape
    /// The values that the shape leaves out.
    let rest: String
    let foreignUnits: [String]
    let knowledge: [UInt8]
  }

  private let results: Memo<Key, LintResult> = .init()

  /// Returns the findings of `build`, which depend on no settings of the project.
  func buildReport(on shape: UnitShape, of node: Node) -> Report {
    report(on: shape, of: node) {
      NodeUnitLint.report(
        on: shape.units, of: node, settings: NodeKnowledge.buildSettings(for: node),
        stock: NodeKnowledge.stock(of: node))
    }
  }

  /// - Parameter knowledge: Describes what else `lint` knows of the node.
  func report(on shape: UnitShape, of node: Node, knowledge: [UInt8] = [], lint: () -> Report) -> Report {
    let key = Key(
      shape: shape, rest: Self.rest(of: shape, node),
      foreignUnits: node.foreignUnits, knowledge: knowledge)
    if let report = results[key]?.report(for: shape) { return report }
    let report = lint()
    if let result = LintResult(report, on: shape, nodeWords: Self.words(of: node)) {
      results.keep(result, for: key)
    }
    return report
  }

  private static func words(of node: Node) -> [String] {
    [node.name.value.description] + node.addresses.map(\.address.value.description)
  }

  /// Values with paths and arguments that may contain a node's name and addresses. No rule looks at those.
  private static let named = ["Environment", "ExecStart", "LoadCredential"]

  private static func rest(of shape: UnitShape, _ node: Node) -> String {
    let words = words(of: node).map { Array($0.utf8) }
    var text: [UInt8] = []
    for section in shape.units.lazy.flatMap(\.sections) {
      for directive in section.directives where directive.namesNode {
        // Which program it is does matter.
        let (isNamed, isCommand) = (named.contains(directive.key), directive.key == "ExecStart")
        let kept = directive.value.utf8.prefix { !isNamed || isCommand && $0 != 32 }
        text += kept
        add(directive.value.utf8[kept.endIndex...], without: words, to: &text)
        text.append(0)
      }
    }
    return String(decoding: text, as: UTF8.self)
  }

  /// Adds a value with a number in place of each word.
  private static func add(_ value: Substring.UTF8View, without words: [[UInt8]], to text: inout [UInt8]) {
    let bytes = Array(value)
    var beginsWord = [Bool](repeating: false, count: 256)
    for word in words { beginsWord[Int(word[0])] = true }
    var index = 0
    while index < bytes.count {
      let place = beginsWord[Int(bytes[index])] ? words.firstIndex { bytes[index...].starts(with: $0) } : nil
      if let place {
        text += "\u{1}\(place)\u{1}".utf8
        index += words[place].count
      } else {
        text.append(bytes[index])
        index += 1
      }
    }
  }
}

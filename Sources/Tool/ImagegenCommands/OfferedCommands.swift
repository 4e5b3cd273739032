internal import CommandLineKit
internal import Diagnostics
internal import Encodings

/// The commands in help lines and advice. They must stay in the lab, and with the directories that were given, or pasting
/// one changes the real nodes or another store.
///
/// Modules write such a command between backticks. A finding's message and quotation may hold the words of a user or a
/// node, and stay as they are.
struct OfferedCommands {
  private let isInLab: Bool = Session.lab != nil
  private let places: [(option: String, value: String)]

  init(_ arguments: ParsedArguments) {
    places = ["profiles", "out", "secrets"].filter(arguments.flag).compactMap { option in
      arguments.values(option).last.map { (option, shellWord($0)) }
    }
  }

  /// The words before a verb.
  var program: [String] { isInLab ? ["imagegen", "lab"] : ["imagegen"] }

  /// One of imagegen's own sentences.
  func adapted(_ advice: String) -> String {
    guard isInLab || !places.isEmpty else { return advice }
    return advice.split(separator: "`", omittingEmptySubsequences: false).enumerated().map { index, part in
      index.isMultiple(of: 2) ? String(part) : adapted(line: part)
    }.joined(separator: "`")
  }

  /// Each of its commands.
  private func adapted(line: Substring) -> String {
    for separator in [" | ", " || ", " && ", "; ", " -- "] {
      guard let range = line.firstRange(of: separator) else { continue }
      return adapted(line: line[..<range.lowerBound]) + separator + adapted(line: line[range.upperBound...])
    }
    var words: [String] = line.split(separator: " ", omittingEmptySubsequences: false).map(String.init)
    guard words.count > 1, words[0] == "imagegen", !words.contains("--help") || isInLab,
      let command = Command.named(words[1...].joined(separator: " ")), command.reach != .profiles
    else { return String(line) }
    let lacking = places.filter { place in
      !words.contains("--" + place.option)
        && command.spec.common?.contains { $0.long == place.option } == true
    }
    let end: Int = words.firstIndex { ["--", "<", ">"].contains($0) } ?? words.endIndex
    words.insert(contentsOf: lacking.map { "--\($0.option) \($0.value)" }, at: end)
    return (command.reach == .lab ? words : program + words.dropFirst()).joined(separator: " ")
  }

  func adapted(_ report: Report) -> Report {
    guard isInLab || !places.isEmpty else { return report }
    return report.diagnostics.reduce(into: Report()) { report, finding in
      var finding = finding
      finding.help = finding.help.map(adapted)
      report.add(finding)
    }
  }
}

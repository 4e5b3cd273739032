internal import Diagnostics

/// The commands in help lines and advice. In the lab they must stay in the lab, or pasting one changes the real nodes.
///
/// Modules write such a command between backticks. A finding's message and quotation may hold the words of a user or a
/// node, and stay as they are.
struct OfferedCommands {
  let isInLab: Bool

  /// The words before a verb.
  var program: [String] { isInLab ? ["imagegen", "lab"] : ["imagegen"] }

  /// One of imagegen's own sentences.
  func adapted(_ advice: String) -> String {
    guard isInLab else { return advice }
    return advice.split(separator: "`", omittingEmptySubsequences: false).enumerated().map { index, part in
      let words = part.split(separator: " ", omittingEmptySubsequences: false)
      guard !index.isMultiple(of: 2), words.count > 1, words[0] == "imagegen",
        ![.profiles, .lab].contains(Command.named(words[1])?.reach)
      else { return String(part) }
      return (program + words.dropFirst().map(String.init)).joined(separator: " ")
    }.joined(separator: "`")
  }

  func adapted(_ report: Report) -> Report {
    guard isInLab else { return report }
    return report.diagnostics.reduce(into: Report()) { report, finding in
      var finding = finding
      finding.help = finding.help.map(adapted)
      report.add(finding)
    }
  }
}

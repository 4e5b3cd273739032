/// Shells that completions can be made for.
public enum CompletionShell: String, CaseIterable, Sendable {
  /// GNU bash.
  case bash
  /// The Z shell.
  case zsh
  /// The friendly interactive shell.
  case fish
}

extension ToolSpec {
  /// The completion script for a shell, made from the table.
  ///
  /// - Parameter named: how to complete what help calls by a name in capitals, such as `NODE`.
  public func completions(for shell: CompletionShell, named: [String: CompletionKind] = [:]) -> String {
    let kinds = CompletionKinds(named: named)
    return switch shell {
    case .bash: BashCompletion(tool: shown, kinds: kinds).text
    case .zsh: ZshCompletion(tool: shown, kinds: kinds).text
    case .fish: FishCompletion(tool: shown, kinds: kinds).text
    }
  }
}

/// How a shell completes a value or an operand.
public enum CompletionKind: Equatable, Sendable {
  /// One of these words.
  case words([String])
  /// One of the words that this script for sh(1) prints. It contains no single quotes, colons and backslashes, which each
  /// shell treats in its own way.
  case script(String)
  /// A file.
  case files
  /// A directory.
  case folders
  /// Only the user knows.
  case nothing
}

struct CompletionKinds {
  let named: [String: CompletionKind]

  func callAsFunction(_ option: OptionSpec) -> CompletionKind { kind(option.placeholder, option.choices) }

  func callAsFunction(_ operand: OperandSpec) -> CompletionKind { kind(operand.name, operand.choices) }

  private func kind(_ placeholder: String?, _ choices: [String]) -> CompletionKind {
    guard choices.isEmpty else { return .words(choices) }
    switch placeholder {
    case "DIR": return .folders
    case "FILE", "PATH": return .files
    // Of `NODE|PATH` the shell offers nodes.
    default: return placeholder.flatMap { named[String($0.prefix { $0 != "|" })] } ?? .nothing
    }
  }
}

extension OptionSpec {
  /// `--format` and, where there is one, `-f`.
  var spellings: [String] { ["--\(long)"] + (short.map { ["-\($0)"] } ?? []) }
}

/// Text as one word of a shell, in single quotes.
enum ShellWord {
  /// POSIX shells: nothing is special within single quotes but the quote itself.
  static func quoted(_ text: String) -> String {
    "'" + text.split(separator: "'", omittingEmptySubsequences: false).joined(separator: "'\\''") + "'"
  }

  /// fish knows `\'` and `\\` within single quotes.
  static func fishQuoted(_ text: String) -> String {
    "'" + text.reduce(into: "") { $0 += ($1 == "'" || $1 == "\\") ? "\\\($1)" : String($1) } + "'"
  }
}

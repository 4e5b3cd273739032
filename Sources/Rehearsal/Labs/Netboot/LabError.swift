public import Diagnostics
public import Host

/// Why a lab does not run.
public enum LabError: CommandError {
  /// The host refused something.
  case host(HostError)
  /// A program is not there; the package that has it.
  case missing(program: String, package: String)
  /// A program that has to run has ended; what it said last.
  case ended(program: String, status: Int32, words: [String])
  /// A program that is run for its effect failed.
  case failed(command: String, words: String)
  /// No card of this host fits.
  case noCard(String)
  /// What was to be proved is not so; in which ways.
  case refuted(String, [String])
  /// What was asked for makes no sense.
  case input(String, help: String)

  /// What the body gives; its error as one of a lab.
  static func host<Value: ~Copyable>(_ body: () throws(HostError) -> Value) throws(LabError) -> Value {
    do throws(HostError) { return try body() } catch { throw .host(error) }
  }

  /// What is wrong.
  public var message: String {
    switch self {
    case .host(let error): error.message
    case .missing(let program, _): "\(program) is not installed"
    case .ended(let program, let status, let words):
      "\(program) exited with status \(status)" + (words.last.map { ": \($0)" } ?? "")
    case .failed(let command, let words): "\(command): \(words)"
    case .noCard(let reason): reason
    case .input(let reason, _): reason
    case .refuted(let claim, let faults): claim + ": " + faults.joined(separator: "; ")
    }
  }

  /// What to do about it.
  public var help: String? {
    switch self {
    case .missing(_, let package): return "run `apt-get install \(package)`"
    case .ended(_, _, let words):
      let said = words.joined(separator: "\n")
      if said.contains("Address already in use") {
        return "another server uses that port; run `ss -lntup` to find it"
      }
      if said.contains("Permission denied") || said.contains("Operation not permitted") {
        return "run as root, or use --segment, which creates a private network"
      }
      return nil
    case .noCard: return "choose one with --interface; run `ip address show` to list them"
    case .input(_, let help): return help
    case .host, .failed, .refuted: return nil
    }
  }

  /// The same as a command's failure.
  public var failure: CommandFailure {
    let status: ExitStatus =
      switch self {
      case .input: .usage
      case .refuted: .findings
      default: .environment
      }
    return CommandFailure(status: status, message: message, help: help)
  }
}

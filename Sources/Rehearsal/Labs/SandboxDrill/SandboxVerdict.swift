internal import Diagnostics
internal import Encodings
internal import FleetAccess
internal import FleetModel
internal import SandboxAdvice

/// What the sandbox drill has found out about one service.
struct SandboxVerdict: Sendable {
  enum Finding: Sendable {
    /// The service starts as its profile describes it.
    case healthy
    /// The service starts with these relaxations, and not without any one of them.
    case curable([Relaxation])
    /// The service fails with every relaxation.
    case incurable(journal: [String])
    /// The same unit passes at one time and fails at another.
    case unsteady(journal: [String])
    /// The service was not tried, because it requires this one, which does not start.
    case blocked(by: Name)
  }

  let service: Service
  let finding: Finding
  let startCount: Int

  private static let journalLineLimit: Int = 15

  var name: Name { service.name.value }
  var isHealthy: Bool { if case .healthy = finding { true } else { false } }
  var isCurable: Bool { if case .curable = finding { true } else { false } }

  /// The paragraphs for the operator, which are empty for a healthy service.
  var report: String {
    guard !isHealthy else { return "" }
    let details = yamlLines.isEmpty ? journal.map { "| " + terminalSafe($0) } : [""] + yamlLines
    return ([summary] + details + (note.map { ["", $0] } ?? [])).joined(separator: "\n") + "\n\n"
  }

  var json: JSONValue {
    .object([
      "service": .string(name.description), "result": .string(resultName), "starts": .integer(startCount),
      "yaml": isCurable ? .string(yamlLines.map { $0 + "\n" }.joined()) : nil,
      "journal": .strings(ifAny: journal),
    ])
  }

  private var resultName: String {
    switch finding {
    case .healthy: "healthy"
    case .curable: "curable"
    case .incurable: "incurable"
    case .unsteady: "unsteady"
    case .blocked: "blocked"
    }
  }

  private var summary: String {
    switch finding {
    case .healthy: "\(name) starts in its sandbox."
    case .curable: "\(name) starts with these keys, which replace the same keys in its profile:"
    case .incurable: "No exception helps \(name): it also fails without its sandbox. Its journal ends with:"
    case .unsteady: "\(name) passes only some of its starts, whatever its sandbox. Its journal ends with:"
    case .blocked(let requirement):
      "\(name) was not tried, because it requires \(requirement), which does not start."
    }
  }

  private var yamlLines: [String] {
    guard case .curable(let relaxations) = finding else { return [] }
    return ProfileChange(applying: relaxations, to: service).yamlLines
  }

  private var journal: [String] {
    switch finding {
    case .incurable(let journal), .unsteady(let journal): journal.suffix(Self.journalLineLimit)
    case .healthy, .curable, .blocked: []
    }
  }

  /// What each capability lets a program do to the files of other services.
  private static let dangerousCapabilities: KeyValuePairs<String, String> = [
    "CAP_DAC_OVERRIDE": "read and write", "CAP_DAC_READ_SEARCH": "read",
    "CAP_FOWNER": "change the permissions of",
    "CAP_CHOWN": "take over", "CAP_SETUID": "become the owner of", "CAP_SETGID": "join the group of",
    "CAP_SYS_PTRACE": "inspect the processes that read", "CAP_SYS_ADMIN": "get at",
    "CAP_SYS_MODULE": "get at",
    "CAP_SYS_RAWIO": "get at", "CAP_MKNOD": "make devices that lead to",
    "CAP_SETFCAP": "prepare programs that get at",
    "CAP_BPF": "watch the kernel read",
  ]

  /// Returns a warning for each relaxation that lets a program reach other services' files, with a tighter solution.
  private static func warning(about relaxations: [Relaxation]) -> String? {
    var sentences = dangerousCapabilities.filter { relaxations.contains(.capability($0.key)) }.map {
      "\($0.key) comes close to root, because it lets the program \($0.value) other services' files."
    }
    if relaxations.contains(.capability("CAP_SETUID")) {
      sentences.append(
        "The program changes its own user. If you can turn that off, it needs fewer exceptions.")
    } else if !sentences.isEmpty {
      sentences.append(
        "Try first to move its PID file and sockets to a `runtime-directory`, and its data to `state`, "
          + "or set `user` to its package's account.")
    }
    if relaxations.contains(where: { if case .removing = $0 { true } else { false } }) {
      sentences.append("Root can leave the sandbox through what these exceptions open in /run.")
    }
    return sentences.isEmpty ? nil : sentences.joined(separator: " ")
  }

  /// A hint at a tighter solution, or at a restriction that the drill could not lift.
  private var note: String? {
    switch finding {
    case .curable(let relaxations): Self.warning(about: relaxations)
    case .incurable where service.rawDirectives.contains { $0.section == "Service" }:
      "The directives under `unit` stayed as they are in every start."
    default: nil
    }
  }
}

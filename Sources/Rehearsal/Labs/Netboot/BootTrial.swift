public import BootRoots
internal import Digests
public import Encodings
internal import FleetModel
internal import NetbootEmission

/// What a machine did when it booted: collected while it does, and judged at the end.
public struct BootTrial: Sendable {
  private let subject: BootSubject
  /// Paths and bytes that the simulation foretold.
  private let foretold: [String]
  private var fetched: [String] = []
  private var words: [String: String] = [:]
  private var unfit: [String] = []
  private var last: [String] = []
  /// What the machine said last.
  public var lastWords: [String] { last }
  /// Whether the machine has said and told all that it has to.
  public var isOver: Bool { words["READY"] != nil && hasReported }
  private var hasReported = false

  /// Begins a trial.
  ///
  /// - Parameter fetches: What `simulate --netboot` foretells.
  public init(_ subject: BootSubject, fetches: [(path: String, bytes: Int?)]) {
    self.subject = subject
    foretold = fetches.map { Self.fetch($0.path, $0.bytes) }
  }

  private static func fetch(_ path: String, _ bytes: Int?) -> String {
    "\(path) \(bytes.map { "\($0) bytes" } ?? "not found")"
  }

  /// What the servers did.
  public mutating func take(_ event: BootEvent) {
    guard event.node == "\(subject.machine.node)" else { return }
    switch event.step {
    case .dhcp: break
    case .report: hasReported = true
    default:
      let line = Self.fetch(event.path ?? "", event.problem == nil ? event.bytes : nil)
      // A machine that begins anew is judged by its last boot; firmware fetches a program once for its size alone.
      if line == foretold.first { fetched = [] }
      fetched.append(line)
    }
  }

  /// A line of the serial console.
  public mutating func take(console line: String) {
    let plain = line.unicodeScalars.filter { $0.value >= 32 && $0.value < 127 }
    let text = String(String.UnicodeScalarView(plain))
    last.append(text)
    if last.count > 12 { last.removeFirst() }
    guard let start = text.firstRange(of: "IMAGEGEN-") else { return }
    let parts = text[start.upperBound...].split(separator: " ", maxSplits: 1).map(String.init)
    guard let key = parts.first else { return }
    if key == "IDENTITY" { (words, unfit) = ([:], []) }
    if key == "FIT", parts.count > 1, parts[1] != "yes" {
      unfit.append(parts[1].hasPrefix("no: ") ? String(parts[1].dropFirst(4)) : parts[1])
    }
    words[key] = parts.count > 1 ? parts[1] : ""
  }

  /// The command line that the kernel must have been given. On UEFI iPXE puts the image's name in front.
  private var commandLine: String {
    if subject.firmware == "uefi", subject.machine.bootsByGRUB { return subject.machine.commandLineOfGRUB }
    return (subject.firmware == "bios" ? "" : "kernel ") + subject.machine.commandLine
  }

  /// What is not as it must be; nothing where the boot is proved.
  public var faults: [String] {
    guard words["READY"] != nil else {
      let said = last.filter { !$0.isEmpty }
      return [
        "the boot timed out; "
          + (said.isEmpty
            ? "the machine printed nothing" : "its last line was: " + said.joined(separator: " | "))
      ]
    }
    var faults: [String] = []
    let machine = subject.machine
    let identity = Set((words["IDENTITY"] ?? "").split(separator: " ").map(String.init))
    let cards = machine.cards.map { "mac=\($0.mac)" }
    let addresses = machine.cards.compactMap(\.address).map { "address=\($0)" }
    let wanted = ["fleet=\(machine.fleet)", "node=\(machine.node)", "host=\(machine.host)"]
    if !identity.isSuperset(of: wanted) || identity.isDisjoint(with: cards)
      || !addresses.isEmpty && identity.isDisjoint(with: addresses)
    {
      faults.append("the machine identified itself as \(words["IDENTITY"] ?? "an unknown machine")")
    }
    if words["CMDLINE"] != commandLine {
      faults.append(
        "its kernel command line is '\(words["CMDLINE"] ?? "")', but '\(commandLine)' was published")
    }
    if words["FIT"] != "yes" {
      faults.append("its hardware does not match its profile: " + unfit.joined(separator: "; "))
    }
    if !hasReported { faults.append("it did not report to the server") }
    if fetched != foretold {
      let found = fetched.joined(separator: ", ")
      faults.append("it fetched \(found), but \(foretold.joined(separator: ", ")) was expected")
    }
    return faults
  }

  /// The proof, of a trial without faults: what was booted, by digest, and by what. It has no time in it, so that the
  /// same boot gives the same bytes.
  ///
  /// - Parameters:
  ///   - machinery: QEMU's version, how it computes, and its firmware by digest.
  ///   - tool: Name and version of this program.
  public func proof(machinery: [(String, String)], tool: String) -> JSONValue {
    let machine = subject.machine
    return .object([
      "version": .integer(1), "subject": .string(subject.digest), "verdict": .string("boots"),
      "fleet": .string("\(machine.fleet)"), "node": .string("\(machine.node)"),
      "firmware": .string(subject.firmware), "kernel": .string("\(machine.kernel.digest)"),
      "initrds": .object(
        machine.initrds.map { JSONValue.Member($0.name, .string("\($0.file.digest)")) }),
      "commandLine": .string(commandLine),
      "machinery": .object(machinery.map { JSONValue.Member($0.0, .string($0.1)) }),
      "tool": .string(tool),
    ])
  }
}

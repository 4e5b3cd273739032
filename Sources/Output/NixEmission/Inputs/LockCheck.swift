public import Diagnostics
internal import Encodings
public import FleetModel

extension FlakeLock {
  /// Why a lock does not fit an input.
  public enum Mismatch: Sendable {
    case missing, source, pin, files, follows
  }

  /// Reads the lock of a fleet.
  public init(_ file: LockFile, of fleet: Name) throws(Diagnostic) {
    switch file.content {
    case .unreadable(let message):
      throw Diagnostic(.damagedLock, message, at: nil, help: "make it a readable file, or remove it")
    case .bytes(let bytes):
      do throws(JSONError) { self = try FlakeLock(bytes) } catch {
        throw Diagnostic(
          .damagedLock, "\(file.path) is damaged: \(error.message)",
          at: Span(source: file.source, start: error.offset, end: error.offset),
          help: "restore one version of it from git and run `imagegen pin \(fleet) --missing`, "
            + "or run `imagegen pin \(fleet)`, which updates all inputs")
      }
    }
  }

  public func mismatch(with input: FlakeInput) -> Mismatch? {
    let name = input.name.value.description
    guard let entry = self[name] else { return .missing }
    guard entry.original.isSame(as: input.sourceInFlake), entry.isFlake == input.isFlake else {
      return .source
    }
    if let pin = input.pin?.value, pin != entry.pin { return .pin }
    // Before 2.26, Nix locks a relative path by its hash, and would take the former files from its store.
    if let copy = input.copy, let hash = entry.narHash, hash != NixArchive.hash(of: copy.files) {
      return .files
    }
    let follows = input.follows.map(\.value.description)
    let differs = entry.inputs.contains {
      $0.key != name && follows.contains($0.key) != ($0.value == .strings([$0.key]))
    }
    return differs ? .follows : nil
  }
}

/// Compares a fleet's inputs with its lock, without Nix.
struct LockCheck {
  /// What the flake gets; `nil` where nothing is locked.
  private(set) var lock: FlakeLock?
  private(set) var report = Report()
  private let fleet: Fleet

  init(_ fleet: Fleet) {
    self.fleet = fleet
    do throws(Diagnostic) {
      if let file = fleet.lock {
        compare(try FlakeLock(file, of: fleet.name.value), file)
      } else {
        takePins()
      }
    } catch {
      report.add(error)
    }
  }

  private var completion: String {
    "run `imagegen pin \(fleet.name.value) --missing` to update flake.lock"
  }

  private mutating func takePins() {
    for input in fleet.flakeInputs where !input.isLockedByPin {
      let (rule, text): (Rule, String) =
        input.pin == nil
        ? (.unpinnedInput, "is not pinned, so each evaluation may use a different revision")
        : (.shallowLock, "is pinned without a flake.lock, so Nix fails if it has inputs of its own")
      report.add(Diagnostic(rule, "input \(input.name.value) \(text)", at: input.name.span, help: completion))
    }
    let pins = FlakeLock(pinsOf: fleet.flakeInputs)
    lock = pins.names.isEmpty ? nil : pins
  }

  private mutating func compare(_ lock: FlakeLock, _ file: LockFile) {
    self.lock = lock
    for input in fleet.flakeInputs {
      if let mismatch = lock.mismatch(with: input) {
        report.add(finding(mismatch, input, file))
        continue
      }
      let own = lock[input.name.value.description]?.inputs.map(\.key) ?? []
      for followed in input.follows where !own.contains(followed.value.description) {
        report.add(
          Diagnostic(
            .idleFollows, "\(input.name.value) has no input named \(followed.value)", at: followed.span,
            help: "remove it from `follows`"))
      }
    }
    let names = fleet.flakeInputs.map(\.name.value.description)
    for name in lock.names where !names.contains(name) {
      report.add(
        Diagnostic(
          .outdatedLock, "\(file.path) has input \(name), which fleet.yaml does not declare",
          at: Span(source: file.source, start: 0, end: 0), help: completion))
    }
  }

  private func finding(_ mismatch: FlakeLock.Mismatch, _ input: FlakeInput, _ file: LockFile) -> Diagnostic {
    let (text, span): (String, Span?) =
      switch mismatch {
      case .missing: ("lacks", input.name.span)
      case .source: ("has another source or branch for", input.branch?.span ?? input.url.span)
      case .pin: ("has another pin for", input.pin?.span)
      case .files: ("has the hash of other files for", input.url.span)
      case .follows: ("has other `follows` for", input.follows.first?.span ?? input.name.span)
      }
    return Diagnostic(
      .outdatedLock, "\(file.path) \(text) input \(input.name.value)", at: span,
      help: mismatch == .source
        ? "run `imagegen pin \(fleet.name.value) --input \(input.name.value)`" : completion)
  }
}

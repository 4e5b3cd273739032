public import Diagnostics
internal import FleetModel
internal import Host
internal import NixEmission
public import Profiles

/// Lets Nix lock the inputs of a fleet's flake, and keeps the lock beside fleet.yaml.
public struct InputPinning {
  public struct Outcome {
    public var changes: [InputChange]
    /// Paths of the files that have changed.
    public var written: [String]
  }

  private let context: FleetContext
  private let inputs: [FlakeInput]
  private let moved: Set<String>

  /// - Parameter names: The inputs that move to their latest commits; `nil` for all. Others are locked if they are not yet.
  /// - Parameter images: Other names that the operator may have meant.
  public init(_ context: FleetContext, moving names: [String]?, besides images: [String] = [])
    throws(CommandFailure)
  {
    self.context = context
    inputs = context.fleet.flakeInputs
    let known = inputs.map(\.name.value.description)
    for name in names ?? [] where !known.contains(name) {
      throw CommandFailure(
        status: .findings, message: "\(context.fleet.name.value) has no input named \(name)",
        help: Suggestion.nearest(to: name, in: known + images).map { "did you mean \($0)?" }
          ?? "known: " + (known + images).joined(separator: ", "))
    }
    moved = Set(names ?? known)
  }

  /// Changes no file unless Nix has locked every input.
  public func run() throws(CommandFailure) -> Checked<Outcome> {
    let fleet = context.fleet
    let unnamedNixpkgs = NixEmission.report(onNixpkgsOf: fleet)
    guard !unnamedNixpkgs.hasErrors else { return Checked(nil, unnamedNixpkgs) }
    var stored: FlakeLock?
    do throws(Diagnostic) {
      if let file = fleet.lock { stored = try FlakeLock(file, of: fleet.name.value) }
    } catch {
      guard moved.count == inputs.count else { return Checked(nil, Report(error)) }
    }
    let checked = try complete(kept(of: stored ?? FlakeLock(pinsOf: inputs.filter(\.isLockedByPin))))
    guard let lock = checked.value else { return Checked(nil, checked.report) }
    let changes = InputChange.all(from: stored ?? FlakeLock(pinsOf: inputs), to: lock)
    return Checked(Outcome(changes: changes, written: try write(lock, isNew: lock.bytes != stored?.bytes)))
  }

  /// The lock without what Nix has to fetch. Nix changes `follows` without moving the input.
  private func kept(of lock: FlakeLock) -> FlakeLock {
    var kept = lock
    for input in inputs {
      let (name, mismatch) = (input.name.value.description, lock.mismatch(with: input))
      if moved.contains(name) || mismatch != nil && mismatch != .follows { kept.remove(name) }
    }
    return kept
  }

  private func complete(_ kept: FlakeLock) throws(CommandFailure) -> Checked<FlakeLock> {
    // These stay at their pins in fleet.yaml, and Nix adds their own inputs.
    let held = inputs.filter {
      $0.pin != nil && !moved.contains("\($0.name.value)") && kept["\($0.name.value)"] == nil
    }
    let flake = NixEmission.flake(ofInputs: inputs, held: held.map(\.name.value))
    guard let text = flake.value else { return Checked(nil, flake.report) }
    var lock = try NixLocking(fleet: context.fleet).complete(kept, for: text)
    for input in held { lock.restoreBranch(of: input) }
    for var input in inputs {
      input.pin = nil
      guard lock.mismatch(with: input) != nil else { continue }
      throw CommandFailure(
        status: .environment, message: "Nix did not lock input \(input.name.value) as fleet.yaml declares it",
        help: "write its `url` as `nix flake metadata` prints it, and pin it with --input \(input.name.value)"
      )
    }
    return Checked(lock)
  }

  private func write(_ lock: FlakeLock, isNew: Bool) throws(CommandFailure) -> [String] {
    var changes = [try profile(withPinsOf: lock)].compactMap(\.self)
    let path = context.profiles.lockPath
    let written = changes.map(\.path) + (isNew ? [path] : [])
    var created: [(path: String, bytes: [UInt8])] = []
    do throws(HostError) {
      switch context.fleet.lock?.content {
      case _ where !isNew: break
      case nil: created = [(path, lock.bytes)]
      case .bytes(let former)?: changes.append((path, former, lock.bytes))
      case .unreadable?: changes.append((path, try HostFile.read(path, limit: LockFile.limit), lock.bytes))
      }
      try HostFile.rewrite(changes, creating: created)
    } catch {
      throw .environment(error)
    }
    return written
  }

  /// fleet.yaml with the locked commits of the inputs that have `github`; `nil` if it has them already.
  private func profile(withPinsOf lock: FlakeLock) throws(CommandFailure) -> (
    path: String, former: [UInt8], bytes: [UInt8]
  )? {
    var pins: [FlakeInput] = []
    for var input in inputs where input.github != nil {
      guard let pin = lock[input.name.value.description]?.pin, pin != input.pin?.value else { continue }
      input.pin = Sourced(pin, input.name.origin)
      pins.append(input)
    }
    guard !pins.isEmpty else { return nil }
    let path = context.profiles.folder + "/fleet.yaml"
    let former: [UInt8]
    do throws(HostError) { former = try HostFile.read(path, limit: 1 << 20) } catch {
      throw .environment(error)
    }
    guard let next = PinEditing(former)?.setting(pins) else {
      throw CommandFailure(
        status: .findings, message: "cannot add the pins to \(path) in the form that it has",
        help: "write `inputs` with one input a line, then run the command again")
    }
    return (path, former, next)
  }
}

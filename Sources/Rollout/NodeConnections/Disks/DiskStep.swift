internal import Encodings
internal import Host

/// What a node does to a new disk: a function of `replace-disk.sh`. Numbers are those of partitions.
public enum DiskStep: Hashable, Sendable {
  case erase
  /// - Parameter like: The kernel's name of a good disk.
  case mark(like: String)
  /// - Parameter arguments: Of sgdisk.
  case table(arguments: [String])
  case esp(Int, place: String, options: String, pass: Int, arguments: [String])
  case swap(Int, options: String)
  case randomSwap(Int)
  /// Copies loader and kernels to the ESPs.
  case loader
  /// - Parameter line: The disk's place among those that have GRUB for BIOS, from 1.
  case biosLoader(line: Int, directory: String)
  case bootEntry(Int)
  /// - Parameter array: The kernel's name of it.
  case join(Int, array: String)

  fileprivate var words: [String] {
    switch self {
    case .erase: ["erase"]
    case .mark(let good): ["own", good]
    case .table(let arguments): ["table"] + arguments
    case .esp(let number, let place, let options, let pass, let arguments):
      ["esp", "\(number)", place, options, "\(pass)"] + arguments
    case .swap(let number, let options): ["swap", "\(number)", options]
    case .randomSwap(let number): ["random_swap", "\(number)"]
    case .loader: ["loader"]
    case .biosLoader(let line, let directory): ["bios", "\(line)", directory]
    case .bootEntry(let number): ["entry", "\(number)"]
    case .join(let number, let array): ["join", "\(number)", array]
    }
  }

  /// How a run of steps has ended.
  public struct Ending: Sendable {
    public let outcome: NodeShell.Outcome
    /// The index of the last step that has begun; `nil` if nothing was written.
    public let lastStep: Int?
    /// Whether the firmware has not kept the boot entry.
    public let lacksBootEntry: Bool
  }
}

extension NodeShell {
  /// Carries out the steps, unless the disk has changed since the survey.
  ///
  /// - Parameter name: The disk's name in the profile.
  public func prepare(
    _ disk: DiskSurvey.Candidate, as name: String, by steps: [DiskStep], on host: RemoteHost
  )
    async throws(ConnectionFailure) -> DiskStep.Ending
  {
    var calls: [[String]] = [["begin", disk.disk.name, disk.digest, name]]
    for (index, step) in steps.enumerated() { calls += [["echo", "step", "\(index)"], step.words] }
    calls.append(["finish"])
    let script =
      Resource.describeDisks + Resource.replaceDisk
      + calls.map { $0.map(shellWord).joined(separator: " ") + "\n" }.joined()
    // systemd waits up to a quarter of an hour for a device.
    let result = try await run(script, on: host, seconds: 1800)
    let values = AnswerLines(result.output).values
    return DiskStep.Ending(
      outcome: Outcome(result), lastStep: values["step"].flatMap { Int($0) },
      lacksBootEntry: values["entry"] != nil)
  }
}

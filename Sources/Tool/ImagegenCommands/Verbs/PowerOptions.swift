internal import CommandLineKit
internal import DiagnosticRendering
internal import Diagnostics
internal import Host
internal import NetbootPublishing
internal import Power

/// The command line of `imagegen power`.
struct PowerOptions {
  /// `nil` for `power status`.
  let change: PowerChange?
  let root: RootLocation?
  let seconds: Int
  /// What follows the verb, without the pins.
  let words: [String]

  init(_ arguments: ParsedArguments) throws(CommandFailure) {
    let device: BootDevice? = arguments.value("boot").flatMap(BootDevice.init)
    change =
      switch OfferedCommand.Verb(rawValue: arguments.verb) {
      case .powerOn: .on(from: device)
      case .powerOff: .off(isHard: arguments.flag("hard"))
      case .powerReset: device != nil || arguments.flag("hard") ? .powerCycle(from: device) : .reset
      default: nil
      }
    root = try arguments.value("from").map { text throws(CommandFailure) in try RootLocation(text) }
    guard device != .network || root != nil else {
      throw .usage(
        "--boot network needs --from: a machine that is armed there wipes its disks",
        help: "add --from with the PXE directory, as DIR or [USER@]HOST:DIR")
    }
    seconds = change == nil ? BMCSurvey.seconds : try arguments.timeoutInSeconds()
    if let word = arguments.values("pin").first(where: { BMCPin($0) == nil }) {
      throw .usage(
        "--pin needs NODE=sha256//…, not \(word)",
        help: "run `\(imagegen: .powerStatus)`, which prints the keys")
    }
    words =
      arguments.operands + arguments.words(of: "boot", "from", "interrupt", "timeout")
      + ["hard", "yes", "dry-run"].filter(arguments.flag).map { "--" + $0 }
  }
}

extension Session {
  /// Whether a person is there to answer. A program that reads JSON is not asked.
  var asksAboutBMCs: Bool {
    HostQuestion.isPossible && format == .text && !arguments.flag("yes") && !arguments.flag("dry-run")
  }

  /// - Parameter again: This command without the pins of BMCs.
  func bmcPinning(again: String) -> BMCPinning {
    let asks: Bool = asksAboutBMCs
    return BMCPinning(
      given: arguments.values("pin").compactMap(BMCPin.init), isStored: !arguments.flag("dry-run"),
      again: again
    ) { asks && Console.agrees($0 + "\nPin them?") }
  }
}

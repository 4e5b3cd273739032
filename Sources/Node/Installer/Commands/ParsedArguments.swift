internal import Bundles
internal import InstallerCalls

/// A command line, sorted into operands and groups of typed options.
final class ParsedArguments {
  /// An option as it was written: `--name` or `--name=value`.
  private struct Option {
    let name: String
    let inlineValue: String?

    init(_ argument: String) {
      let equalsSign = argument.utf8.firstIndex(of: UInt8(ascii: "="))
      name = equalsSign.map { String(argument[..<$0]) } ?? argument
      inlineValue = equalsSign.map { String(argument[argument.utf8.index(after: $0)...]) }
    }
  }

  private static let secondsPerDay: Int = 86_400

  let global: GlobalOptions = .init()
  let install: InstallOptions = .init()
  let activation: ActivationOptions = .init()
  let rollback: RollbackOptions = .init()
  let health: HealthOptions = .init()
  let firstBoot: FirstBootOptions = .init()
  private(set) var isDryRun: Bool = false
  private(set) var alsoChecks: Bool = false
  private(set) var layersDirectory: String?
  private(set) var leaseSeconds: Int?
  private(set) var endedRolloutID: String?

  private var positionals: [String] = []
  /// The arguments that have not been parsed yet.
  private var remaining: ArraySlice<String>

  /// The arguments after the command's name that are not options.
  var operands: [String] { Array(positionals.dropFirst()) }

  /// Parses the arguments after the program's name, and throws a usage error at the first invalid option.
  init(_ arguments: [String]) throws(InstallerError) {
    remaining = arguments[...]
    while let argument = remaining.popFirst() {
      if argument.utf8.first == ASCII.hyphen {
        try parse(Option(argument))
      } else {
        positionals.append(argument)
      }
    }
    install.bundlePath = operands.first ?? ""
    firstBoot.step = operands.first
  }

  /// Returns the command that the line names, and throws if it is missing or unknown.
  func commandName() throws(InstallerError) -> CommandName {
    guard let text = positionals.first else { throw InstallerError(.usage, "missing command") }
    // `init(rawValue:)` would seed a hash table, and early in a boot the kernel may block until it has random bytes.
    guard let name = CommandName.allCases.first(where: { $0.rawValue == text }) else {
      throw InstallerError(.usage, "unknown command '\(text)'")
    }
    return name
  }

  /// Makes the paths of options absolute, because the programs that the installer runs resolve them elsewhere.
  func resolvePaths(in directory: String) {
    global.root = NodePaths.absolute(global.root, in: directory)
    global.keysDirectory = global.keysDirectory.map { NodePaths.absolute($0, in: directory) }
    install.secretsDirectory = install.secretsDirectory.map { NodePaths.absolute($0, in: directory) }
    layersDirectory = layersDirectory.map { NodePaths.absolute($0, in: directory) }
    if let path = install.manifestPath, path != InputFile.standardInput {
      install.manifestPath = NodePaths.absolute(path, in: directory)
    }
  }

  /// Stores one option, and consumes its value if it takes one. `--` makes all remaining arguments positional.
  private func parse(_ option: Option) throws(InstallerError) {
    switch option.name {
    case "--":
      positionals += Array(remaining)
      remaining = []
    case "--restore", "--start-empty":
      guard option.inlineValue == nil, install.dataChoice == nil else {
        throw InstallerError(.usage, "give either --restore or --start-empty, without a value")
      }
      install.dataChoice = option.name == "--restore" ? .restore : .startEmpty
    default:
      guard setFlag(named: option.name) else { return try parseValue(of: option) }
      guard option.inlineValue == nil else { throw InstallerError(.usage, "\(option.name) takes no value") }
    }
  }

  /// Sets an option that takes no value. Returns `false` if there is no such option.
  private func setFlag(named name: String) -> Bool {
    switch name {
    case "--json": global.isJSON = true
    case "--no-start": global.managesUnits = false
    case "--partial": install.isPartial = true
    case "--for-good": rollback.isPermanent = true
    case "--unless-confirmed": rollback.waitsForConfirmation = true
    case "--if-unconfirmed": rollback.requiresUnconfirmedRelease = true
    case "--new": health.isNewRelease = true
    case "--except-held": health.exceptsHeldUnits = true
    case "--live":
      health.checksLivenessOnly = true
      firstBoot.checksLivenessOnly = true
    case "--dry-run": isDryRun = true
    case "--check": alsoChecks = true
    default: return false
    }
    return true
  }

  /// Consumes and stores an option's value, and throws if it is invalid or the option is unknown.
  private func parseValue(of option: Option) throws(InstallerError) {
    switch option.name {
    case "--root": global.root = try takeValue(of: option)
    case "--keys": global.keysDirectory = try takeValue(of: option)
    case "--skip": global.skippedRules.append(try takeSkippableRule(of: option))
    case "--run": global.rolloutID = try takeRolloutID(of: option)
    case "--manifest": install.manifestPath = try takeValue(of: option)
    case "--release": install.expectedDigest = try takeValue(of: option)
    case "--secrets", "--from": install.secretsDirectory = try takeValue(of: option)
    case "--allow-downgrade":
      install.allowedDowngrade = try takeNumber(of: option, named: "a sequence number")
    case "--attested-at":
      install.attestationTime = try takeNumber(of: option, named: "nanoseconds since 1970")
    case "--overwrite-kept": install.overwrittenEntries.append(try takeValue(of: option))
    case "--adopt": install.adoptedDirectories.append(try takeValue(of: option))
    case "--set-aside": install.directoriesToSetAside.append(try takeValue(of: option))
    case "--confirm-within": activation.confirmationSeconds = try takeDuration(of: option, minimum: 1)
    case "--fail-fast": activation.failFastUnits.append(try takeValue(of: option))
    case "--only": activation.onlyUnits.append(try takeValue(of: option))
    case "--start-first": activation.unitsToStartFirst.append(try takeValue(of: option))
    case "--reload-first": activation.unitsToReloadFirst.append(try takeValue(of: option))
    case "--steady":
      activation.steadySeconds = try takeDuration(of: option, minimum: 0)
      health.steadySeconds = activation.steadySeconds
    case "--timeout":
      activation.timeout = try takeTimeout(of: option)
      health.timeout = activation.timeout
      firstBoot.timeout = activation.timeout
    case "--to": rollback.target = try takeValue(of: option)
    case "--leader-srv": firstBoot.leaderRecords = try takeValue(of: option)
    case "--layers": layersDirectory = try takeValue(of: option)
    case "--for": leaseSeconds = try takeDuration(of: option, minimum: 1)
    case "--end": endedRolloutID = try takeRolloutID(of: option)
    default: throw InstallerError(.usage, "unknown option \(option.name)")
    }
  }

  /// Returns the text after the option's `=`, or else consumes the next argument.
  private func takeValue(of option: Option) throws(InstallerError) -> String {
    guard let value = option.inlineValue ?? remaining.popFirst(), !value.isEmpty else {
      throw InstallerError(.usage, "\(option.name) needs a value")
    }
    return value
  }

  /// Consumes an option's value, which must be the code of a check that can be skipped, such as `ND040`.
  private func takeSkippableRule(of option: Option) throws(InstallerError) -> NodeRule {
    let value = try takeValue(of: option)
    guard let rule = NodeRule(rawValue: value), rule.isWaivable else {
      throw InstallerError(
        .usage, "\(value) cannot be skipped; these rules can: \(NodeRule.waivable.joined(separator: ", "))")
    }
    return rule
  }

  /// Consumes an option's value, which must be a valid ID of a rollout.
  private func takeRolloutID(of option: Option) throws(InstallerError) -> String {
    let value = try takeValue(of: option)
    guard Lease.isValidRolloutID(value) else {
      throw InstallerError(.usage, "\(option.name) needs up to 200 printable ASCII characters without spaces")
    }
    return value
  }

  /// Consumes an option's value, which must be a non-negative integer. The name is for the error message.
  private func takeNumber(of option: Option, named name: String) throws(InstallerError) -> Int {
    guard let number = Int(try takeValue(of: option)), number >= 0 else {
      throw InstallerError(.usage, "\(option.name) needs \(name)")
    }
    return number
  }

  /// Consumes an option's value, which must be a number of seconds up to one day.
  private func takeTimeout(of option: Option) throws(InstallerError) -> Int {
    guard let seconds = Int(try takeValue(of: option)), (0...Self.secondsPerDay).contains(seconds) else {
      throw InstallerError(.usage, "--timeout needs a number of seconds, at most one day")
    }
    return seconds
  }

  /// Consumes a duration such as `90`, `90s`, `15m` or `2h`, of at most a day, and returns it in seconds.
  private func takeDuration(of option: Option, minimum: Int) throws(InstallerError) -> Int {
    let value = try takeValue(of: option)
    let unit: Int? =
      switch value.utf8.last {
      case UInt8(ascii: "s"): 1
      case UInt8(ascii: "m"): 60
      case UInt8(ascii: "h"): 3600
      default: nil
      }
    let digits = unit == nil ? value : String(value.dropLast())
    let factor = unit ?? 1
    guard digits.utf8.allSatisfy(ASCII.isDigit), let number = Int(digits),
      number <= Self.secondsPerDay / factor, number * factor >= minimum
    else { throw InstallerError(.usage, "\(option.name) needs a time such as 90s or 15m, at most one day") }
    return number * factor
  }
}

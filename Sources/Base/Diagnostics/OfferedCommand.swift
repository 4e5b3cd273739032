private import Synchronization

/// A command that a message offers, written as `\(imagegen: .secretsShow, name)`. It stays in the lab, and with the
/// directories that were given, or pasting it would change the real nodes or another store.
public struct OfferedCommand: CustomStringConvertible, Sendable {
  public enum Verb: String, Sendable {
    case check, build, list, pin, image, install, publish, prove, serve
    case deploy, rollback, restart, upgrade, remove, eject
    case status, history, logs, ssh, exec, run, secrets
    case secretsSet = "secrets set"
    case secretsShow = "secrets show"
    case secretsReplace = "secrets replace"
    case secretsRemove = "secrets remove"
    case secretsRename = "secrets rename"
    case secretsRecover = "secrets recover"
    case secretsRestore = "secrets restore"
    case secretsAdopt = "secrets adopt"
    case secretsRekey = "secrets rekey"
    case secretsAccept = "secrets accept"
    case operatorsAdd = "operators add"
    case operatorsRemove = "operators remove"
    case operatorsList = "operators list"
    case operatorsKey = "operators key"
    case bootArm = "boot arm"
    case bootDisarm = "boot disarm"
    case bootList = "boot list"
    case bootRetire = "boot retire"
    case bootRollback = "boot rollback"
    case bootInstalled = "boot installed"
    case powerStatus = "power status"
    case powerOn = "power on"
    case powerOff = "power off"
    case powerReset = "power reset"
    case importCSV = "import csv"
    case importDiscovered = "import discovered"
    case diskReplace = "disk replace"
    case labUp = "lab up"
    case labDown = "lab down"
    case labOn = "lab on"
    case labDeploy = "lab deploy"
    case labDrill = "lab drill"
    case labExec = "lab exec"
    case labRun = "lab run"
  }

  /// The words that keep a verb where the operator is.
  public struct Setting: Sendable {
    fileprivate let isInLab: Bool
    fileprivate let places: [(option: String, value: String)]

    /// - Parameter places: Options with their values, as a shell reads them.
    public init(isInLab: Bool = false, places: [(option: String, value: String)] = []) {
      (self.isInLab, self.places) = (isInLab, places)
    }
  }

  private struct Settings {
    var ofVerb: @Sendable (String) -> Setting = { _ in Setting() }
    /// The lines that have been written, each with its form for a generated file.
    var written: [String: String] = [:]
  }

  /// Of the whole process, so that no message can be written without them, whichever way it takes to the operator.
  private static let settings: Mutex<Settings> = Mutex(Settings())

  private let verb: String
  private let words: [String]

  /// - Parameter words: As a shell reads them, so paths are quoted.
  public init(_ verb: Verb, _ words: [String] = []) { self.init(typed: verb.rawValue, words) }

  /// With a verb that the operator has typed.
  public init(typed verb: String, _ words: [String]) { (self.verb, self.words) = (verb, words) }

  /// Called once, when the command line has been read.
  public static func settle(_ setting: @escaping @Sendable (_ verb: String) -> Setting) {
    settings.withLock { $0.ofVerb = setting }
  }

  public var description: String {
    let line: String = line(in: Self.settings.withLock { $0.ofVerb }(verb))
    Self.settings.withLock { $0.written[line] = anywhere }
    return line
  }

  /// For a generated file, whose bytes do not depend on where it was built.
  public var anywhere: String { line(in: Setting()) }

  /// A help line as a generated file repeats it.
  public static func anywhere(in help: String) -> String {
    let parts: [String] = help.split(separator: "`", omittingEmptySubsequences: false).map(String.init)
    return settings.withLock { settings in parts.map { settings.written[$0] ?? $0 } }.joined(separator: "`")
  }

  private func line(in setting: Setting) -> String {
    let own: ArraySlice<String> = words.prefix { $0 != "--" }
    var line: [String] = setting.isInLab ? ["imagegen", "lab", verb] : ["imagegen", verb]
    line += own
    for place in setting.places where !own.contains(place.option) { line += [place.option, place.value] }
    line += words.dropFirst(own.count)
    return line.joined(separator: " ")
  }
}

extension DefaultStringInterpolation {
  public mutating func appendInterpolation(
    imagegen verb: OfferedCommand.Verb, _ words: any CustomStringConvertible...
  ) {
    appendLiteral(OfferedCommand(verb, words.map { $0.description }).description)
  }
}

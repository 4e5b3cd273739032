internal import CommandLineKit
internal import Diagnostics
internal import Encodings
internal import Host
internal import SecretStore

extension OfferedCommand {
  /// Lets every offered command work where this one does.
  static func settle(beside arguments: ParsedArguments) {
    // Build steps run, and can fail, before a command enters the lab.
    let isInLab: Bool = Session.lab != nil || arguments.under != nil
    let directories: [(String, String)] = ["profiles", "out", "secrets"].filter(arguments.flag).compactMap {
      option in arguments.values(option).last.map { (option, $0) }
    }
    // What was given for a file may be the key itself.
    let identities: [String] = (arguments.flag("identity") ? arguments.values("identity") : []).filter {
      !KeyText.mayBeValue($0) || (try? HostFile.status($0)) != nil
    }
    let places: [(option: String, value: String)] = directories + identities.map { ("identity", $0) }
    settle { verb in
      let command: Command? = Command.named(verb)
      let read: [String] = command?.spec.common?.map(\.long) ?? []
      return Setting(
        isInLab: isInLab && command?.reach != .profiles && command?.reach != .lab,
        places: places.filter { read.contains($0.option) }.map { ("--" + $0.option, shellWord($0.value)) })
    }
  }
}

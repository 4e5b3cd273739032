internal import CommandLineKit
internal import Diagnostics
internal import Encodings
internal import Host
internal import SecretStore

extension OfferedCommand {
  /// Lets every offered command work where this one does.
  static func settle(beside arguments: ParsedArguments) {
    // Build steps run, and can fail, before a command enters the lab.
    let isInLab = Session.lab != nil || arguments.under != nil
    var places: [(option: OptionSpec, value: String)] = []
    for option in [OptionSpec.profiles, .out, .secrets] {
      if let directory = arguments.givenValue(of: option) { places.append((option, directory)) }
    }
    // What was given for a file may be the key itself.
    for path in arguments.values(of: .identity)
    where !KeyText.mayBeValue(path) || (try? HostFile.status(path)) != nil {
      places.append((.identity, path))
    }
    settle { [places] verb in
      guard let command = AllCommands.findCommand(named: verb) else { return Setting(isInLab: isInLab) }
      let readOptions = command.commonOptions.makeSpecs(formats: [])
      return Setting(
        isInLab: isInLab && command.scope != .profiles && command.scope != .lab,
        places: places.filter { readOptions.includes($0.option) }.map {
          ($0.option.spelling, shellWord($0.value))
        })
    }
  }
}

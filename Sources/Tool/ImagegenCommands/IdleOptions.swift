internal import CommandLineKit
internal import Diagnostics

/// Options of a verb that have no effect in one of its forms.
extension ParsedArguments {
  func refuse(_ options: [String], in form: String) throws(CommandFailure) {
    guard let option = options.first(where: flag) else { return }
    throw .usage(
      "--\(option) has no effect with `\(form)`", help: "remove it, or see `imagegen \(verb) --help`")
  }

  func allow(_ options: [String], of command: CommandSpec, in form: String) throws(CommandFailure) {
    try refuse(command.options.map(\.long).filter { !options.contains($0) }, in: form)
  }
}

import CommandLineKit
import Testing

@testable import ImagegenCommands

@Suite struct ConfirmationTests {
  @Test func `every command with --yes accepts -y`() throws {
    let commands = Tool.spec.allCommands.filter { $0.options.map(\.long).contains("yes") }
    #expect(Set(commands.map(\.name)).isSuperset(of: ["deploy", "boot arm", "power off", "disk replace"]))
    try Workplace.with { workplace in
      for command in commands {
        #expect(command.options.first { $0.short == "y" }?.long == "yes", "\(command.name)")
        // The parser reports the first unknown option, so the last one keeps the command from running.
        let arguments = command.name.split(separator: " ").map(String.init) + ["-y", "--unknown"]
        let outcome = try workplace.run(arguments)
        #expect(outcome.errors.contains("no option `--unknown`"), "\(command.name): \(outcome.errors)")
      }
    }
  }
}

internal import CommandLineKit
internal import Diagnostics
internal import LanguageServer

/// `imagegen lsp` runs the language server for an editor.
struct LSPCommand: Command {
  private enum Options {
    static let stdio: OptionSpec = .init(
      "stdio", help: "use standard input and output; the default, which some editors pass")
  }

  static let spec: CommandSpec = .init(
    "lsp", summary: "show findings in an editor, as a language server for units and profiles",
    discussion: """
      Speaks the Language Server Protocol on standard input and output: the findings of lint and check while you \
      type, quick fixes, manuals, definitions and completion. Runs nothing that a profile names, and follows no link \
      out of the project. Exits with 1 if the editor ends it without a shutdown request.
      """,
    options: [
      Options.stdio
    ],
    examples: [.init("imagegen lsp", "serve the editor that runs this command")])

  static let scope: CommandScope = .profiles
  static let commonOptions: CommonOptions = []

  init(_ arguments: ParsedArguments, in session: Session) {}

  func run(in session: Session) throws -> ExitStatus {
    try EditorServer.run()
  }
}

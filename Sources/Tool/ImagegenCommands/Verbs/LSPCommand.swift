internal import CommandLineKit

/// `imagegen lsp`.
enum LSPCommand {
  static let spec = CommandSpec(
    "lsp", summary: "show findings in an editor, as a language server for units and profiles",
    discussion: """
      Speaks the Language Server Protocol on standard input and output: the findings of lint and check while you \
      type, quick fixes, manuals, definitions and completion. Runs nothing that a profile names, and follows no link \
      out of the project. Exits with 1 if the editor ends it without a shutdown request.
      """,
    options: [
      OptionSpec("stdio", help: "use standard input and output; the default, which some editors pass")
    ],
    examples: [.init("imagegen lsp", "serve the editor that runs this command")])
}

internal import Dispatch
internal import ImagegenCommands
internal import LanguageServer

#if canImport(Glibc)
  internal import Glibc
#endif

@main struct Main {
  /// What never waits runs here to its end: on the first thread, whose heap grows in place, and no other is made.
  static func main() {
    Task.immediate { exit(await Tool.run(commit: builtCommit, languageServer: EditorServer.run)) }
    dispatchMain()
  }
}

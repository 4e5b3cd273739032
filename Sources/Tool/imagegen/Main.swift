internal import Dispatch
internal import ImagegenCommands

#if canImport(Glibc)
  internal import Glibc
#endif

@main struct Main {
  #if UNOPTIMISED
    static let isOptimised: Bool = false
  #else
    static let isOptimised: Bool = true
  #endif

  /// What never waits runs here to its end: on the first thread, whose heap grows in place, and no other is made.
  static func main() {
    Task.immediate {
      exit(await Tool.run(commit: builtCommit, isOptimised: isOptimised) { _ = unsafe unsetenv($0) })
    }
    dispatchMain()
  }
}

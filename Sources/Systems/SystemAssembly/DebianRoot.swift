public import DebianInstallation
public import Diagnostics
internal import Host

/// Debian's root file system as a squashfs in the cache.
public enum DebianRoot {
  /// Where it is, after it was made if the cache lacks it.
  ///
  /// - Parameters:
  ///   - tell: Is told of work that takes minutes.
  ///   - progress: Is told each step of that work.
  public static func path(
    of recipe: RootRecipe, tell: (String) -> Void, progress: @escaping @Sendable (String) -> Void = { _ in }
  ) throws(CommandFailure) -> String {
    let directory: String = try DownloadCache.entry(recipe.name) { stage throws(CommandFailure) in
      for program in ["mmdebstrap", "mksquashfs"] where HostProgram.find(program) == nil {
        throw CommandFailure(
          status: .environment,
          message: "cannot build Debian's root file system: \(program) is not installed",
          help: "run `apt-get install mmdebstrap squashfs-tools uidmap`")
      }
      tell("building Debian \(recipe.suite) for this release; this takes some minutes")
      do throws(LongScript.Failure) {
        try LongScript.run(recipe.command, in: stage, progress: progress)
      } catch {
        throw CommandFailure(
          status: .environment, message: "cannot build Debian's root file system: \(error.reason)",
          help: """
            check `packages` in the profiles, and use --mirror if this host cannot reach Debian's archive; without root, \
            mmdebstrap needs uidmap and a range in /etc/subuid
            """)
      }
    }
    return directory + "/root.squashfs"
  }
}

public import DebianInstallation
public import Diagnostics
internal import Encodings
public import FleetModel
internal import Host

/// Debian's root file system as a squashfs in the cache.
public struct DebianRoot: Sendable {
  public let path: String
  /// The lines of `left-out`, as words.
  private let omissions: [[Substring]]

  private static let file: String = "root.squashfs"
  /// Bytes: about sixteen roots.
  private static let cacheLimit: Int = 4 << 30

  /// Makes it if the cache lacks it.
  ///
  /// - Parameters:
  ///   - tell: Is told of work that takes minutes.
  ///   - progress: Is told each step of that work.
  public init(
    _ recipe: RootRecipe, tell: (String) -> Void, progress: @escaping @Sendable (String) -> Void = { _ in }
  ) throws(CommandFailure) {
    let directory: String = try DownloadCache.entry(recipe.name) { stage throws(CommandFailure) in
      try Self.make(recipe, in: stage, tell: tell, progress: progress)
    }
    DownloadCache.trim(entriesWith: Self.file, to: Self.cacheLimit, afterUsing: directory)
    path = "\(directory)/\(Self.file)"
    omissions = try Self.lines(of: directory + "/left-out").map { $0.split(separator: " ") }
    let keys: [String] = try Self.lines(of: directory + "/private-keys").filter {
      !recipe.allowedKeys.contains($0)
    }
    guard keys.isEmpty else {
      throw CommandFailure(
        status: .findings,
        message: "a package has made a private key, which every machine of this image would share: "
          + keys.joined(separator: ", "),
        help:
          "move that package from the node's `packages` to those of a service, so that each machine installs it; "
          + "or accept the key with " + keys.map { "--allow-key " + shellWord($0) }.joined(separator: " "))
    }
  }

  /// What a node gets less than its profile asks for.
  public func warnings(for node: Node) -> Report {
    var report = Report()
    for words in omissions {
      let (suite, url): (Substring, Substring) = (
        words.dropFirst().first ?? "", words.last?.split(separator: "@").last ?? ""
      )
      let (message, help): (String, String) =
        switch words.first {
        case "suite": ("has no \(suite): \(url) lacks that suite", "use a mirror that has it")
        case "build-suite":
          (
            "was built without \(suite): this host cannot reach \(url)",
            "set `mirrors.security` to a mirror of it, or run `\(imagegen: .upgrade, node.identity)` once the node runs"
          )
        case "repository":
          (
            "was built without the repository \(url): this host cannot reach it",
            "check its `url` and `suite`"
          )
        default:
          (
            "has no microcode: the mirror lacks the component non-free-firmware",
            "use a mirror that has it, or set `machine: {virtual: true}`"
          )
        }
      let name: String = node.name.value.description
      report.add(
        Diagnostic(
          SystemRules.incompleteRoot, "\(name)'s Debian \(message)", at: node.name.span, help: help,
          node: name))
    }
    return report
  }

  private static func lines(of path: String) throws(CommandFailure) -> [String] {
    do throws(HostError) {
      return String(decoding: try HostFile.read(path, limit: 1 << 20), as: UTF8.self).split(separator: "\n")
        .map(String.init)
    } catch {
      throw CommandFailure(
        status: .environment, message: error.message,
        help: "remove \(WorkingFolder.parent(of: path)), so that imagegen makes it again")
    }
  }

  private static func make(
    _ recipe: RootRecipe, in stage: String, tell: (String) -> Void,
    progress: @escaping @Sendable (String) -> Void
  ) throws(CommandFailure) {
    for program in ["mmdebstrap", "mksquashfs"] where HostProgram.find(program) == nil {
      throw CommandFailure(
        status: .environment, message: "cannot build Debian's root file system: \(program) is not installed",
        help: "run `apt-get install mmdebstrap squashfs-tools uidmap`")
    }
    tell("building Debian \(recipe.suite) for this release; this takes some minutes")
    do throws(HostError) {
      try HostFile.makeDirectories(stage + "/recipe", mode: 0o700)
      for (name, text) in recipe.files {
        try HostFile.write(Array(text.utf8), to: "\(stage)/recipe/\(name)", mode: 0o600)
      }
    } catch {
      throw .environment(error)
    }
    do throws(LongScript.Failure) {
      try LongScript.run(recipe.command, in: stage, progress: progress)
    } catch {
      // apt names a package that it cannot find.
      let isPackage: Bool = error.reason.split { " '".contains($0) }.contains {
        recipe.packages.contains(String($0))
      }
      let help: String =
        if isPackage {
          "check that name in `packages`; a package from outside Debian needs its source in the fleet's `repositories`"
        } else if recipe.hasOwnMirror {
          "check the address in --mirror or `mirrors.main`, which must have the directory dists/\(recipe.suite)"
        } else {
          "check `packages` in the profiles, and use --mirror if this host cannot reach Debian's archive"
        }
      throw CommandFailure(
        status: .environment, message: "cannot build Debian's root file system: \(error.reason)",
        help: help
          + (HostNetwork.isRoot ? "" : "; without root, mmdebstrap needs uidmap and a range in /etc/subuid"))
    }
  }
}

internal import Glibc
internal import Host
internal import Repository

/// Something that a test needs and that a machine with only the `build` group of `scripts/packages` may lack.
public struct Requirement: Sendable {
  /// The Debian packages that this machine lacks.
  private var missingPackages: [String] = []

  /// The other things that this machine lacks, each as a noun phrase.
  private var missingCapabilities: [String] = []

  /// Creates a requirement for a package of `scripts/packages`.
  public init(package: String, isInstalled: Bool) {
    missingPackages = isInstalled ? [] : [package]
  }

  /// Creates a requirement that no package can meet.
  public init(capability: String, isAvailable: Bool) {
    missingCapabilities = isAvailable ? [] : [capability]
  }

  /// Creates a requirement that is met if all the given ones are.
  public init(allOf requirements: [Requirement]) {
    missingPackages = Set(requirements.flatMap(\.missingPackages)).sorted()
    missingCapabilities = requirements.flatMap(\.missingCapabilities)
  }

  /// A message that says what this machine lacks, or `nil` if the requirement is met.
  public var failureReason: String? {
    var needs = missingCapabilities
    if !missingPackages.isEmpty {
      let noun = missingPackages.count == 1 ? "package" : "packages"
      let command = "scripts/setup " + missingPackages.joined(separator: " ")
      needs.append("the Debian \(noun) \(missingPackages.joined(separator: ", ")); run `\(command)`")
    }
    return needs.isEmpty ? nil : "needs " + needs.joined(separator: " and ")
  }

  /// Returns whether a test with this requirement can run.
  ///
  /// - Throws: An error instead of returning `false` if skipping is not allowed.
  public func evaluate(allowingSkip: Bool) throws -> Bool {
    guard let failureReason else { return true }
    guard allowingSkip else {
      throw UnmetError(description: "CI skips no test, and this one \(failureReason)")
    }
    return false
  }

  private struct UnmetError: Error, CustomStringConvertible {
    let description: String
  }
}

extension Requirement {
  public static let root: Self = .init(capability: "root", isAvailable: isRoot)

  /// The right to mount file systems, which even root lacks in most containers.
  public static let mounting: Self = .init(
    capability: "root with the right to mount", isAvailable: isRoot && canUnshare(["--mount"]))

  public static let namespaces: Self = .init(
    capability: "user namespaces", isAvailable: canUnshare(["--map-root-user", "--mount", "--net"]))

  public static let rootOrNamespaces: Self = isRoot ? root : namespaces

  /// The repository's metadata, which a source archive lacks.
  public static let gitCheckout: Self = .init(
    capability: "a git checkout", isAvailable: fileExists(at: Repository.root + "/.git"))

  private static var isRoot: Bool { getuid() == 0 }

  private static func canUnshare(_ options: [String]) -> Bool {
    (try? HostProgram.run(["unshare"] + options + ["true"]))?.status == 0
  }

  static func fileExists(at path: String) -> Bool {
    (try? HostFile.status(path)) != nil
  }
}

internal import CommandLineKit
internal import DebianInstallation
internal import Diagnostics
internal import Host
internal import MachineInstallation

extension OptionSpec {
  static let mirror: OptionSpec = .init("mirror", .one("URL"), help: "Debian mirror, or file of apt sources")
  static let allowKey: OptionSpec = .init(
    "allow-key", .many("PATH"),
    help: "accept this private key that a package makes, although all machines share it")
  static let kexec: OptionSpec = .init("kexec", .one("FILE"), help: "tarball of NixOS's kexec installer")
  static let extraFiles: OptionSpec = .init(
    "extra-files", .many("[NODE=]DIR"),
    help: "with your own flake: copy this directory to / of the new system, and pin a host key in it")
  static let diskKey: OptionSpec = .init(
    "disk-key", .many("[NODE=]PATH=FILE"),
    help: "with your own flake: give disko the content of FILE as the key file PATH")
}

/// The options that say where an operating system and its files come from, such as `--mirror` and `--kexec`.
///
/// Their files are opened only on request, as they may be pipes that can be read once.
struct SystemOptions {
  private static let sourcesSizeLimit: Int = 1 << 20
  private static let mirrorHelp: String =
    "give --mirror a URL such as http://deb.debian.org/debian, or a file of apt sources"

  private let mirror: String?
  private let allowedKeys: [String]
  private let kexecPath: String?
  private let extraFiles: [String]
  private let diskKeys: [String]

  init(_ arguments: ParsedArguments) {
    mirror = arguments.value(of: .mirror)
    allowedKeys = arguments.values(of: .allowKey)
    kexecPath = arguments.value(of: .kexec)
    extraFiles = arguments.values(of: .extraFiles)
    diskKeys = arguments.values(of: .diskKey)
  }

  /// Reads the files that nixos-anywhere passes on to nodes from the user's own flake.
  func loadPassedFiles() throws -> PassedFiles {
    try PassedFiles(extraFiles: extraFiles, diskKeys: diskKeys)
  }

  /// Returns the mirror as a URL that apt supports, or as an absolute path, since mmdebstrap runs in another directory.
  func resolveMirror() throws(CommandFailure) -> String? {
    guard let mirror else { return nil }
    guard let end = mirror.firstRange(of: "://")?.lowerBound else { return WorkingFolder().absolute(mirror) }
    let scheme = mirror[..<end].split(separator: " ").last.map(String.init) ?? ""
    let isBuiltIn = ["http", "https", "file"].contains(scheme)
    // Packages add further schemes to apt. The message omits the rest of the URL, which may have a password.
    guard isBuiltIn || !scheme.isEmpty && (try? HostFile.status("/usr/lib/apt/methods/" + scheme)) != nil
    else {
      throw .usage("--mirror begins with \(scheme)://, which apt does not know", help: Self.mirrorHelp)
    }
    return mirror
  }

  /// Returns the settings for building a Debian root file system, and reads the file of apt sources if there is one.
  func loadRootOptions() throws(CommandFailure) -> RootOptions {
    var options = RootOptions()
    options.allowedKeys = allowedKeys
    guard let mirror = try resolveMirror() else { return options }
    guard mirror.hasPrefix("/") else {
      // mmdebstrap also takes a line of sources.list.
      options.mirror = mirror.hasPrefix("deb ") ? .sources(mirror + "\n") : .url(mirror)
      return options
    }
    do {
      let sources = try HostFile.readStream(mirror, limit: Self.sourcesSizeLimit)
      options.mirror = .sources(String(decoding: sources, as: UTF8.self))
    } catch {
      throw CommandFailure(status: .environment, message: error.message, help: Self.mirrorHelp)
    }
    return options
  }

  /// Returns the path of the kexec tarball, or throws if it is unreadable: nixos-anywhere would take it for a URL.
  func readableKexecPath() throws -> String? {
    if let kexecPath { _ = try HostReader(kexecPath) }
    return kexecPath
  }
}

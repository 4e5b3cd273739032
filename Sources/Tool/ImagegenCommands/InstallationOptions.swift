internal import CommandLineKit
internal import DebianInstallation
internal import Diagnostics
internal import DiskGuard
internal import Host

/// The options that `image`, `boot arm` and `install` share.
extension ToolTable {
  static let allowKey = OptionSpec(
    "allow-key", .many("PATH"),
    help: "accept this private key that a package makes, although all machines share it")

  /// - Parameter circumstance: What begins each help, such as `with --format iso: `.
  static func wipeOptions(_ circumstance: String = "", expires: String) -> [OptionSpec] {
    [
      OptionSpec(
        "wipe", .many("DISK"),
        help: circumstance
          + "format this additional disk even if it is not blank; its name, serial number or device"),
      OptionSpec(
        "expires", .one("TIME"),
        help: circumstance
          + "how long the machine wipes without asking at its console, or never; default: \(expires)"),
    ]
  }
}

extension ParsedArguments {
  /// `--mirror`: a URL as it is, a file with its absolute path, as mmdebstrap runs in another directory.
  func mirror() throws(CommandFailure) -> String? {
    guard let mirror = value("mirror") else { return nil }
    guard let end = mirror.firstRange(of: "://")?.lowerBound else { return WorkingFolder().absolute(mirror) }
    let scheme: String = mirror[..<end].split(separator: " ").last.map(String.init) ?? ""
    // Packages add further schemes to apt. The rest of the URL may have a password.
    let isKnown: Bool = ["http", "https", "file"].contains(scheme)
    guard isKnown || !scheme.isEmpty && (try? HostFile.status("/usr/lib/apt/methods/" + scheme)) != nil else {
      throw .usage("--mirror begins with \(scheme)://, which apt does not know", help: Self.mirrorHelp)
    }
    return mirror
  }

  private static let mirrorHelp: String =
    "give --mirror a URL such as http://deb.debian.org/debian, or a file of apt sources"

  /// `--mirror` and `--allow-key`.
  func rootOptions() throws(CommandFailure) -> RootOptions {
    var options = RootOptions()
    options.allowedKeys = values("allow-key")
    guard let mirror = try mirror() else { return options }
    if mirror.hasPrefix("/") {
      do throws(HostError) {
        options.mirror = .sources(
          String(decoding: try HostFile.readStream(mirror, limit: 1 << 20), as: UTF8.self))
      } catch {
        throw CommandFailure(status: .environment, message: error.message, help: Self.mirrorHelp)
      }
    } else {
      // mmdebstrap also takes a line of sources.list.
      options.mirror = mirror.hasPrefix("deb ") ? .sources(mirror + "\n") : .url(mirror)
    }
    return options
  }

  /// `--wipe` and `--expires`.
  func wipeRequest(expires standard: String?) throws(CommandFailure) -> WipeRequest {
    try WipeRequest(wipe: values("wipe"), expires: value("expires") ?? standard)
  }
}

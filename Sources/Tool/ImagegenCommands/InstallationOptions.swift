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
          + "format this further disk even if it is not blank; its name, serial number or device"),
      OptionSpec(
        "expires", .one("TIME"),
        help: circumstance
          + "how long the machine wipes without asking at its console, or never; default: \(expires)"),
    ]
  }
}

extension ParsedArguments {
  /// `--mirror`: a URL as it is, a file with its absolute path, as mmdebstrap runs in another directory.
  var mirror: String? { value("mirror").map { $0.contains("://") ? $0 : WorkingFolder().absolute($0) } }

  /// `--mirror` and `--allow-key`.
  func rootOptions() throws(CommandFailure) -> RootOptions {
    var options = RootOptions()
    options.allowedKeys = values("allow-key")
    guard let mirror else { return options }
    if mirror.hasPrefix("/") {
      do throws(HostError) {
        options.mirror = .sources(
          String(decoding: try HostFile.readStream(mirror, limit: 1 << 20), as: UTF8.self))
      } catch {
        throw CommandFailure(
          status: .environment, message: error.message,
          help: "give --mirror a URL such as http://deb.debian.org/debian, or a file of apt sources")
      }
    } else {
      // mmdebstrap also takes a line of sources.list.
      options.mirror = mirror.hasPrefix("deb ") ? .sources(mirror + "\n") : .url(mirror)
    }
    return options
  }

  /// `--wipe` and `--expires`.
  func wipeRequest(expires standard: String) throws(CommandFailure) -> WipeRequest {
    try WipeRequest(wipe: values("wipe"), expires: value("expires") ?? standard)
  }
}

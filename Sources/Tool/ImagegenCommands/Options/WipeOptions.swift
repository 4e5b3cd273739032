internal import CommandLineKit
internal import DiskGuard

extension OptionSpec {
  static let wipe: OptionSpec = .init(
    "wipe", .many("DISK"),
    help: "format this additional disk even if it is not blank; its name, serial number or device")
  static let expires: OptionSpec = .init(
    "expires", .one("TIME"), help: "how long the machine wipes without asking at its console, or never")
}

/// The options that say which disks an installation may wipe, and for how long: `--wipe` and `--expires`.
struct WipeOptions {
  /// Returns the declarations of `--wipe` and `--expires`.
  ///
  /// - Parameter helpPrefix: The start of each help text, such as `with --format iso: `.
  static func specs(helpPrefix: String = "", defaultExpiry: String) -> [OptionSpec] {
    [
      .wipe.withHelp(helpPrefix + OptionSpec.wipe.help),
      .expires.withHelp("\(helpPrefix)\(OptionSpec.expires.help); default: \(defaultExpiry)"),
    ]
  }

  let disks: [String]
  let expiry: String?

  init(_ arguments: ParsedArguments, defaultExpiry: String? = nil) {
    disks = arguments.values(of: .wipe)
    expiry = arguments.value(of: .expires) ?? defaultExpiry
  }

  /// Validates the options and returns them as a request to wipe disks.
  func makeRequest() throws -> WipeRequest { try WipeRequest(wipe: disks, expires: expiry) }
}

internal import BootImages
internal import CommandLineKit
internal import Diagnostics
internal import Encodings
internal import FleetModel
internal import NetbootPublishing

extension OptionSpec {
  static let kernel: OptionSpec = .init(
    "kernel", .one("FILE"),
    help:
      "kernel file, or debian[:PACKAGE] to take it from a Debian package; default: the newest full kernel in /boot, else Debian's"
  )
  static let modules: OptionSpec = .init(
    "modules", .one("DIR"),
    help: "kernel modules; default: the /lib/modules/VERSION that belongs to /boot/vmlinuz-VERSION")
  static let installer: OptionSpec = .init(
    "installer", .one("FILE"), help: "static imagegen-install binary; default: the one next to imagegen")
  static let ipxe: OptionSpec = .init(
    "ipxe", .one("DIR"), defaultValue: "/usr/lib/ipxe", help: "directory with undionly.kpxe and snponly.efi")
  static let server: OptionSpec = .init(
    "server", .one("HOST"),
    help:
      "boot server address; DHCP answers on its card, and machines report to it; remembered until changed")
  static let grub: OptionSpec = .init(
    "grub",
    help: """
      boot these nodes through Debian's signed shim and GRUB, for machines whose Secure Boot trusts \
      Microsoft's keys; remembered for each node
      """
  )
  static let loader: OptionSpec = .init(
    "loader", .choice(["ipxe"]), help: "return these nodes from GRUB or a unified image to iPXE")
}

/// The options that choose the parts of the boot image, the boot loader and the boot server's address.
struct BootImageOptions {
  static let specs: [OptionSpec] = [
    .kernel, .modules, .installer, .ipxe, .server, .grub, .loader,
  ]

  private let kernel: String?
  private let modulesDirectory: String?
  private let installerPath: String?
  private let ipxeDirectory: String?
  private let usesGRUB: Bool
  private let resetsLoaders: Bool
  let server: String?

  init(_ arguments: ParsedArguments) {
    kernel = arguments.value(of: .kernel)
    modulesDirectory = arguments.value(of: .modules)
    installerPath = arguments.value(of: .installer)
    ipxeDirectory = arguments.value(of: .ipxe)
    usesGRUB = arguments.contains(.grub)
    resetsLoaders = arguments.contains(.loader)
    server = arguments.value(of: .server)
  }

  /// Throws a usage error unless `--server` is an address or a host name, as it goes into dnsmasq's configuration.
  func validateServer() throws(CommandFailure) {
    guard let server, IPAddress(server) == nil else { return }
    let parts = server.split(separator: ":", omittingEmptySubsequences: false)
    let isHost: Bool =
      !parts[0].isEmpty && (IPAddress(String(parts[0])) != nil || parts[0].contains(where: \.isLetter))
      && parts[0].allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber) || ".-".contains($0) }
    if isHost, parts.count == 1 { return }
    if isHost, parts.count == 2, parts[1].allSatisfy(\.isNumber), let port = UInt16(parts[1]), port > 0 {
      return
    }
    throw .usage(
      "--server \(shellWord(server)) is not an IP address or a host name",
      help: "leave out a scheme or path; --http-port moves the web server from port 80")
  }

  /// Returns the settings for the boot image that `build` writes.
  func makeImageOptions(jobs: Int) -> ImageOptions {
    var options = ImageOptions()
    options.kernel = kernel
    options.modules = modulesDirectory
    options.installer = installerPath
    options.jobs = jobs
    return options
  }

  /// Returns a request to publish nodes with this image, or throws if the options name two boot loaders.
  func makePublishRequest(
    for nodes: [String], to pxeDirectory: String, isUnified: Bool = false, in session: Session
  ) throws(CommandFailure) -> PublishRequest {
    if resetsLoaders, usesGRUB || isUnified {
      throw .usage(
        "--loader ipxe cannot be combined with \(usesGRUB ? "--grub" : "--uki")", help: "remove one of them")
    }
    var request = PublishRequest()
    request.nodes = nodes
    request.profiles = session.profiles
    request.secrets = session.secrets
    request.jobs = session.jobs
    request.root = pxeDirectory
    request.kernel = kernel
    request.modules = modulesDirectory
    request.installer = installerPath
    if let ipxeDirectory { request.ipxe = ipxeDirectory }
    request.usesGRUB = usesGRUB
    request.resetsLoaders = resetsLoaders
    request.isUnified = isUnified
    request.server = server
    return request
  }
}

internal import Diagnostics
internal import DiskPlanning
internal import FleetModel

/// Finds what a user's module sets although imagegen does too, and NixOS takes only once. A module in an unusual form is
/// not understood, and nothing is said of it.
final class OwnModuleCheck {
  private typealias Scalar = WrittenOption.Scalar
  private typealias Conflict = (message: String, help: String)

  /// The first names of the options that the modules of services set.
  private static let serviceRoots: Set<String> = [
    "environment", "imagegen", "programs", "services", "systemd", "users",
  ]

  private let modules: NodeModules
  private var node: Node { modules.node }

  // Making the syntax trees takes longer than the rest of the check, so each waits until an option needs it.
  private lazy var systemScalars: [[String]: Scalar] = Self.scalars(
    in: modules.systemModules.map(\.module), filling: NodeValues())
  private lazy var serviceScalars: [[String]: Scalar] = Self.scalars(
    in: modules.services.imported + [.set(modules.services.ownOptions)], filling: modules.services.values)

  init(_ modules: NodeModules) { self.modules = modules }

  var report: Report {
    var report = Report()
    for module in node.ownModules {
      for file in module.files where file.path.hasSuffix(".nix") {
        let options = modules.shared.options(writtenIn: file.bytes)
        report.merge(checkFileSystems(among: options, of: module))
        report.merge(checkScalars(among: options, in: file, of: module))
      }
    }
    return report
  }

  // MARK: File systems

  private func checkFileSystems(among options: [WrittenOption], of module: OwnModule) -> Report {
    let twice = Set(modules.plan?.mounts.map(\.mountPoint) ?? []).filter { mountPoint in
      options.contains { $0.path.starts(with: ["fileSystems", mountPoint]) && Self.setsDevice($0) }
    }
    guard !twice.isEmpty else { return Report() }
    return Report(
      Diagnostic(
        .ownFileSystem,
        "the module sets the file system of \(twice.sorted().abridged(to: 1)), as the disk layout does",
        at: module.path.span, related: node.disk?.layout.span.map { [Label("the layout", at: $0)] } ?? [],
        help: "remove `fileSystems` and `swapDevices` from the module", node: node.name.value.description))
  }

  /// Options and the like are merged; a priority or a condition is on purpose.
  private static func setsDevice(_ option: WrittenOption) -> Bool {
    option.identifiers.isDisjoint(with: ["mkForce", "mkOverride", "mkIf", "mkDefault", "mkVMOverride"])
      && (option.path.count == 2 ? option.identifiers.contains("device") : option.path[2] == "device")
  }

  // MARK: Single values

  private func checkScalars(among options: [WrittenOption], in file: OwnModule.File, of module: OwnModule)
    -> Report
  {
    var report = Report()
    for option in options {
      guard let (message, help) = lockout(by: option) ?? conflict(of: option, among: options) else {
        continue
      }
      let text = String(decoding: file.bytes, as: UTF8.self)
      report.add(
        Diagnostic(
          .optionTwice, "\(file.path.drop { $0 != "/" }.dropFirst()) sets \(message)",
          at: module.path.span, help: "\(help), or remove line \(option.line)",
          severity: ["mkIf", "mkMerge", "mkOverride"].contains(where: text.contains) ? .warning : .error,
          node: node.name.value.description))
    }
    return report
  }

  /// modules/deploy-access.nix finds the same in modules that imagegen cannot read.
  private func lockout(by option: WrittenOption) -> Conflict? {
    guard node.access.user.value == .root,
      option.path == ["services", "openssh", "settings", "PermitRootLogin"],
      let value = option.scalar, [.text("no"), .text("forced-commands-only")].contains(value)
    else { return nil }
    return (
      "PermitRootLogin to \(value), which would lock out `deploy`: it logs in as root",
      "first deploy a user with sudo and make it `access.user`"
    )
  }

  private func conflict(of option: WrittenOption, among others: [WrittenOption]) -> Conflict? {
    let name = option.path.joined(separator: ".")
    if let value = option.scalar, let other = generatedScalar(at: option.path), other != value {
      return (
        "\(name) to \(value), but imagegen sets it to \(other)", "write `\(name) = lib.mkForce \(value);`"
      )
    }
    guard let (generated, help) = Self.incompatible[name], option.scalar == .boolean(true) || option.hasText,
      systemScalars[generated] == .boolean(true),
      !others.contains(where: { $0.path == generated && $0.scalar != .boolean(true) })
    else { return nil }
    return ("\(name), which does not work with imagegen's \(generated.joined(separator: "."))", help)
  }

  private func generatedScalar(at path: [String]) -> Scalar? {
    if let scalar = systemScalars[path] { return scalar }
    let isOfOtherService = path.first == "services" && path.dropFirst().first != "first-boot-automation"
    return Self.serviceRoots.contains(path.first ?? "") && !isOfOtherService ? serviceScalars[path] : nil
  }

  private static func scalars(in modules: [NixExpression], filling values: NodeValues) -> [[String]: Scalar] {
    var scalars: [[String]: Scalar] = [:]
    for option in modules.flatMap(\.options) {
      switch option.value {
      case .boolean(let value): scalars[option.path] = .boolean(value)
      case .integer(let number): scalars[option.path] = .integer(number)
      case .string(let parts):
        let texts = parts.compactMap(values.text(of:))
        scalars[option.path] = texts.count == parts.count ? Scalar(line: texts.joined()) : nil
      default: break
      }
    }
    return scalars
  }

  /// Lines of a usual configuration.nix that NixOS refuses beside a generated option.
  private static let incompatible: [String: (option: [String], help: String)] = {
    let gateway = (["networking", "useNetworkd"], "set `gateway` in the network instead")
    let rules = (
      ["networking", "nftables", "enable"],
      "set `firewall: modules` to keep your own rules, or use networking.firewall.extraInputRules"
    )
    let loader = "choose the boot loader with `firmware` in the disk layout"
    return [
      "boot.loader.grub.enable": (["boot", "loader", "systemd-boot", "enable"], loader),
      "boot.loader.systemd-boot.enable": (["boot", "loader", "grub", "enable"], loader),
      "networking.defaultGateway": gateway, "networking.defaultGateway6": gateway,
      "networking.firewall.extraCommands": rules, "networking.firewall.extraStopCommands": rules,
    ]
  }()
}

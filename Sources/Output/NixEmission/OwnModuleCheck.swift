internal import Artifacts
internal import Diagnostics
internal import DiskPlanning
internal import FleetModel

/// Finds in a user's module what the layout says as well, and NixOS takes only once. A module in an unusual form is not
/// understood, and nothing is said of it.
enum OwnModuleCheck {
  static func report(on node: Node, plan: DiskPlan) -> Report {
    var report = Report()
    for module in node.ownModules {
      for file in module.files where file.path.hasSuffix(".nix") {
        report.merge(check(file, of: module, on: node, plan: plan))
      }
    }
    return report
  }

  private static func check(
    _ file: OwnModule.File, of module: OwnModule, on node: Node, plan: DiskPlan
  ) -> Report {
    let settings = NixSettings(file.bytes).all
    let twice = Set(plan.mounts.map(\.mountPoint)).filter { mountPoint in
      settings.contains {
        $0.option.starts(with: ["fileSystems", mountPoint]) && setsDevice($0.option, $0.value)
      }
    }
    guard !twice.isEmpty else { return Report() }
    let mounts: String = twice.sorted().map { "\($0)" }.abridged(to: 1)
    return Report(
      Diagnostic(
        .ownFileSystem, "the module sets the file system of \(mounts), as the disk layout does",
        at: module.path.span, related: node.disk?.layout.span.map { [Label("the layout", at: $0)] } ?? [],
        help: "remove `fileSystems` and `swapDevices` from the module", node: node.name.value.description))
  }

  /// Options and the like are merged; a priority or a condition is on purpose.
  private static func setsDevice(_ path: NixOutline.Path, _ text: String) -> Bool {
    guard !["mkForce", "mkOverride", "mkIf", "mkDefault", "mkVMOverride"].contains(where: text.contains)
    else {
      return false
    }
    return path.count == 2 ? text.contains("device =") : path[2] == "device"
  }

  // MARK: Options

  /// Single values that a user's module sets otherwise than a generated one: NixOS refuses both.
  static func report(on node: Node, beside files: [Artifact], values: NodeValues) -> Report {
    var report = Report()
    guard !node.ownModules.isEmpty else { return report }
    var generated: [NixOutline.Path: String] = [:]
    for file in files where file.kind == .nix {
      for setting in NixSettings(values.filled(module: file.inlineBytes)).all where isSingle(setting.value) {
        generated[setting.option] = setting.value
      }
    }
    for module in node.ownModules {
      for file in module.files where file.path.hasSuffix(".nix") {
        let text = String(decoding: file.bytes, as: UTF8.self)
        let settings = NixSettings(file.bytes).all
        for setting in settings {
          guard
            let (message, help) = lockout(setting, on: node) ?? conflict(setting, among: settings, generated)
          else { continue }
          report.add(
            Diagnostic(
              .optionTwice, "\(file.path.drop { $0 != "/" }.dropFirst()) sets \(message)",
              at: module.path.span, help: "\(help), or remove line \(setting.line)",
              severity: ["mkIf", "mkMerge", "mkOverride"].contains(where: text.contains) ? .warning : .error,
              node: node.name.value.description))
        }
      }
    }
    return report
  }

  /// modules/deploy-access.nix finds the same in modules that imagegen cannot read.
  private static func lockout(_ setting: NixSettings.Setting, on node: Node) -> (
    message: String, help: String
  )? {
    guard node.access.user.value == .root,
      setting.option == ["services", "openssh", "settings", "PermitRootLogin"],
      ["\"no\"", "\"forced-commands-only\""].contains(setting.value)
    else { return nil }
    return (
      "PermitRootLogin to \(setting.value), which would lock out `deploy`: it logs in as root",
      "first deploy a user with sudo and make it `access.user`"
    )
  }

  private static func conflict(
    _ setting: NixSettings.Setting, among own: [NixSettings.Setting], _ generated: [NixOutline.Path: String]
  ) -> (message: String, help: String)? {
    let (name, value) = (setting.option.joined(separator: "."), setting.value)
    if isSingle(value), let other = generated[setting.option], other != value {
      return (
        "\(name) to \(value), but imagegen sets it to \(other)", "write `\(name) = lib.mkForce \(value);`"
      )
    }
    guard let (option, help) = incompatible[name], generated[option] == "true",
      value == "true" || value.hasPrefix("''") || value.hasPrefix("\"") && value != "\"\"",
      !own.contains(where: { $0.option == option && $0.value != "true" })
    else { return nil }
    return ("\(name), which does not work with imagegen's \(option.joined(separator: "."))", help)
  }

  /// Lines of a usual configuration.nix that NixOS refuses beside a generated option.
  private static let incompatible: [String: (option: NixOutline.Path, help: String)] = {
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

  /// Whether a value is a string, number or boolean. Strings of several lines may be of a type that adds up.
  private static func isSingle(_ value: String) -> Bool {
    let isText =
      value.hasPrefix("\"") && value.hasSuffix("\"") && value.utf8.count { $0 == UInt8(ascii: "\"") } == 2
      && !value.contains("\\n") && !value.contains("${")
    return isText || value == "true" || value == "false" || Int(value) != nil
  }
}

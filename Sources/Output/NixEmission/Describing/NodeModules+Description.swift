internal import Artifacts
internal import Diagnostics
internal import Digests
internal import DiskPlanning
internal import FleetModel
public import NodeDescriptions
internal import NodeUnits

extension NodeModules {
  /// Adds what only NixOS has to a node's description: its options, its flake inputs and the user's modules.
  ///
  /// - Parameter hardwareReport: The bytes of the file that the node's `hardware` was read from.
  public func describe(in description: inout NodeDescription, inputs: InputSettings, hardwareReport: [UInt8]?)
  {
    description.machine.hostID = node.hostID.value
    description.machine.mayUseZFS =
      plan?.pools.isEmpty == false || node.ownDisks?.mentions("zpool") == true
      || OwnDiskCheck.mentions(["zfs", "zpool"], on: node)
    description.userModules.imports = node.ownModules.map(\.place)
    description.userModules.diskoFile = node.ownDisks.map { $0.module?.place ?? Self.diskoFileName }
    ServiceSettings(services).add(to: &description)
    inputs.add(to: &description, of: node)
    description.settings += systemSettings + selectedModuleSettings + [firewallSetting]
    if let hardwareReport, node.hardware != nil {
      description.settings.append(
        Setting(
          "hardware report", digest: SHA256.digest(of: hardwareReport),
          files: [OutputFile.nodeModule(HardwareModule.reportName)],
          meaning: ChangeMeaning(.reboot, "takes effect at the next boot")))
    }
  }

  private var systemSettings: [Setting] {
    var options = OptionSettings(filling: NodeValues())
    for (fileName, module) in systemModules {
      let files = [OutputFile.nodeModule(fileName)]
      for option in module.options {
        if option.path == ["imports"], case .list(let imports) = option.value {
          for element in imports {
            let rule = Self.rule(forImportOf: element)
            options.add(GeneratedOption(path: [], value: element), under: rule, in: fileName, files: files)
          }
        } else if option.path.starts(with: ["environment", "etc"]) {
          // The only such file is the release's description, whose parts are compared themselves.
          options.add(option, toGroup: "release description", files: files)
        } else {
          options.add(option, under: OptionRules.rule(for: option.path), in: fileName, files: files)
        }
      }
    }
    for option in installerModule?.options ?? [] {
      options.add(
        option, toGroup: "installer", meaning: ChangeMeaning(.content, "the node's installer changes"),
        files: [OutputFile.nodeModule(InstallerModule.fileName)])
    }
    return options.settings
  }

  /// The node's own modules are compared themselves, but what it imports from elsewhere is not.
  private static func rule(forImportOf module: NixExpression) -> OptionRules.Rule {
    guard case .path = module else {
      return OptionRules.Rule(
        name: "other imports",
        meaning: ChangeMeaning(.reboot, "imported modules change; this may need a reboot"))
    }
    return OptionRules.Rule(name: "imports", meaning: .unclassified("the list of the node's modules"))
  }

  /// Some of the hand-written modules take effect without any option.
  private var selectedModuleSettings: [Setting] {
    selection.names.map { name in
      Setting(
        name, fingerprint: "imported", files: [OutputFile.nodeModule(ModuleSelection.fileName)],
        meaning: ModuleTexts.meaning(ofChanging: name))
    }
  }

  /// Without imagegen's firewall, the ports that no service declares are open too.
  private var firewallSetting: Setting {
    let (mode, words): (FirewallMode, String) =
      if node.firewall?.value == .modules {
        (.modules, "leaves the firewall to the node's modules, which may open any port")
      } else if node.hasFirewall.value {
        (.enabled, "turns the firewall on")
      } else {
        (.disabled, "turns the firewall off, which opens all ports")
      }
    return Setting(
      "firewall", fingerprint: mode.rawValue, files: [OutputFile.nodeModule("network.nix")],
      meaning: ChangeMeaning(.port, words))
  }
}

public import FleetModel
internal import NodeUnits
internal import SystemdUnits
public import UnitGraphs
public import UnitLint

/// What the linter may know of the node that generated units are for: its files and accounts.
public enum NodeKnowledge {
  /// Returns what is known of the node's units that are not generated.
  public static func stock(of node: Node) -> StockKnowledge {
    StockKnowledge.standard.including(node.foreignUnits).assumingUsualPackages
  }

  /// Returns the settings with which `build` lints the node's units.
  static func buildSettings(for node: Node) -> LintSettings {
    var settings = LintSettings()
    settings.refusesIgnoredLines = true
    return settings
  }

  /// The environment files and configuration of a node's services, what is delivered to it, and who has an
  /// account. Of other paths nothing is known: programs come with payloads or the system.
  public static func files(of node: Node) -> KnownFiles {
    var files = KnownFiles()
    for service in node.services {
      if let file = service.environmentFile {
        let lines = file.entries.compactMap {
          UnitQuoting.environmentFileLine(name: $0.name.value.description, value: $0.value.value)
        }
        let path = file.path.value.description
        files.environmentFiles[path] = lines.flatMap { Array(($0 + "\n").utf8) }
        files.paths[path] = .found(KnownFile(.file, mode: file.mode.bits))
      }
      if let secrets = service.secretEnvironment {
        files.environmentFiles[secrets.path.value.description] = secrets.variables.flatMap {
          Array("\($0.name)=secret\n".utf8)
        }
      }
      for file in service.files {
        files.paths[file.path.value.description] = .found(KnownFile(.file, mode: file.mode.bits))
      }
    }
    for delivery in node.deliveries {
      files.paths[delivery.path.value.description] = .found(KnownFile(.file, mode: delivery.mode.bits))
    }
    files.isComplete = true
    var accounts = KnownAccounts()
    // The preset for virtual machines uses this group, which every system with udev has.
    accounts.groups.insert("kvm")
    for name in accountNames(of: node) {
      accounts.users.insert(name)
      accounts.groups.insert(name)
    }
    files.accounts = accounts
    return files
  }

  /// Returns the accounts that imagegen creates, and those that the package or module of an `existing-unit` brings.
  static func accountNames(of node: Node) -> [String] {
    let packageAccounts = node.services.compactMap { $0.existingUnit == nil ? nil : $0.user }
    return (node.accounts.map(\.name.value) + packageAccounts).map(\.description)
  }
}

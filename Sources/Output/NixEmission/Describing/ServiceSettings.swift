internal import Artifacts
internal import Bundles
internal import Diagnostics
internal import FleetModel
internal import NodeDescriptions
internal import NodeUnits
internal import SystemdUnits

/// Describes the Nix modules of a node's services. Their units and texts are the same as on any other system.
struct ServiceSettings {
  /// The options of a unit that its unit file does not show, apart from the files that it reads.
  private static let extraUnitOptions: Set<String> = ["path", "serviceConfig", "unitConfig", "socketConfig"]

  private let services: ServicesModule
  private let oneWayTasks: Set<String>

  init(_ services: ServicesModule) {
    self.services = services
    oneWayTasks = Set(
      services.node.services.flatMap { service in
        service.tasks.filter(\.isOneWay).map { "\(service.name.value).\($0.name)" }
      })
  }

  func add(to description: inout NodeDescription) {
    var options = OptionSettings(filling: services.values)
    /// The groups of options that each unit file reads.
    var groupsByUnit: [String: Set<String>] = [:]
    /// The files of the flake that have each unit file or text.
    var filesBySetting: [String: [String]] = [
      NodeUnits.firstBootFile: [OutputFile.nodeModule(ServicesModule.stepsName), OutputFile.serviceList]
    ]
    for (module, outline) in zip(services.modules, services.outlines) {
      let files = [OutputFile.serviceModule(module.name), OutputFile.serviceList]
      for name in settingNames(in: module) { filesBySetting[name] = files }
      let paths = pathsWithoutText(in: module)
      for option in outline?.options ?? [] {
        if option.path.count > 2, option.path.starts(with: ["environment", "etc"]),
          let path = paths[option.path[2]]
        {
          options.add(
            option, toGroup: path.read, meaning: ChangeMeaning(.content, "changes \(path.shown)"),
            files: files)
        } else if let (group, unit) = unitGroup(of: option.path, in: module) {
          options.add(option, toGroup: group, files: files)
          groupsByUnit[unit, default: []].insert(group)
        } else if !Self.isDescribedElsewhere(option.path) {
          options.add(option, under: rule(for: option), in: module.name, files: files)
        }
      }
    }
    for option in NixExpression.set(services.ownOptions).options {
      options.add(option, under: rule(for: option), in: "services.nix", files: [OutputFile.serviceList])
    }
    for index in description.settings.indices {
      description.settings[index].files += filesBySetting[description.settings[index].name] ?? []
    }
    for index in description.units.indices {
      description.units[index].reads += groupsByUnit[description.units[index].name, default: []].sorted()
    }
    description.settings += options.settings
  }

  private func rule(for option: GeneratedOption) -> OptionRules.Rule? {
    OptionRules.rule(forServiceOption: option.path, oneWayTasks: oneWayTasks)
  }

  /// Returns the paths of a module's unit files and texts.
  private func settingNames(in module: ServiceModule) -> [String] {
    module.units.map { "/" + ReleaseChange.unitFolder + $0.name }
      + (module.service.map(services.all.files) ?? []).map(\.path.value.description)
  }

  /// Returns the paths of a module's downloads and links by their names in /etc, each with the path that units read.
  private func pathsWithoutText(in module: ServiceModule) -> [String: (shown: TargetPath, read: String)] {
    guard let service = module.service else { return [:] }
    let paths =
      service.downloads.map { ($0.path.value, $0.path.value) }
      + service.pathEntries.map { ($0.path.value, $0.pathInRelease) }
    return Dictionary(paths.map { ($0.nameInEtc, ($0, $1.description)) }) { first, _ in first }
  }

  /// Returns the group of an option that only restarts a unit, together with that unit file.
  private func unitGroup(of option: [String], in module: ServiceModule) -> (group: String, unit: String)? {
    if option.first == "packages" {
      return ("packages of \(module.name)", module.service?.unitFileName ?? "")
    }
    guard option.count > 3, option[0] == "systemd", let suffix = UnitOptions.suffix(of: option[1]),
      Self.extraUnitOptions.contains(option[3])
    else { return nil }
    return ("options of \(option[2]).\(suffix)", "\(option[2]).\(suffix)")
  }

  /// Returns whether an option only repeats what the description has of a unit file or a text.
  private static func isDescribedElsewhere(_ option: [String]) -> Bool {
    option == ["cfg"] || option.starts(with: ["environment", "etc"])
      || option.starts(with: ["services", "first-boot-automation", "steps"])
      || option.count > 2 && option[0] == "systemd" && UnitOptions.suffix(of: option[1]) != nil
  }
}

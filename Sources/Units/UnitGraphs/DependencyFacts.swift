import SystemdUnits

/// What a unit says of others, and what of it makes the manager add dependencies of its own.
struct DependencyFacts {
  /// A dependency that stands in a file, its name not resolved yet.
  struct Declared {
    let kind: DependencyKind
    let name: String
    let setting: Int32
  }

  /// A dependency that follows from another setting.
  struct Implied {
    let kind: DependencyKind
    let name: String
    /// The setting it follows from; -1 for none.
    let setting: Int32
  }

  /// A path whose mount must be there first.
  struct RequiredMount {
    let path: String
    let isRequired: Bool
    let setting: Int32
    /// Whether a setting names the path, and not the unit's own place.
    var isWritten = true
  }

  var name: UnitName
  var declared: [Declared] = []
  var implied: [Implied] = []
  var mounts: [RequiredMount] = []
  /// Names behind `WantedBy=` and its like: who is to depend on this unit.
  var installed: [Declared] = []
  var hasDefaultDependencies = true
  /// What a socket, timer, path or automount unit starts.
  var triggered: (name: String, setting: Int32)?
  /// Whether `Unit=` says so; otherwise it follows from the name, or from `Service=`.
  var isTriggerWritten = false
  /// The slice of a unit with processes, once it is looked up.
  var sliceName: String?
  /// The setting that names it; -1 for none.
  var sliceSetting: Int32 = -1
  /// The sockets that `Sockets=` names.
  var triggeredBy: [Implied] = []
  /// Whether a timer waits for the clock to be set.
  var needsClock = false
  /// What a mount unit says of its place in the boot.
  var mount = MountFacts()

  struct MountFacts {
    var isNetwork = false
    var isNofail = false
    var isMemory = false
    var outlivesSystem = false
  }

  init(name: UnitName) {
    self.name = name
  }
}

extension DependencyFacts {
  /// Reads them from a unit; `name` is an instance's when the unit is its template.
  init(_ unit: LoadedUnit, as name: UnitName, version: SystemdVersion) {
    self.init(name: name)
    for index in unit.settings.indices {
      guard let key = unit.settings[index].key, unit.isInEffect(index) else { continue }
      if let kind = key.dependency {
        for word in unit.names(at: index) {
          declared.append(.init(kind: kind, name: word, setting: Int32(truncatingIfNeeded: index)))
        }
      } else if let kind = Self.installKind(key) {
        for word in unit.names(at: index) {
          installed.append(.init(kind: kind, name: word, setting: Int32(truncatingIfNeeded: index)))
        }
      } else if key == .alias {
        for (name, kind) in unit.names(at: index).compactMap(unit.dependant) {
          installed.append(
            .init(kind: kind, name: name.description, setting: Int32(truncatingIfNeeded: index)))
        }
      }
    }
    hasDefaultDependencies = unit.flag(.defaultDependencies, true)
    readMounts(unit, version: version)
    if let index = unit.index(of: .slice) {
      (sliceName, sliceSetting) = (unit.settings[index].value, Int32(index))
    }
    if name.type != .service { readPaths(unit) }
    switch name.type {
    case .service: readService(unit)
    case .socket: readTrigger(unit, .service, standard: "service")
    case .timer:
      readTrigger(unit, .unit, standard: "service")
      needsClock = !unit.indices(of: .onCalendar).isEmpty
      if unit.flag(.persistent, false), let index = unit.index(of: .persistent) {
        mounts.append(.init(path: "/var/lib/systemd/timers", isRequired: true, setting: Int32(index)))
      }
    case .path: readTrigger(unit, .unit, standard: "service")
    case .automount: readAutomountUnit()
    case .mount:
      if name.prefix != "-" { readOutputs(unit) }
      readMountUnit(unit, version: version)
    case .swap:
      readOutputs(unit)
      readSwapUnit(unit)
    default: break
    }
  }

  private static func installKind(_ key: SettingKey) -> DependencyKind? {
    switch key {
    case .wantedBy: .wants
    case .requiredBy: .requires
    case .upheldBy: .upholds
    default: nil
    }
  }

  private mutating func readMounts(_ unit: LoadedUnit, version: SystemdVersion) {
    for (key, isRequired) in [(SettingKey.requiresMountsFor, true), (.wantsMountsFor, false)]
    where isRequired || version.knowsSetting(since: 256) {
      for index in unit.indices(of: key) {
        for word in UnitWords.split(unit.settings[index].value, .paths).words {
          mounts.append(.init(path: word.text, isRequired: isRequired, setting: Int32(index)))
        }
      }
    }
    for key in [SettingKey.workingDirectory, .rootDirectory, .rootImage] {
      guard let index = unit.index(of: key) else { continue }
      let value = unit.settings[index].value
      // Since systemd 256, only a working directory that must exist requires its mounts. The others want them.
      let isOptional = version.isAtLeast(256) && (key != .workingDirectory || value.hasPrefix("-/"))
      let path = isOptional ? String(value.trimmingPrefix("-")) : value
      guard path.utf8.first == UInt8(ascii: "/") else { continue }
      mounts.append(.init(path: path, isRequired: !isOptional, setting: Int32(index)))
      if key == .rootImage {
        implied.append(.init(kind: .after, name: "systemd-udevd.service", setting: Int32(index)))
      }
    }
    readDirectories(unit)
    readTemporaryDirectories(unit, version: version)
  }

  /// A socket or path unit needs the mounts of its paths.
  private mutating func readPaths(_ unit: LoadedUnit) {
    for (index, setting) in unit.settings.enumerated() {
      let names: Bool
      switch setting.section {
      case .path: names = setting.name.hasPrefix("Path") || setting.name == "DirectoryNotEmpty"
      case .socket: names = setting.name.hasPrefix("Listen")
      default: names = false
      }
      guard names, unit.isInEffect(index), setting.value.utf8.first == UInt8(ascii: "/") else { continue }
      mounts.append(.init(path: setting.value, isRequired: true, setting: Int32(index), isWritten: true))
    }
  }

  private mutating func readDirectories(_ unit: LoadedUnit) {
    let parents: [(SettingKey, String)] = [
      (.stateDirectory, "/var/lib/"), (.cacheDirectory, "/var/cache/"), (.logsDirectory, "/var/log/"),
      (.runtimeDirectory, "/run/"), (.configurationDirectory, "/etc/"),
    ]
    for (key, parent) in parents {
      let isVariable = parent.hasPrefix("/var")
      for index in unit.indices(of: key) {
        if isVariable {
          implied.append(.init(kind: .after, name: "systemd-remount-fs.service", setting: Int32(index)))
        }
        for word in UnitWords.split(unit.settings[index].value, .paths).words {
          mounts.append(.init(path: parent + word.text, isRequired: true, setting: Int32(index)))
        }
      }
    }
  }

  private mutating func readTemporaryDirectories(_ unit: LoadedUnit, version: SystemdVersion) {
    // Since systemd 257, a dynamic user gets temporary directories that do not depend on the host's.
    let keys: [SettingKey] = version.isAtLeast(257) ? [.privateTmp] : [.privateTmp, .dynamicUser]
    guard let index = keys.first(where: { unit.flag($0, false) }).flatMap(unit.index(of:)) else { return }
    let setting = Int32(index)
    implied.append(.init(kind: .after, name: "systemd-tmpfiles-setup.service", setting: setting))
    implied.append(.init(kind: .wants, name: "tmp.mount", setting: setting))
    implied.append(.init(kind: .after, name: "tmp.mount", setting: setting))
    mounts.append(.init(path: "/var/tmp", isRequired: !version.isAtLeast(256), setting: setting))
  }

  /// What writes to the journal starts after the journal listens.
  private mutating func readOutputs(_ unit: LoadedUnit) {
    let outputs = [unit.value(.standardOutput) ?? "journal", unit.value(.standardError) ?? "inherit"]
    if outputs.contains(where: { $0.hasPrefix("journal") || $0.hasPrefix("kmsg") }) {
      implied.append(.init(kind: .after, name: "systemd-journald.socket", setting: -1))
    }
  }

  private mutating func readService(_ unit: LoadedUnit) {
    readOutputs(unit)
    if unit.value(.type) == "dbus" || (unit.value(.type) == nil && unit.has(.busName)) {
      let index = Int32(unit.index(of: .type) ?? unit.index(of: .busName) ?? -1)
      implied.append(.init(kind: .requires, name: "dbus.socket", setting: index))
      implied.append(.init(kind: .after, name: "dbus.socket", setting: index))
    }
    for index in unit.indices(of: .sockets) {
      for word in UnitWords.names(unit.settings[index].value) {
        implied.append(.init(kind: .wants, name: word, setting: Int32(index)))
        implied.append(.init(kind: .after, name: word, setting: Int32(index)))
        triggeredBy.append(.init(kind: .triggers, name: word, setting: Int32(index)))
      }
    }
  }

  private mutating func readTrigger(_ unit: LoadedUnit, _ key: SettingKey, standard: String) {
    if key == .service, unit.flag(.accept, false) { return }
    if let index = unit.index(of: key) {
      triggered = (unit.settings[index].value, Int32(index))
      isTriggerWritten = key == .unit
    } else {
      triggered = (name.withoutType + "." + standard, -1)
    }
  }

  /// Returns the dependencies of a unit whose own file is not among those that were read, and which has these drop-ins.
  ///
  /// - Parameter file: What is known of the unit's file, or of its template's.
  init(dropIns unit: LoadedUnit, as name: UnitName, over file: DependencyFacts?, version: SystemdVersion) {
    self.init(unit, as: name, version: version)
    hasDefaultDependencies = unit.flag(.defaultDependencies, file?.hasDefaultDependencies ?? false)
    implied.removeAll { $0.setting < 0 }
    guard let file else { return }
    declared = file.declared + declared
    implied += file.implied
    mounts += file.mounts
    sliceName = sliceName ?? file.sliceName
    if triggered?.setting == -1 { triggered = file.triggered }
  }
}

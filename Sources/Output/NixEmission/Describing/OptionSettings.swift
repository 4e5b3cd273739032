internal import Artifacts
internal import NodeDescriptions

/// Groups generated options by their rules, and makes one setting of each group.
struct OptionSettings {
  private struct Group {
    let name: String
    let meaning: ChangeMeaning?
    let removal: ChangeMeaning?
    var files: [String]
    var fingerprint: NixFingerprint
  }

  private let values: NodeValues
  private var groups: [Group] = []
  private var indices: [String: Int] = [:]

  init(filling values: NodeValues) { self.values = values }

  var settings: [Setting] {
    groups.map { group in
      var setting = Setting(
        group.name, digest: group.fingerprint.digest, files: group.files, meaning: group.meaning)
      setting.removal = group.removal
      return setting
    }
  }

  /// Adds an option to the group of its rule. An option without a rule is unclassified.
  ///
  /// - Parameter module: A name for the module that keeps its groups apart from those of other modules.
  mutating func add(
    _ option: GeneratedOption, under rule: OptionRules.Rule?, in module: String, files: [String]
  ) {
    let name = rule?.name ?? option.path.prefix(3).joined(separator: ".")
    add(
      option, toGroup: "\(name) in \(module)", meaning: rule?.meaning ?? .unclassified(name),
      removal: rule?.removal,
      files: files)
  }

  /// Adds an option to a group. Without a meaning, the group only affects the units that read it.
  mutating func add(
    _ option: GeneratedOption, toGroup name: String, meaning: ChangeMeaning? = nil,
    removal: ChangeMeaning? = nil,
    files: [String]
  ) {
    let index = indices[name] ?? groups.count
    if index == groups.count {
      indices[name] = index
      groups.append(
        Group(
          name: name, meaning: meaning, removal: removal, files: files,
          fingerprint: NixFingerprint(filling: values)))
    }
    groups[index].fingerprint.add(option)
  }
}

internal import Diagnostics
internal import FleetModel
internal import NodeUnits
internal import SystemdUnits

/// A unit file as the NixOS option that writes the same file (systemd.unit(5); NixOS's
/// `systemd-unit-options.nix`).
struct UnitOptions {
  /// `services`, `timers`: the attribute of `systemd`.
  let kind: String
  /// The unit's name without its type.
  let name: String
  /// Its options.
  let options: NixSet

  /// - Parameters:
  ///   - references: paths in commands and credentials that NixOS has elsewhere.
  ///   - isTaken: which of its directives.
  init?(_ unit: UnitFile, references: PathReferences, where isTaken: (UnitFile.Directive) -> Bool) {
    guard let kind = Self.kind(of: unit) else { return nil }
    self.kind = kind.attribute
    name = String(unit.name.dropLast(kind.suffix.utf8.count + 1))
    var options = NixSet()
    // When it runs comes before the long part, which says how.
    let isLong = { (section: UnitFile.Section) -> Bool in section.name == kind.section }
    for var section in unit.sections.filter({ !isLong($0) }) + unit.sections.filter(isLong) {
      section.directives = section.directives.filter(isTaken)
      guard !section.directives.isEmpty else { continue }
      switch section.name {
      case "Unit": Self.addUnit(section, to: &options, references)
      case "Install":
        // Instances are wanted, never the template.
        if !name.hasSuffix("@") { Self.addLists(section, Self.installs, to: &options) }
      default:
        for (key, option) in Self.switchOptions where kind.suffix == "service" {
          let isOption = { (directive: UnitFile.Directive) in
            directive.key == key && directive.value == "false"
          }
          guard let found = section.directives.first(where: isOption) else { continue }
          options.add(option, to: .boolean(false), found.origin)
          section.directives.removeAll(where: isOption)
        }
        options.add(kind.option, set: Self.config(section.directives, references), startsGroup: true)
      }
    }
    self.options = options
  }

  /// Directives of [Service] that NixOS's switch reads, with the options that write them.
  private static let switchOptions: KeyValuePairs<String, String> = [
    NodeUnits.restartsIfChanged: "restartIfChanged", NodeUnits.stopsIfChanged: "stopIfChanged",
  ]

  private typealias Kind = (suffix: String, attribute: String, section: String, option: String)

  /// Whether NixOS has options for the unit's type and for all its sections.
  static func canExpress(_ unit: UnitFile) -> Bool { kind(of: unit) != nil }

  private static func kind(of unit: UnitFile) -> Kind? {
    kinds.first { kind in
      unit.name.utf8.count > kind.suffix.utf8.count + 1 && unit.name.hasSuffix("." + kind.suffix)
        && unit.sections.allSatisfy { $0.name == "Unit" || $0.name == "Install" || $0.name == kind.section }
    }
  }

  private static let kinds: [Kind] = [
    ("service", "services", "Service", "serviceConfig"), ("target", "targets", "", ""),
    ("timer", "timers", "Timer", "timerConfig"), ("socket", "sockets", "Socket", "socketConfig"),
    ("path", "paths", "Path", "pathConfig"), ("slice", "slices", "Slice", "sliceConfig"),
  ]

  /// Where a unit is below `systemd`; `nil` for a type that has no options by name.
  static func place(of unit: String) -> (kind: String, name: String)? {
    guard let kind = kinds.first(where: { unit.hasSuffix("." + $0.suffix) }) else { return nil }
    return (kind.attribute, String(unit.dropLast(kind.suffix.utf8.count + 1)))
  }

  /// The type of units that an attribute of `systemd` has; `nil` for other attributes.
  static func suffix(of attribute: String) -> String? { kinds.first { $0.attribute == attribute }?.suffix }

  /// Directives of [Unit] that are options of their own: lists of units, merged with those that other
  /// modules add.
  private static let lists = [
    "After": "after", "Before": "before", "Requires": "requires", "Requisite": "requisite", "Wants": "wants",
    "BindsTo": "bindsTo", "PartOf": "partOf", "Conflicts": "conflicts", "Upholds": "upholds",
    "OnFailure": "onFailure", "OnSuccess": "onSuccess", "Documentation": "documentation",
  ]

  private static let installs = [
    "WantedBy": "wantedBy", "RequiredBy": "requiredBy", "UpheldBy": "upheldBy", "Alias": "aliases",
  ]

  private static func addUnit(
    _ section: UnitFile.Section, to options: inout NixSet, _ references: PathReferences
  ) {
    if let directive = section.directives.last(where: { $0.key == "Description" }) {
      options.add("description", to: .literal(directive.value), directive.origin)
    }
    addLists(section, lists, to: &options)
    let others = section.directives.filter { $0.key != "Description" && lists[$0.key] == nil }
    let set: NixSet = config(others, references)
    if set.bindings.count == 1, case .value(let path, let value) = set.bindings[0].content {
      options.add(["unitConfig"] + path, to: value, set.bindings[0].origin)
    } else {
      options.add("unitConfig", set: set)
    }
  }

  private static func addLists(
    _ section: UnitFile.Section, _ names: [String: String], to options: inout NixSet
  ) {
    for (key, directives) in grouped(section.directives) {
      guard let option = names[key] else { continue }
      options.add(option, list: words(of: directives))
    }
  }

  /// The items of a directive's lines.
  static func words(of directives: [UnitFile.Directive]) -> [Sourced<String>] {
    directives.flatMap { directive in
      directive.value.pieces(at: " ").map { Sourced(String($0), directive.origin) }
    }
  }

  /// Values as they stand in the file. A directive that stands there several times is a list, which
  /// NixOS writes as several lines again.
  private static func config(
    _ directives: [UnitFile.Directive], _ references: PathReferences
  ) -> NixSet {
    var set = NixSet()
    for (key, group) in grouped(directives) {
      let values = group.map { references.replace(in: $0.value, of: key) }
      set.add(key, to: values.count == 1 ? values[0] : .list(values), group[0].origin)
    }
    return set
  }

  /// By key, in the order keys first stand in the file.
  private static func grouped(
    _ directives: [UnitFile.Directive]
  ) -> [(key: String, directives: [UnitFile.Directive])] {
    var groups: [(key: String, directives: [UnitFile.Directive])] = []
    var places: [String: Int] = [:]
    for directive in directives {
      if let place = places[directive.key] {
        groups[place].directives.append(directive)
      } else {
        places[directive.key] = groups.count
        groups.append((directive.key, [directive]))
      }
    }
    return groups
  }
}

internal import SystemdUnits

/// Works out which assignments of a unit a later, empty one takes back.
enum ResetAssignments {
  /// Returns the indices of the assignments that no longer count.
  static func indices(in settings: [UnitSetting]) -> Set<Int> {
    guard settings.contains(where: \.value.isEmpty) else { return [] }
    var emptiedLists = Set<String>()
    var indices = Set<Int>()
    for (index, setting) in settings.enumerated().reversed() {
      guard setting.value.isEmpty || !emptiedLists.isEmpty, let list = listName(of: setting) else { continue }
      if setting.value.isEmpty {
        emptiedLists.insert(list)
      } else if emptiedLists.contains(list) {
        indices.insert(index)
      }
    }
    return indices
  }

  /// Returns a name for what an empty assignment resets, which several directives may share. Returns `nil` if it resets
  /// nothing.
  private static func listName(of setting: UnitSetting) -> String? {
    guard setting.directive != nil, setting.key?.isDependency != true else { return nil }
    switch setting.key {
    case .requiresMountsFor, .wantsMountsFor, .sockets, .also: return nil
    case .onCalendar, .onActiveSec, .onBootSec, .onStartupSec, .onUnitActiveSec, .onUnitInactiveSec:
      return "On"
    case .pathExists, .pathExistsGlob, .pathChanged, .pathModified, .directoryNotEmpty: return "Path"
    case .bindPaths, .bindReadOnlyPaths: return "BindPaths"
    case .loadCredential, .loadCredentialEncrypted: return "LoadCredential"
    case .setCredential, .setCredentialEncrypted: return "SetCredential"
    default:
      if setting.kind == .condition { return setting.name.hasPrefix("Assert") ? "Assert" : "Condition" }
      if setting.section == .socket, setting.name.hasPrefix("Listen") { return "Listen" }
      return setting.key?.rawValue ?? setting.name
    }
  }
}

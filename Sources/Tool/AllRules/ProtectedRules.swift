public import Diagnostics

/// The rules that protect a disk, data or a secret. No setting hides or lowers their warnings about a fleet.
public enum ProtectedRules {
  private static let disks: [String] = [
    "DK", "FL049", "FL060", "NB005", "NX015", "NX016", "NX025", "NX027", "NX034",
  ]
  private static let data: [String] = [
    "FL039", "FL088", "FL091", "FL111", "NX033", "NX036", "PR090", "PR099", "PR110", "PR144", "PR145",
    "PR150", "PR151", "PR153",
  ]
  private static let secrets: [String] = [
    "CE", "FL041", "FL042", "FL082", "FL086", "FL113", "NX018", "NX032", "NX044", "PR102", "PR106", "PR107",
    "PR131",
    "SE001", "SE002", "SE003", "SE004", "SE031",
  ]

  /// Their codes and families.
  private static let names: Set<String> = Set(disks + data + secrets)

  public static func contains(_ code: Code) -> Bool {
    names.contains(code.description) || names.contains(code.family)
  }
}

extension Credential {
  /// Where systemd puts the copies for a unit, with a slash at the end.
  public static func directory(of unit: String) -> String { "/run/credentials/\(unit)/" }
}

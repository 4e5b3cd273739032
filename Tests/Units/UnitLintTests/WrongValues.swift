/// A value that no directive takes whose values have a form, and what becomes of it.
enum WrongValues {
  static let never = "!bad value"

  /// Values of other directives: none takes them all.
  static let others = ["true", "nonsense", "-7", "12 apples"]

  /// Told by a rule of another family, whose business it is when to tell.
  static let elsewhere: Set<String> = ["OnCalendar"]

  /// What systemd takes without a word, or reads as something else, and the linter calls wrong.
  static let toldByUs: Set<String> = [
    // Read by `systemctl enable` alone, which refuses them.
    "Alias", "Also", "RequiredBy", "WantedBy",
    // Names of capabilities that systemd skips at debug level.
    "AmbientCapabilities", "CapabilityBoundingSet",
    // Only compared when the unit starts.
    "AssertArchitecture", "ConditionArchitecture",
    // Not a path that a daemon may write, and an old home.
    "PIDFile", "RebootArgument",
    // No name of an instance, and no file system.
    "DefaultInstance", "What",
  ]

  /// Right values that need something of the host.
  static let needHost: Set<String> = ["Slice"]
}

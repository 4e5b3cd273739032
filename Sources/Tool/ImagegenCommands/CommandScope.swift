/// What a command works on, which decides what it does in a lab.
enum CommandScope {
  /// Profiles and units, which are the same in a lab.
  case profiles
  /// Nodes, secrets or results, of which a lab has its own.
  case fleet
  /// A lab itself.
  case lab
  /// What a lab has no copy of, such as a boot server.
  case outside
  /// The BMCs of the real machines.
  case hardware
}

internal import Diagnostics

/// Values that a module of the user's can replace without `lib.mkForce`.
extension NixExpression {
  var asDefault: NixExpression { .apply(.reference("lib", "mkDefault"), [self]) }

  /// Stronger than `lib.mkDefault`, with which hardware-configuration.nix and NixOS's profiles set the same options.
  static let strongPriority = 900
}

extension NixSet {
  /// The one way to write `lib.mkOverride`: a bare number tells a reader nothing.
  mutating func add(
    _ path: [String], to value: NixExpression, priority: Int, because reason: StaticString, _ origin: Origin,
    startsGroup: Bool = false
  ) {
    add(
      path, to: .apply(.reference("lib", "mkOverride"), [.integer(priority), value]), origin,
      startsGroup: startsGroup)
    explain(reason)
  }

  mutating func add(
    _ path: String..., strongDefault value: NixExpression, _ origin: Origin, startsGroup: Bool = false
  ) {
    add(
      path, to: value, priority: NixExpression.strongPriority,
      because: "Wins over another module's mkDefault, and yields to a plain value of yours.", origin,
      startsGroup: startsGroup)
  }
}

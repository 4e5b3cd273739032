/// Values that a module of the user's can replace without `lib.mkForce`.
extension NixExpression {
  var asDefault: NixExpression { .apply(.reference("lib", "mkDefault"), [self]) }

  /// Stronger than `lib.mkDefault`, with which hardware-configuration.nix and NixOS's profiles set the same options.
  static let strongPriority = 900

  var asStrongDefault: NixExpression {
    .apply(.reference("lib", "mkOverride"), [.integer(Self.strongPriority), self])
  }
}

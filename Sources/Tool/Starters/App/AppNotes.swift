/// What `init` tells the operator of a recipe.
struct AppNotes: Sendable {
  var assumed: [String] = []
  /// What the repository declares, and the profile does not use.
  var passedOver: [String] = []
  /// What only the operator knows, each with the key to set.
  var unknown: [String] = []
  /// Those that the app reads without a default.
  var variables: [String] = []
  /// Set for a Django project.
  var signingKey: DjangoSigningKey?
  /// What will probably go wrong. These are shown with `--quiet` too.
  var warnings: [String] = []
}

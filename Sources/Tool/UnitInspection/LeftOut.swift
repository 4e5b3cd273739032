/// A file or directory that may be or contain units, and was not read.
struct LeftOut: Hashable, Sendable {
  enum Reason: String, CaseIterable, Sendable {
    case unreadable = "cannot be read"
    case beyondLimit = "beyond 32 levels or 50,000 directories"
    case link = "link out of the tree"
    case packages = "packages of others"
    case unnamed = "not named as a unit: name it on the command line, or in installed-as"
    case embedded = "a unit inside another text"
    case otherManager = "add --user"
    case built = "its result is beside it"
    case foreign = "not for systemd"
    case ownFlake = "own flake: run `imagegen check`, and `imagegen lint result` on each built system"
    case nixModule = "Nix module: run `imagegen lint result` on the built system"
  }

  let path: String
  let reason: Reason

  init(_ path: String, _ reason: Reason) { (self.path, self.reason) = (path, reason) }
}

public import Artifacts
internal import Diagnostics
internal import Digests
internal import NodeUnits
internal import Synchronization
internal import SystemdUnits

/// `flake/services/UNIT-DIGEST.nix`: what a unit has on every node, such as its dependencies and its sandbox.
///
/// A module is named after its text. So nodes share it exactly if they agree, and building one node never changes another.
public final class SharedServices: Sendable {
  public static let directory = "flake/services/"
  /// The same from a node's directory.
  static let imported = "../../services/"
  /// Bounds the memory where every node has units of its own.
  private static let capacity = 1_024

  private let printed = Mutex<[SHA256Digest: Artifact]>([:])

  public init() {}

  /// Whether a file of the flake is a shared module.
  public static func contains(_ artifact: Artifact) -> Bool { artifact.path.description.hasPrefix(directory) }

  /// The modules that the text of a node's `services.nix` imports.
  public static func imports(of text: [UInt8]) -> [ArtifactPath] {
    guard let start = text.firstRange(of: Array("\n  imports = [".utf8)) else { return [] }
    return text[start.upperBound...].prefix { $0 != UInt8(ascii: "]") }.split { $0 <= 32 }.compactMap {
      word in
      guard word.starts(with: imported.utf8) else { return nil }
      return ArtifactPath(directory + String(decoding: word.dropFirst(imported.utf8.count), as: UTF8.self))
    }
  }

  /// The module that sets `option` to the rest of a unit; `nil` if nothing is left.
  func module(of unit: UnitFile, at option: [String], _ report: inout Report) -> Artifact? {
    var text = Array(option.joined(separator: "\n").utf8)
    for section in unit.sections {
      text += section.name.utf8
      for directive in section.directives where !directive.namesNode {
        text += directive.key.utf8
        text.append(UInt8(ascii: "="))
        text += directive.value.utf8
        text.append(10)
      }
    }
    let key = SHA256.digest(of: text)
    if let known = printed.withLock({ $0[key] }) { return known }
    guard let options = UnitOptions(unit, references: PathReferences(), where: { !$0.namesNode }),
      let origin = options.options.bindings.first?.origin
    else { return nil }
    var module = NixSet()
    module.add(option, to: .set(options.options), origin)
    // A path in Nix has no `@` and no backslash.
    let stem =
      Self.directory
      + options.name.filter { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-") }.prefix(64)
    guard
      case .bytes(let bytes)? = NixEmission.file(.set(module), at: stem + ".nix", origin, &report)?.content
    else { return nil }
    let file = NixEmission.bytes(
      bytes, at: "\(stem)-\(SHA256.digest(of: bytes).description.prefix(16)).nix", .nix, origin)
    printed.withLock { if $0.count < Self.capacity { $0[key] = file } }
    return file
  }
}

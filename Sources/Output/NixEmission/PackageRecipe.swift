internal import Diagnostics
internal import FleetModel

/// The function of `flake.nix` that makes a package of a payload's directory. NixOS has no /bin/bash, /usr/bin/python3 or
/// /lib64/ld-linux-x86-64.so.2, so the package points scripts and programs to those of nixpkgs.
struct PackageRecipe {
  private var hasDirectories = false
  private var hasLibraries = false
  /// Attributes of nixpkgs.
  private var interpreters: Set<String> = []

  private static let attributes = [
    "bash": "bash", "node": "nodejs", "perl": "perl", "python3": "python3", "ruby": "ruby",
  ]

  mutating func add(_ program: Program) {
    hasDirectories = hasDirectories || !program.companions.isEmpty
    guard let interpreter = program.payload?.interpreter else { return }
    hasLibraries = hasLibraries || interpreter == "ld.so"
    if let attribute = Self.attributes[interpreter] { interpreters.insert(attribute) }
  }

  /// No builder's shell sees a name from a profile.
  func expression(_ origin: Origin) -> NixExpression {
    let folder = NixExpression.path([
      .literal("./payloads/"), .interpolation(.name("system")), .literal("/"), .interpolation(.name("name")),
    ])
    let patches =
      (interpreters.isEmpty ? "" : "patchShebangs --host $out\n")
      + (hasLibraries ? "autoPatchelf $out\n" : "")
    let command = NixExpression.string(
      hasDirectories
        ? [
          .literal("mkdir $out\ncp -r "), .interpolation(folder),
          .literal(" $out/bin\n" + (patches.isEmpty ? "" : "chmod -R u+w $out\n" + patches)),
        ]
        : [.literal("install -D -m 0755 -t $out/bin "), .interpolation(folder), .literal("/*\n" + patches)])
    var inputs = NixSet()
    if hasLibraries { inputs.add("nativeBuildInputs", to: .list([Self.nixpkgs("autoPatchelfHook")]), origin) }
    let needed = interpreters.sorted() + (hasLibraries ? ["stdenv.cc.cc.lib"] : [])
    if !needed.isEmpty { inputs.add("buildInputs", to: .list(needed.map(Self.nixpkgs)), origin) }
    return .function(
      .variable("system"),
      .function(
        .variable("name"), .apply(Self.nixpkgs("runCommand"), [.name("name"), .set(inputs), command])))
  }

  private static func nixpkgs(_ attribute: String) -> NixExpression {
    let packages = NixExpression.select(
      .reference("nixpkgs", "legacyPackages"), [.interpolation(.name("system"))], fallback: nil)
    return .select(packages, attribute.split(separator: ".").map { .literal(String($0)) }, fallback: nil)
  }
}

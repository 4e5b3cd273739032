import Encodings
import Host
import Repository
import Requirements
import Testing

/// `flake.nix` in the root of the repository, evaluated with stand-ins for its inputs; nix fetches nothing.
@Suite(.requires(.nix)) struct InstallingTests {
  private static let nixpkgs = """
    {
      outputs = { self }: {
        legacyPackages.x86_64-linux = {
          autoPatchelfHook = "hook";
          stdenv.cc.cc.lib = "lib";
          zstd = "zstd";
          stdenv.mkDerivation = given: given // { type = "derivation"; files = builtins.attrNames (builtins.readDir given.src); };
        };
      };
    }
    """

  /// Evaluates the list of the package's files, in a directory that has a tarball named `package.tar.gz`.
  private func evaluatePackage(options: String) throws -> Outcome {
    try Workplace.with { place in
      for folder in ["nixpkgs", "flake", "home", "package/imagegen-1/bin"] {
        try HostFile.makeDirectories(place.folder + "/" + folder, mode: 0o755)
      }
      try HostFile.write(Array(Self.nixpkgs.utf8), to: place.folder + "/nixpkgs/flake.nix", mode: 0o644)
      try place.copy(Repository.root + "/flake.nix", to: place.folder + "/flake/flake.nix")
      let script = """
        touch package/imagegen-1/bin/imagegen
        tar -czf package.tar.gz -C package imagegen-1
        nix --extra-experimental-features 'nix-command flakes' --store "$PWD/store" eval --json --no-write-lock-file \\
          --override-input nixpkgs "path:$PWD/nixpkgs" \(options) \\
          "path:$PWD/flake#packages.x86_64-linux.default.files"
        """
      return Outcome(
        try HostProgram.run(
          ["sh", "-ec", script],
          environment: ["PATH": HostEnvironment.value("PATH") ?? "", "HOME": place.folder + "/home"],
          directory: place.folder))
    }
  }

  @Test func `the flake asks for a tarball, and its package is what that contains`() throws {
    let option = "--override-input package file://"
    let refusal = try evaluatePackage(options: "")
    #expect(refusal.status == 1 && refusal.errors.contains(option), "\(refusal.errors)")

    let result = try evaluatePackage(options: option + "$PWD/package.tar.gz")
    #expect(result.status == 0 && result.output == "[\"bin\"]", "\(result.errors)")
  }
}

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
          stdenv.mkDerivation = given: given // { type = "derivation"; files = builtins.attrNames (builtins.readDir given.src); };
        };
      };
    }
    """

  @Test func `the flake's package is what the tarball contains`() throws {
    try Workplace.with { place in
      for folder in ["nixpkgs", "flake", "home", "package/imagegen-1/bin"] {
        try HostFile.makeDirectories(place.folder + "/" + folder, mode: 0o755)
      }
      try HostFile.write(Array(Self.nixpkgs.utf8), to: place.folder + "/nixpkgs/flake.nix", mode: 0o644)
      try place.copy(Repository.root + "/flake.nix", to: place.folder + "/flake/flake.nix")
      let script = """
        tar -czf package.tar.gz -C package imagegen-1
        nix --extra-experimental-features 'nix-command flakes' --store "$PWD/store" eval --json --no-write-lock-file \\
          --override-input nixpkgs "path:$PWD/nixpkgs" --override-input package "file://$PWD/package.tar.gz" \\
          "path:$PWD/flake#packages.x86_64-linux.default.files"
        """
      let result = Outcome(
        try HostProgram.run(
          ["sh", "-ec", script],
          environment: ["PATH": HostEnvironment.value("PATH") ?? "", "HOME": place.folder + "/home"],
          directory: place.folder))
      #expect(result.status == 0 && result.output == "[\"bin\"]", "\(result.errors)")
    }
  }
}

import Host
import Requirements
import Testing

/// `init --flake` with the real Nix and git, and what the verbs say of such a fleet. Rollouts are in Tests/Rollout/Lab.
@Suite(.requires(.git, .nix)) struct OwnFlakeTests {
  /// Runs a script in an empty directory with an awkward name. `flake DIR NAME…` writes a flake and adds it to git.
  private func shell(_ script: String, in place: Workplace) throws -> Outcome {
    let start = #"""
      export HOME=$PWD NIX_REMOTE=$PWD/store NIX_CONFIG='build-users-group ='
      imagegen() { "$0" "$@"; }
      commit() { git -c user.name=a -c user.email=a@example.org commit -qm change; }
      flake() (
        mkdir -p "$1" && cd "$1" && shift
        echo "{ outputs = _: { nixosConfigurations = { $(printf '"%s" = { }; ' "$@")}; }; }" >flake.nix
        git add flake.nix 2>/dev/null || true
      )
      mkdir -p 'my #ü%41?' && cd 'my #ü%41?'

      """#
    return Outcome(
      try HostProgram.run(["sh", "-ec", start + script, place.program], directory: place.folder))
  }

  @Test func `init names a node for each configuration of the working tree`() throws {
    try Workplace.with { place in
      let said = try shell(
        """
        git init -q; flake "it's here" old; commit; flake "it's here" Web_01 web-01 1.x null
        mkdir secrets; echo hunter2 >secrets/untracked
        imagegen init . --flake "it's here"; imagegen check; imagegen build --all
        LC_ALL=C ls -A; grep -rhv '^#' profiles/machines/fleet.yaml profiles/machines/nodes | LC_ALL=C sort -u
        find ../store/nix/store -name .git -o -name secrets
        """, in: place)
      #expect(said.status == 0 && !said.errors.contains("warning"), "\(said.errors)")
      #expect(
        said.output.split(separator: "\n") == [
          ".git", "it's here", "profiles", "secrets", "access: {ssh: '1.x'}", "configuration: '1.x'",
          "configuration: Web_01",
          "flake: '../../it''s here'", "fleet: {schema: 1, name: machines, imagegen: 0.7.0}", "node: 'null'",
          "node: node-1-x", "node: web-01", "node: web-01-2",
        ])
      let again = try shell("imagegen init --flake \"it's here\"", in: place)
      #expect(again.status == 1 && again.errors.contains("already exists"))
    }
  }

  @Test func `init takes the addresses that the flake has for colmena and deploy-rs`() throws {
    try Workplace.with { place in
      let said = try shell(
        """
        echo '{ lib, ... }: { imports = [ ./e.nix ./port.nix ]; config.deployment.targetHost = "e.lan"; }' >e.nix
        echo '{ imports = [ ({ lib, ... }: { config = lib.mkIf true { }; }) ]; deployment.targetPort = 2201; }' >port.nix
        git init -q; cat >flake.nix <<'END'
        { outputs = _: {
          nixosConfigurations = { "a.example.org" = { }; b.config.deployment = { targetHost = "10.0.0.2"; targetUser = "ops"; };
            c = { }; d = { }; e = { }; };
          colmena = { meta = throw "unread"; defaults.deployment.targetUser = "hive"; e = ./e.nix;
            c = { name, pkgs, ... }: { deployment = { targetHost = "${name}.lan"; targetPort = 2200; }; imports = [ pkgs ]; }; };
          deploy = { sshUser = "admin"; sshOpts = [ "-p" "22" ]; nodes.other.hostname = "other.example.org";
            nodes.d = { hostname = "mx.example.org"; sshOpts = [ "-A" "-J" "bastion" "-o" "Port=2222" ]; }; };
        }; }
        END
        git add .; imagegen init --flake .; imagegen check; cat profiles/machines/nodes/* | grep ^access
        """, in: place)
      #expect(said.status == 0 && !said.errors.contains("cannot evaluate"), "\(said.errors)")
      #expect(said.errors.contains(#"configuration: "-A""#) && said.errors.contains(#"has "other", and no"#))
      #expect(
        said.output.split(separator: "\n") == [
          "access: {ssh: a.example.org}", "access: {ssh: 10.0.0.2, user: ops}",
          "access: {ssh: c.lan, user: hive, port: 2200}",
          "access: {ssh: mx.example.org, user: admin, port: 2222, jump: bastion}",
          "access: {ssh: e.lan, user: hive, port: 2201}",
        ])
    }
  }

  private static let otherFleet = "git init -q; flake . a; imagegen init -q; imagegen secrets -q starter; "

  @Test(arguments: [
    ("true", "flake.nix does not exist"), ("flake . a", "RO070"),
    ("flake . a; git init -q", "git does not track flake.nix"),
    (
      "git init -q; echo '{ outputs = _: oops; }' >flake.nix; git add .", "| error: undefined variable 'oops'"
    ),
    (otherFleet + "git add -f secrets", "git tracks secrets/starter/"),
    (otherFleet + "imagegen build -q --all; git add -f out", "git tracks out/starter/"),
  ])
  func `init writes nothing for a flake that Nix cannot or must not read`(script: String, cause: String)
    throws
  {
    try Workplace.with { place in
      let said = try shell(script + "; imagegen init --flake .", in: place)
      #expect(said.status == 1 && said.errors.contains(cause), "\(said.errors)")
      #expect(try shell("find . -name machines; find ../store -name '*.key'", in: place).output == "")
    }
  }

  @Test(arguments: [
    "flake apart a; imagegen init --flake apart",
    "git init -q real; flake real a; ln -s real link; imagegen init --flake link",
    otherFleet
      + "mkdir -p secrets/hosts/a; echo sops >secrets/hosts/a/db.yaml; git add -f secrets/hosts; imagegen init --flake .",
  ])
  func `a flake may be outside git, behind a link, or have encrypted files of its own`(script: String) throws
  {
    try Workplace.with { place in
      let said = try shell(script + "; imagegen check machines", in: place)
      #expect(said.status == 0, "\(said.errors)")
    }
  }

  @Test func `verbs that need generated files refuse the fleet, and still serve the others`() throws {
    try Workplace.with { place in
      try #require(shell(Self.otherFleet + "imagegen init --flake .", in: place).status == 0)
      for words in [
        "diff a", "secrets machines", "operators list --fleet machines", "graph a", "simulate a",
        "lint --node a",
        "bringup machines", "publish a --to root", "pin machines",
        "deploy machines --secrets-only", "secrets adopt machines",
      ] {
        let said = try shell("imagegen " + words, in: place)
        #expect(
          said.status == 1 && said.errors.contains("machines has its own `flake`"), "\(words): \(said.errors)"
        )
      }
      let rest = try shell("imagegen secrets; imagegen build --all; ls out; ls secrets", in: place)
      #expect(rest.output == "starter\nstarter\n", "\(rest.errors)")
    }
  }
}

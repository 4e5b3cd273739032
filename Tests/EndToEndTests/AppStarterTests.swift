import Host
import Requirements
import Testing

/// `init --app` without hosts. Tests/Rollout/Lab/first_hour.py has those with hosts.
@Suite(.requires(.git)) struct AppStarterTests {
  /// Runs a script in a repository with a committed server.py.
  private func shell(_ script: String, in directory: String = "shop") throws -> Outcome {
    let start = """
      imagegen() { "$0" "$@"; }
      commit() { git add -A; git -c user.name=operator -c user.email=operator@my.example commit -qm Change; }
      mkdir "$1"; cd "$1"; git init -q; echo '#!/usr/bin/env python3' >server.py; chmod +x server.py; commit

      """
    return try Workplace.with { place in
      Outcome(
        try HostProgram.run(["sh", "-ec", start + script, place.program, directory], directory: place.folder))
    }
  }

  @Test(arguments: [("shop", "shop"), ("My Shop: #1", "my-shop-1"), ("null", "null"), ("42", "app-42")])
  func `the fleet builds without a finding, whatever its words mean to YAML`(directory: String, fleet: String)
    throws
  {
    let said = try shell(
      """
      imagegen init -q --app server.py --port 80 --secret API_TOKEN --secret NO --secret _1
      # Each but the last warns of the values that are still missing.
      for name in api-token no; do echo value | imagegen secrets set -q $name 2>/dev/null; done
      echo value | imagegen secrets set -q secret-1
      commit; imagegen build -q --all; git status --porcelain
      grep -E '^(ExecStart|Environment|WorkingDirectory)=' out/\(fleet)/web1/units/\(fleet).service
      """, in: directory)
    #expect(said.status == 0 && said.errors == "", "\(said.errors)")
    let directory = "WorkingDirectory=/etc/imagegen/current/files/opt/\(fleet)\n"
    for part in ["/opt/\(fleet)/server.py", "PORT=80", directory] {
      #expect(said.output.contains(part), "\(said.output)")
    }
  }

  @Test(arguments: [
    (
      "mkdir bin; git mv server.py bin; commit; imagegen init --app bin/server.py",
      "../.., executable: bin/server.py"
    ),
    ("mkdir ops; cd ops; imagegen init --app ../server.py", "../../.., executable: server.py"),
    ("imagegen init . --app ./server.py", "../.., executable: server.py"),
    ("rm -rf .git; git init -q; imagegen init --app ./server.py", "../.., executable: server.py"),
  ])
  func `the source is the working directory, or else that of the program`(script: String, program: String)
    throws
  {
    let said = try shell(
      script + " --port 8000; commit; imagegen check; cat profiles/shop/services/shop.yaml")
    #expect(said.status == 0 && said.output.contains("{source: \(program)}"), "\(said)")
  }

  @Test(
    arguments: [
      ("", "--app server.py", 2, "--port"), ("", "--port 80", 2, "needs --app"),
      ("", "root@web1", 2, "only with --app"),
      ("", "--app server.py --port 65536", 2, "from 1 to 65535"),
      ("", "--app server.py --port 80 --nixos", 2, "no effect"),
      ("", "--app server.py --port 80 --secret TOKEN=hunter2", 2, "name of a variable"),
      ("", "--app server.py --port 80 --secret PORT", 2, "cannot be a secret"),
      ("", "--app server.py --port 80 --secret A_B --secret a_b", 2, "both the secret a-b"),
      ("", "--app server.py --port 80 192.0.2.11", 2, "write root@192.0.2.11"),
      ("", "--app server.py --port 80 root:hunter2@web1", 2, "USER@HOST"),
      ("", "--app server.py --port 80 root@-oProxyCommand=x", 2, "not an address"),
      ("", "--app server.py --port 80 root@[::1]:0", 2, "from 1 to 65535"),
      ("", "--app . --port 80", 1, "is a directory"), ("", "--app missing --port 80", 1, "missing"),
      ("chmod -x server.py", "--app server.py --port 80", 1, "chmod +x"),
      ("echo pass >server.py", "--app server.py --port 80", 1, "#! line"),
      ("printf '#!/bin/sh\\r\\n' >server.py", "--app server.py --port 80", 1, "carriage return"),
      ("cp server.py built; echo built >.gitignore", "--app built --port 80", 1, "git ignores"),
      ("rm -rf .git", "--app server.py --port 80", 1, "git init"),
      ("mkdir -p profiles/shop; touch profiles/shop/mine", "--app server.py --port 80", 1, "not empty"),
      ("touch profiles", "--app server.py --port 80", 3, "profiles"),
    ] as [(String, String, Int, String)])
  func `a refusal says why, and changes nothing`(before: String, words: String, status: Int, reason: String)
    throws
  {
    let said = try shell(
      "\(before)\nset -f; find . >../before; imagegen init \(words) || echo $?; find . | cmp - ../before")
    #expect(said.status == 0 && said.output == "\(status)\n", "\(said)")
    #expect(said.errors.contains(reason) && !said.errors.contains("hunter2"), "\(said.errors)")
  }

  @Test func `a secret in the repository is reported, and the fleet stays so that it can exclude it`() throws
  {
    let said = try shell(
      """
      echo TOKEN=hunter2 >.env; commit; imagegen init --app server.py --port 80 || echo $?
      sed -i 's/executable:/exclude: [.env], &/' profiles/shop/services/shop.yaml; imagegen check
      """)
    #expect(said.status == 0 && said.output == "1\n" && said.errors.contains("FL082"), "\(said)")
  }
}

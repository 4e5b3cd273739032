import Digests
import Host
import Repository
import Requirements
import Testing

/// What `deploy`, `status` and `run` make of the nodes' answers. A stand-in for ssh gives them.
@Suite(.requires(.openSSH)) struct DeployPlanTests {
  private struct Cluster {
    let place: Workplace

    /// The example of etcd, with its secrets.
    init(_ place: Workplace) throws {
      self.place = place
      try HostFile.removeTree(place.profiles)
      try HostFile.makeDirectories(place.profiles, mode: 0o755)
      try place.copy(Repository.root + "/profiles/examples/clusters/etcd", to: place.profiles + "/etcd")
      for program in ["etcd", "etcdctl"] { try write("profiles/etcd/payloads/\(program)", "#!/bin/sh\n") }
      try place.edit(
        "profiles/etcd/services/etcd.yaml", String(repeating: "0", count: 64),
        "\(SHA256.digest(of: Array("#!/bin/sh\n".utf8)))")
      try write(
        "bin/ssh",
        """
        #!/bin/sh
        case " $* " in *' -G '*) exec /usr/bin/ssh "$@" ;; esac
        while [ $# -gt 0 ] && [ "$1" != -- ]; do
          case $1 in -oControlPath=/*) socket=${1#*=} ;; esac
          shift
        done
        [ ! -e "answers/$2.error" ] || { cat "answers/$2.error" >&2; exit 255; }
        # Without a command, this is the login of a shared connection.
        [ $# -gt 2 ] || exec touch "$socket"
        [ "$3" != hostname ] || exec echo "$2"
        node=$2
        answer() { case $(tr -d '\\0') in *'echo "architecture'*) cat "answers/$node" ;; esac; }
        script=$(head -c "$(echo "$*" | sed 's/.*head -c \\([0-9]*\\).*/\\1/')")
        case $script in
          # The shell that serves several scripts is the real one, but it answers them instead of running them.
          *script_size*) serve() { printf %s "$1" | answer; }; eval "$(printf %s "$script" | sed 's/; eval /; serve /')" ;;
          *) eval "$(printf '%s\\n' "$script" | sed -n 2p)"; { printf %s "$script"; cat; } | answer ;;
        esac
        """)
      try place.require("secrets", "etcd")
    }

    func write(_ path: String, _ text: String) throws {
      let file = place.folder + "/" + path
      try HostFile.makeDirectories(WorkingFolder.parent(of: file), mode: 0o755)
      try HostFile.write(Array(text.utf8), to: file, mode: 0o755)
    }

    /// Lets nodes answer with an earlier release. Without `unit`, it has no part in the group.
    func answer(
      _ numbers: Int..., services: [String: Bool] = ["etcd.service": true], unit: String? = "etcd.service",
      voters: Int = 3, fleet: String = "etcd", architecture: String = "x86_64"
    ) throws {
      let list = services.map { #"{"unit":"\#($0.key)","ready":\#($0.value)}"# }.joined(separator: ",")
      let group = unit.map { #"{"group":"etcd","voters":\#(voters),"unit":"\#($0)"}"# } ?? ""
      for number in numbers {
        let status = """
          {"active":"\(String(repeating: "a", count: 64))","fleet":"\(fleet)","node":"node0\(number)",\
          "version":"0.0.9","sequence":1,"services":[\(list)],"groups":[\(group)],\
          "directories":["/var/lib/etcd"]}
          """
        try write(
          "answers/10.77.0.1\(number)", "status \(status)\narchitecture \(architecture)\nsystem debian 12\n")
      }
    }

    /// The exit status, and all that was printed.
    func run(_ line: String) throws -> (status: Int32, text: String) {
      let path = place.folder + "/bin:" + (HostEnvironment.value("PATH") ?? "")
      let outcome = try place.run(line.split(separator: " ").map(String.init), environment: ["PATH": path])
      return (outcome.status, outcome.output + outcome.errors)
    }
  }

  /// Returns the arguments of the first imagegen command that a message suggests.
  private func suggestedArguments(in text: String) throws -> String {
    let command = try #require(text.split(separator: "`").first { $0.hasPrefix("imagegen ") })
    return String(command.dropFirst("imagegen ".count))
  }

  @Test func `a voter is judged by the unit that it runs now`() throws {
    try Workplace.with { place in
      let cluster = try Cluster(place)
      try cluster.answer(
        1, 2, 3, services: ["old.service": true, "exporter.service": false], unit: "old.service")
      let plan = try cluster.run("deploy etcd").text
      #expect(plan.contains("3 nodes in 3 steps") && plan.contains("after task etcd.backup"), "\(plan)")

      try cluster.answer(3, services: ["exporter.service": true], unit: nil)
      #expect(
        try cluster.run("deploy etcd").text.contains("1. update; all groups keep their majority\n     node03")
      )
      #expect(try cluster.run("status etcd").text.contains("2 of 3 voters ready"))

      try cluster.answer(1, 2, services: ["exporter.service": true], unit: nil)
      #expect(try cluster.run("status etcd").status == 1)
      #expect(try cluster.run("deploy etcd").text.contains("`imagegen deploy etcd --together etcd`"))
      #expect(try cluster.run("deploy etcd --together etcd").text.contains("3 nodes in 1 step"))
    }
  }

  @Test func `a rollout needs the architecture of the profile, and its installer`() throws {
    try Workplace.with { place in
      let cluster = try Cluster(try place.withProgramAlone())
      try cluster.answer(1, 2, 3, architecture: "aarch64")
      let other = try cluster.run("deploy etcd --yes")
      #expect(
        other.status == 1 && other.text.contains("has the architecture aarch64, not x86_64"), "\(other)")
      #expect(other.text.contains("help: set `target: {architecture: aarch64}`, or check"))

      try place.edit("profiles/etcd/fleet.yaml", "target: {", "target: {architecture: aarch64, ")
      let lacking = try cluster.run("deploy etcd --yes")
      #expect(
        lacking.status == 3 && lacking.text.contains("`scripts/build imagegen-install-aarch64`"), "\(lacking)"
      )
      #expect(try HostFile.status(place.out + "/.deploy/etcd/last.json") == nil)
    }
  }

  @Test func `a group is smaller only after its voters were removed`() throws {
    try Workplace.with { place in
      let cluster = try Cluster(place)
      try cluster.answer(1, 2, 3, voters: 4)
      let refused = try cluster.run("deploy etcd --dry-run")
      #expect(refused.status == 1 && refused.text.contains("needs 3 of 4 voters"), "\(refused)")
      try cluster.write("out/.deploy/etcd/removed", "node04 other\nnode05\n")
      #expect(
        try cluster.run("deploy etcd --dry-run").status == 1, "only a voter of this group makes it smaller")
      try cluster.write("out/.deploy/etcd/removed", "node04 other etcd\n")
      #expect(try cluster.run("deploy etcd --dry-run").status == 0)

      try cluster.write("out/.deploy/etcd/last.json", #"{"nodes":[],"complete":false,"takenBack":true}"#)
      let resumed = try cluster.run("deploy etcd --resume")
      #expect(resumed.status == 1 && resumed.text.contains("--last --yes"), "\(resumed)")
    }
  }

  @Test func `the help for a confirmation without a fleet keeps the other options`() throws {
    try Workplace.with { place in
      let cluster = try Cluster(place)
      try cluster.answer(1, 2, 3)
      try cluster.write("out/.deploy/etcd/last.json", #"{"nodes":[],"complete":true}"#)
      let options = "--resume -y"
      let outcome = try cluster.run("deploy \(options)")
      #expect(outcome.status == 2 && outcome.text.contains("` with the same options"), "\(outcome)")

      let command = try suggestedArguments(in: outcome.text)
      let resumed = try cluster.run("\(command) \(options)")
      #expect(resumed.status == 0, "\(resumed)")
      #expect(try HostFile.status(place.out + "/etcd") == nil, "a resumed rollout builds no new release")
    }
  }

  @Test func `a damaged record of the last rollout is reported, and stops only a resumption`() throws {
    try Workplace.with { place in
      let cluster = try Cluster(place)
      try cluster.answer(1, 2, 3)
      try cluster.write("out/.deploy/etcd/last.json", #"{"version":1,"no"#)
      let resumed = try cluster.run("deploy etcd --resume")
      #expect(resumed.status == 1 && resumed.text.contains("last.json is damaged"), "\(resumed)")
      #expect(resumed.text.contains("run `imagegen deploy etcd`"), "\(resumed)")

      let plan = try cluster.run("deploy etcd --dry-run")
      #expect(plan.status == 0 && plan.text.contains("RO045"), "\(plan)")
      let rollback = try cluster.run("rollback etcd --last")
      #expect(rollback.status == 0 && rollback.text.contains("RO045"), "\(rollback)")

      #expect(plan.text.contains("`imagegen history etcd`"), "\(plan)")
      #expect(try cluster.run("history etcd").status == 0)
      let removal = try #require(plan.text.split(separator: "`").first { $0.hasPrefix("rm ") })
      #expect(try HostProgram.run(["sh", "-c", String(removal)], directory: place.folder).status == 0)
      let repaired = try cluster.run("deploy etcd --dry-run")
      #expect(repaired.status == 0 && !repaired.text.contains("RO045"), "\(repaired)")
    }
  }

  @Test func `status prints no control characters from a node`() throws {
    try Workplace.with { place in
      let cluster = try Cluster(place)
      try cluster.answer(1, 2, 3)
      try place.edit("answers/10.77.0.11", "0.0.9", #"0.0.9\u001b[2J\nnode09"#)
      let text = try cluster.run("status etcd").text
      #expect(text.contains("node01  0.0.9 [2J node09") && !text.contains("\u{1b}"), "\(text)")
    }
  }

  @Test(.requires(.faketime, .openSSL), arguments: [(12, "1 day"), (72, "expired")])
  func `status says how long a certificate remains valid`(ageInHours: Int, validity: String) throws {
    try Workplace.with { place in
      let cluster = try Cluster(place)
      try cluster.answer(1, 2, 3)
      let script = """
        faketime '\(ageInHours) hours ago' openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 \
        -nodes -subj /CN=node01 -days 2 -keyout node.key -out node.crt
        echo "certificate.0 $(base64 -w 0 node.crt)" >>answers/10.77.0.11
        """
      #expect(try HostProgram.run(["sh", "-ec", script], directory: place.folder).status == 0)
      let text = try cluster.run("status etcd").text
      #expect(text.contains("certificates: \(validity)") && !text.contains("1 days"), "\(text)")
    }
  }

  @Test func `exec with a node in place of a service suggests ssh`() throws {
    try Workplace.with { place in
      let cluster = try Cluster(place)
      let outcome = try cluster.run("exec node02 -- hostname")
      #expect(outcome.status == 1 && outcome.text.contains("use one of: etcd"), "\(outcome)")
      let command = try suggestedArguments(in: outcome.text)
      let login = try cluster.run(command.replacing("COMMAND", with: "hostname"))
      #expect(login.status == 0 && login.text.contains("10.77.0.12"), "\(login)")
    }
  }

  @Test func `a node that answers is not taken for dead, nor for another one`() throws {
    try Workplace.with { place in
      let cluster = try Cluster(place)
      try cluster.answer(1, 2, 3)
      try cluster.write("answers/10.77.0.12.error", "root@10.77.0.12: Permission denied (publickey).\n")
      let removal = try cluster.run("remove etcd/node02")
      #expect(removal.status == 1 && removal.text.contains("RO004"), "\(removal)")

      try cluster.answer(3, fleet: "other")
      #expect(try cluster.run("run node03 backup").text.contains("RO006"))
      #expect(try cluster.run("run node01 backup").status == 0)
    }
  }
}

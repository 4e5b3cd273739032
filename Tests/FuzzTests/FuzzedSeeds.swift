import Diagnostics
import Encodings
import Host
import InstallerCalls
import UnitLint

@testable import Bundles
@testable import Compression
@testable import Installer

extension FuzzedReader {
  /// Texts that the reader accepts, to start from, and the inputs in `corpus`.
  var seeds: [[UInt8]] {
    get throws {
      try madeSeeds + StoredSeeds.corpus(of: self) + (self == .profiles ? StoredSeeds.fleets() : [])
    }
  }

  private var madeSeeds: [[UInt8]] {
    let bundle = FuzzedBundle.signed
    switch self {
    case .profiles: return []
    case .messages: return FuzzedMessages.seeds
    case .table: return FuzzedTable.seeds
    case .units:
      // A rule's example has a line `# NAME.service` before each file.
      return UnitLintRules.all.flatMap { [$0.example, $0.instead] }.filter { $0.contains("[") }.map { text in
        let lines = text.split(separator: "\n", omittingEmptySubsequences: false).map { line in
          let words = line.split(separator: " ")
          let isName = words.count == 2 && words[0] == "#" && words[1].contains(".")
          return isName ? "#=== " + words[1] : String(line)
        }
        return Array((lines.joined(separator: "\n") + "\n").utf8)
      }
    case .accounts:
      return [Array("root:x:0:0:root:/root:/bin/sh\ndemo:x:990:990::/:/x\n# x\ndemo:x:7:a,b\n".utf8)]
    case .archive: return [[0] + bundle.bytes, [1] + bundle.bytes.dropFirst(bundle.head.count)]
    case .certificate:
      let words = ["req", "-x509", "-newkey", "ed25519", "-nodes", "-keyout", "/dev/null", "-subj", "/CN=x"]
      return ["PEM", "DER"].compactMap {
        try? HostProgram.run(["openssl"] + words + ["-outform", $0]).output
      }
    case .cluster:
      return [
        """
        {"node_id":"a","node_role":"control-plane","bootstrap":true,"cluster_name":"c","leader_url":"https://a:1",
        "initial_peers":["a:1"],"metadata":{"x":"y"},"services":{"a":{"initial_peers":["a:1"]}}}
        """.utf8
      ].map { Array($0) }
    case .dns:
      let address: [UInt8] = [0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 9, 0, 4, 10, 0, 0, 1]
      let service: [UInt8] = [0xc0, 12, 0, 33, 0, 1, 0, 0, 0, 9, 0, 9, 0, 1, 0, 2, 0, 80, 1, 98, 0]
      return [[1] + address, [3] + service + address]
    case .elf:
      return ["/bin/true", "/lib64/ld-linux-x86-64.so.2"].compactMap {
        (try? HostFile.read($0, limit: 1 << 20)).map { Array($0.prefix(40_000)) }
      }
    case .json:
      return [FuzzedBundle.draft.manifest.json.sorted.compact, Array("[1,-2,null,true,\"\\u00e4\"]".utf8)]
    case .keys: return [bundle.signatures, bundle.keyFile]
    case .log:
      // The lines of a whole transaction, each with the sum of its place.
      let calls = MemoryNode()
      calls.put("etc/imagegen/x", .file([]))
      let log = TransactionLog(.init(calls: calls, root: calls.openNamed("/", isFolder: true)))
      let kept = ReleaseTransaction.setAsideSuffix
      try? log.begin([
        .begin(oldID: "a", newID: "b", stagesRelease: true), .createDirectory("opt/x"),
        .rename("etc/x", to: "etc/x" + kept),
        .rename("etc/y", to: "etc/y" + kept + ".1"),
      ])
      guard case .file(let bytes)? = calls.entries[NodePaths.transactionLog] else { return [] }
      return [bytes]
    case .manifest: return [FuzzedBundle.draft.manifest.json.sorted.compact]
    case .node:
      return [
        """
        #=== proc/1/mounts
        /dev/sda1 /var/lib ext4 rw 0 0
        #=== proc/1/net/tcp
          sl
           0: 0100000A:1F90 00000000:0000 0A 00000000:00000000 00:00000000 00000000 0 0 7 1
        #=== proc/1/cgroup
        0::/system.slice/other.service
        #=== proc/1/net/fib_trie
           |-- 10.0.0.1
              /32 host LOCAL
        #=== proc/1/net/if_inet6
        fd000000000000000000000000000001 04 40 00 82     eth0
        #=== etc/hosts
        10.0.0.2 homer.example
        #=== lib/modules/magnus/modules.dep
        kernel/drivers/block/loop.ko.xz: x.ko
        #=> etc/ld.so.conf.d/x.conf ../y
        #=== etc/imagegen/node
        demo/magnus
        #=== etc/imagegen/revoked
        0123456789abcdef
        #=> etc/imagegen/current sets/a
        #=> etc/imagegen/previous sets/b
        #=== etc/imagegen/unconfirmed
        a 60 again
        #=== run/imagegen/unconfirmed-since
        0
        #=== run/imagegen/lease
        run 1765497600 900000
        #=== run/imagegen/last-run
        {"operation":"install"}
        #=== usr/bin/apt-get
        #=== var/lib/imagegen/packages/units
        etc/systemd/system/multi-user.target.wants/x.service /lib/systemd/system/x.service jq
        #=== etc/ssh/sshd_config
        Include /etc/ssh/sshd_config.d/*.conf
        #=== etc/imagegen/sets/a/secrets
        opt/x
        """.utf8
      ].map { Array($0) }
    case .plan:
      return [
        """
        {"version":1,"node":"a","cluster_config":null,"state_directory":"/var/lib/first-boot","timeout_ms":1000,
        "services":{"a":{"join":{"path":"/join","body":{},"accepted":[200],"already":[409]},
        "health":{"ready":{"http":"http://127.0.0.1:1/","fields":{"a":"b"}},"live":{"tcp":80}}}}}
        """.utf8
      ].map { Array($0) }
    case .recipe: return [FuzzedBundle.recipe.bytes]
    case .response:
      return [
        Array(
          "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nA: b\r\n\r\n{\"status\":\"ok\",\"load\":0.5}".utf8)
      ]
    case .tree: return FuzzedBundle.draft.ofTrees.sorted { $0.key < $1.key }.map(\.value)
    case .unitText:
      return [
        "[Unit]\n# x\nA=b \\\n c\n[Service]\nExecStart=/x ${A} $${B}\n[Install]\nWantedBy=x.target y.target\n"
          + "RequiredBy=z.target\n;<PLACE_HOLDER>\n"
      ].map { Array($0.utf8) }
    case .zstd:
      return [0, 5, 5000].compactMap { count in
        ZstdFrame.compress([UInt8](repeating: 65, count: count)).map {
          [UInt8(count >> 8), UInt8(count & 255)] + $0
        }
      }
    }
  }
}

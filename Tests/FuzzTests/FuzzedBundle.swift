import SecretGeneration
import Digests
import Glibc
import Host
import SecretStore

@testable import Bundles
@testable import Compression

/// A bundle that asks everything of a node, signed with a key of its own; and the node that it is for.
struct FuzzedBundle {
  let bytes: [UInt8]
  /// Its members before the first that no signature holds together.
  let head: [UInt8]
  let key: BundleKey
  /// The file of its key.
  let keyFile: [UInt8]
  /// Its `manifest.sig`.
  let signatures: [UInt8]

  /// Made once, with a key that openssl makes.
  static let signed: FuzzedBundle = {
    do {
      return try FuzzedBundle()
    } catch {
      fatalError("no bundle: \(error)")
    }
  }()

  private init() throws {
    let folder = try HostFile.makeTemporaryDirectory(prefix: "imagegen-fuzz")
    defer { try? HostFile.removeTree(folder) }
    try HostFile.makeDirectories(folder + "/keys", mode: 0o700)
    let made = try HostProgram.run(["openssl", "genpkey", "-algorithm", "ed25519"])
    try HostFile.write(made.output, to: folder + "/keys/release.key", mode: 0o600)
    let words = ["openssl", "pkey", "-in", folder + "/keys/release.key", "-pubout", "-outform", "DER"]
    let der = try HostProgram.run(words).output
    guard let line = ReleasePublicKey(bytes: Array(der.suffix(32)))?.line else { throw BundleError.signature }
    try HostFile.write(line, to: folder + "/keys/release.pub", mode: 0o644)
    guard let signer = ReleaseSigner(SecretFolder(folder)) else { throw BundleError.signature }
    let members = try Self.draft.members(signer)
    bytes = try BundleDraft.archive(members)
    head = Array(try BundleDraft.archive(Array(members.prefix(3))).dropLast(BundleLayout.endMarker.count))
    keyFile = Array(line)
    key = try BundleKey(file: keyFile)
    signatures = members[2].bytes
  }

  static let recipe = FileRecipe(
    owner: "demo", mode: 0o600, quoting: .string,
    parts: [
      .text("follow a\nkey "), .secret(.init(path: "opt/demo/key", isLine: true, isPercentEncoded: false)),
    ],
    keep: ["follow", " "])

  static let draft: BundleDraft = {
    var manifest = BundleManifest(
      version: "0.1.0", sequence: 1, epoch: 1_765_497_600, toolVersion: "0.1.0",
      target: .init(
        node: "magnus", fleet: "demo", architecture: "x86_64", system: "debian", systemVersion: "12",
        systemdVersion: 252),
      formsQuorum: false)
    manifest.secrets = [
      .init(path: "opt/demo/key", mode: 0o600, owner: "demo", isPrivate: true, fingerprint: nil),
      .init(path: "opt/demo/ca.crt", mode: 0o644, owner: "root", isPrivate: false, fingerprint: .zero),
    ]
    manifest.units = [.init(name: "demo.service", isEnabled: true, instances: [], live: nil, ready: nil)]
    manifest.users = [.init(name: "demo", isMade: false)]
    manifest.commands = ["curl"]
    manifest.kernelModules = ["loop"]
    manifest.kernelSettings = ["net.ipv4.ip_forward"]
    manifest.mounts = [.init(path: "/var/lib", format: "ext4", bytes: 1 << 20)]
    manifest.spaces = [.init(path: "var/lib/demo", bytes: 1 << 20)]
    manifest.ports = [
      .init(transport: "tcp", number: 8080, address: "10.0.0.1", unit: "demo.service"),
      .init(transport: "udp", number: 53, address: "fd00::1", unit: "demo.service"),
    ]
    manifest.peers = [.init(node: "homer", host: "homer.example", transport: "tcp", port: 8080)]
    manifest.quorums = [.init(group: "g", unit: "demo.service", size: 3, need: 2, votes: true)]
    manifest.host.packages = ["jq"]
    manifest.host.masks = ["other.service"]
    manifest.host.madeFiles = ["etc/demo.conf"]
    manifest.host.logins = [.init(user: "demo", key: "AAAA", label: "laptop")]
    var draft = BundleDraft(manifest: manifest)
    draft.add("etc/systemd/system/other.service", "", .unit)
    draft.add(FileRecipe.path(of: "etc/demo.conf"), recipe.bytes, .configuration)
    draft.add("opt/demo/demo", "#!/usr/bin/env bash\n", .program, mode: 0o755)
    draft.add("opt/demo/demo.env", "PORT=80\n", .environment)
    draft.add(
      "etc/systemd/system/demo.service",
      "[Unit]\nRequires=network.target\n[Service]\nUser=demo\nEnvironmentFile=/etc/demo.env\n"
        + "ExecStart=/opt/demo/demo ${PORT}\n[Install]\nWantedBy=multi-user.target\n", .unit)
    draft.addTree("opt/demo/lib", ["a/b": "b\n", "a/c d": "#!/bin/sh\n", "é": ""], links: ["a/e": "../é"])
    if let frame = ZstdFrame.compress(Array(repeating: 65, count: 5000)) {
      let digest = SHA256.digest(of: Array(repeating: 65, count: 5000))
      draft.blobs[digest] = frame
      draft.manifest.files.append(
        .init(
          path: "opt/demo/large", fileClass: .configuration, mode: 0o644, owner: "root", size: 5000,
          digest: digest, encoding: .zstd(size: frame.count)))
    }
    return draft
  }()

  /// What every node has.
  static var ground: [(String, MemoryNode.Entry)] {
    [
      ("etc/imagegen/keys.d/release.pub", .file(signed.keyFile)),
      ("etc/os-release", .file(Array("ID=debian\nVERSION_ID=\"12\"\n".utf8))),
      ("etc/passwd", .file(Array("root:x:0:0::/root:/bin/sh\ndemo:x:990:990::/:/x\n".utf8))),
      ("proc/self", .link("1")), ("proc/1/fd/3", .link("socket:[7]")),
      ("usr/bin/env", .file([])), ("etc/systemd/system/x", .file([])), ("var/lib/x", .file([])),
    ]
  }

  /// Files behind lines `#=== PATH`, links as lines `#=> PATH TARGET`; no path that leads out.
  static func sections(_ bytes: [UInt8]) -> [(String, MemoryNode.Entry)] {
    var found: [(String, MemoryNode.Entry)] = []
    var path: String?
    var content: [UInt8] = []
    func end() {
      if let path { found.append((path, .file(content))) }
      (path, content) = (nil, [])
    }
    for line in bytes.split(separator: 10, omittingEmptySubsequences: false).prefix(2000) {
      let words = line.split(separator: 32, maxSplits: 2).map { String(decoding: $0, as: UTF8.self) }
      if words.first == "#===", words.count == 2, isPath(words[1]) {
        end()
        path = words[1]
      } else if words.first == "#=>", words.count == 3, isPath(words[1]) {
        end()
        found.append((words[1], .link(words[2])))
      } else {
        content += line + [10]
      }
    }
    end()
    return found.filter { $0.0 != "bundle" }
  }

  private static func isPath(_ text: String) -> Bool {
    let parts = text.utf8.split(separator: 47, omittingEmptySubsequences: false)
    return parts.count <= 12
      && !parts.contains { $0.isEmpty || $0.elementsEqual([46]) || $0.elementsEqual([46, 46]) }
  }
}

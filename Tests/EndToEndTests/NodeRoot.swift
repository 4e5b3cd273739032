import Glibc
import Host

/// What the Debian node homer has as far as its bundle asks, and the built installer at work on it.
struct NodeRoot {
  let root: String

  /// Makes it, with the public keys that the node trusts.
  init(_ path: String, keys: [String]) throws {
    root = path
    for folder in [
      "etc/imagegen/keys.d", "etc/systemd/system", "usr/lib/systemd/system", "usr/bin", "opt", "var/lib",
    ] { try HostFile.makeDirectories(root + "/" + folder, mode: 0o755) }
    let texts = [
      "etc/os-release": "ID=debian\nVERSION_ID=\"12\"\n", "etc/hostname": "homer\n",
      // Numbers that whoever runs the tests has, in a user namespace or not.
      "etc/passwd": "root:x:0:0::/root:/bin/sh\nunibus:x:0:0::/:/bin/false\n",
      "etc/group": "root:x:0:\nunibus:x:0:\n",
    ]
    for (path, text) in texts { try HostFile.write(Array(text.utf8), to: root + "/" + path, mode: 0o644) }
    for program in ["curl", "env", "python3", "sh"] {
      try HostFile.write([35, 33], to: root + "/usr/bin/" + program, mode: 0o755)
    }
    try HostFile.link(root + "/bin", to: "usr/bin")
    for (index, key) in keys.enumerated() {
      let line = try HostFile.read(key, limit: 4096)
      try HostFile.write(line, to: root + "/etc/imagegen/keys.d/\(index).pub", mode: 0o644)
    }
  }

  /// Runs the installer as root of a namespace at least.
  func install(_ words: [String]) throws -> Outcome {
    let alone = getuid() == 0 ? [] : ["unshare", "--user", "--map-root-user"]
    let program = [try BuiltProgram.path("imagegen-install")]
    return Outcome(try HostProgram.run(alone + program + words + ["--root", root]))
  }
}

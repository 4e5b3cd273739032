import Host
import Encodings
import Requirements
import Testing

/// The bundle of a fresh build, taken to a node's root by the built installer.
@Suite(.requires(.rootOrNamespaces, .systemd)) struct InstallerTests {
  @Test func aNodeTakesTheBundleOfABuild() throws {
    try Workplace.with { place in
      try place.require("secrets", "unibus")
      try place.require("build", "homer")
      let root = place.folder + "/root"
      let node = try NodeRoot(root, keys: [place.folder + "/secrets/unibus/keys/release.pub"])
      let built = place.out + "/unibus/homer"
      let name = try #require(try place.names("out/unibus/homer/bundle").first)
      let bundle = "\(built)/bundle/\(name)"
      let words = [bundle, "--secrets", built + "/extra-files"]
      let checked = try node.install(["check"] + words)
      #expect(checked.status == 0, "\(checked.errors)")
      let installed = try node.install(["install", "--no-start"] + words)
      try #require(installed.status == 0, "\(installed.errors)")
      // What is there is what the build wrote beside the bundle, secrets as closed as they were.
      for folder in ["files", "extra-files"] {
        for file in try place.files("out/unibus/homer/\(folder)") where file != "etc/hosts" {
          let stored = try #require(try stored(file, root), "\(file)")
          let built = "\(built)/\(folder)/\(file)"
          #expect(try HostFile.read(stored, limit: 1 << 20) == HostFile.read(built, limit: 1 << 20))
          guard folder == "extra-files" else { continue }
          #expect(try HostFile.status(stored)?.mode == HostFile.status(built)?.mode, "\(file)")
        }
      }
      // The names join the host's own file.
      let names = try place.text("out/unibus/homer/files/etc/hosts").split(separator: "\n")
      #expect(try place.text("root/etc/hosts").contains(try #require(names.last)))
      let before = try Fingerprint.of(root)
      #expect(try node.install(["install", "--no-start"] + words).status == 0)
      #expect(try node.install(["attest"]).status == 0)
      #expect(try Fingerprint.of(root) == before, "a second run writes something")
      let status = try JSONReader.parse(Array(try node.install(["status", "--json"]).output.utf8))
      #expect(status["node"]?.text == "homer" && status["version"]?.text == "0.1.0")
      // Another node's bundle is none of this one's.
      try place.require("build", "magnus")
      let other = "\(place.out)/unibus/magnus/bundle/magnus-0.1.0.tar"
      #expect(try node.install(["check", other, "--skip", "ND039"]).status == 20)
    }
  }

  /// Where the active release holds the file of a path.
  private func stored(_ path: String, _ root: String) throws -> String? {
    let target = try HostFile.target(of: root + "/" + path)
    let set = root + "/etc/imagegen/" + (try HostFile.target(of: root + "/etc/imagegen/current"))
    guard let rest = target.split(separator: "/etc/imagegen/current/").last else { return nil }
    guard rest.hasPrefix("files/") else { return set + "/" + rest }
    return root + (try HostFile.target(of: set + "/files")) + rest.dropFirst(5)
  }
}

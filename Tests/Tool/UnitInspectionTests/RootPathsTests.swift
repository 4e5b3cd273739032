import Testing

@testable import UnitInspection

@Suite struct RootPathsTests {
  private static let tree = [
    "root/usr/lib/a": "", "root/lib": "-> usr/lib", "root/absolute": "-> /usr/lib/a",
    "root/up": "-> ../../../../usr/lib/a", "root/gone": "-> /usr/nothing/at/all", "root/circle": "-> circle",
    "root/stored": "-> FOLDER/store/b", "usr/lib/a": "outside", "store/b": "built",
  ]

  private func place(_ path: String) throws -> Result<String, RootPaths.Absence> {
    try UnitTree.with(Self.tree) { tree in
      // The root has no directory of that name.
      let store = "/" + tree.folder.split(separator: "/")[0]
      var paths = RootPaths(root: tree.folder + "/root", store: store)
      return paths.place(of: path).map { paths.host($0.path).replacing(tree.folder, with: "") }
    }
  }

  @Test(arguments: ["/usr/lib/a", "/lib/a", "/absolute", "/up", "/lib/../lib/./a", "/../../usr/lib/a"])
  func `no link leads out of a root`(path: String) throws {
    #expect(try place(path).get() == "/root/usr/lib/a")
  }

  @Test func `a system that Nix built uses the store of the machine`() throws {
    #expect(try place("/stored").get() == "/store/b")
  }

  @Test func `nothing, a link to nothing and a circle are told apart`() throws {
    for (path, absence) in [
      ("/no", .missing), ("/lib/no", .missing), ("/usr/lib/a/b", .missing),
      ("/gone", .dangling("/usr/nothing")),
      ("/circle", .circle),
    ] as [(String, RootPaths.Absence)] {
      #expect(throws: absence) { try place(path).get() }
    }
  }
}

import Host
import Requirements
import Testing

@Suite struct HostWorkspaceTests {
  /// A workspace `top` with a file `own`, beside a directory `top-other` with a file `secret`.
  private func withWorkspace(_ body: (HostWorkspace, _ outside: String) throws -> Void) throws {
    try withFolder { folder in
      for file in ["top/own", "top-other/secret"] {
        try HostFile.makeDirectories(WorkingFolder.parent(of: folder + "/" + file), mode: 0o755)
        try HostFile.write(Array(file.utf8), to: folder + "/" + file, mode: 0o644)
      }
      try body(HostWorkspace(folder + "/top"), HostFile.real(folder + "/top-other"))
    }
  }

  @Test func `parallel work stays in the workspace and keeps its order`() throws {
    try withWorkspace { workspace, outside in
      let paths = (0..<2000).map { $0 % 3 == 0 ? workspace.top + "/own" : outside + "/secret" }
      let areReadable = workspace.enter {
        paths.mapInParallel { (try? HostFile.read($0, limit: 100)) != nil }
      }
      #expect(areReadable == paths.indices.map { $0 % 3 == 0 })
    }
  }

  @Test func `nothing outside is read or seen, wherever links lead`() throws {
    try withWorkspace { workspace, outside in
      let top = workspace.top
      for (name, target) in [("file", outside + "/secret"), ("folder", "../top-other"), ("inner", "own")] {
        try HostFile.link(top + "/" + name, to: target)
      }
      let paths = [outside + "/secret", top + "/../top-other/secret", top + "/folder/secret"]
      try workspace.enter { () throws in
        for path in paths + [top + "/file"] {
          #expect(throws: HostError.self) { try HostFile.read(path, limit: 100) }
          #expect(throws: HostError.self) { try HostFile.readStream(path, limit: 100) }
          #expect(throws: HostError.self) { _ = try HostReader(path) }
        }
        for path in paths + [top + "/folder/"] { #expect(try HostFile.status(path) == nil) }
        #expect(throws: HostError.self) { try HostFile.list(top + "/folder") }
        #expect(try HostFile.status(top + "/file")?.kind == .link)
        #expect(try HostFile.status(WorkingFolder.parent(of: top))?.kind == .directory)
        #expect(try HostFile.read(top + "/inner", limit: 100) == Array("top/own".utf8))
      }
      for path in paths { #expect(try HostFile.read(path, limit: 100) == Array("top-other/secret".utf8)) }
    }
  }

  @Test func `a link whose target is not UTF-8 does not lead out`() throws {
    try withWorkspace { workspace, _ throws in
      let script = #"odd=$(printf '\377') && mkdir "$odd" && ln -s "$odd/../../top-other/secret" link"#
      #expect(try HostProgram.run(["sh", "-c", script], directory: workspace.top).status == 0)
      let read = { try? HostFile.read(workspace.top + "/link", limit: 100) }
      #expect(read() != nil)
      #expect(workspace.enter(read) == nil)
    }
  }

  @Test func `unsaved texts take the place of files, also in directories that do not exist`() throws {
    try withWorkspace { workspace, _ in
      var workspace = workspace
      let top = workspace.top
      workspace.overlay(top + "/own", with: [1])
      workspace.overlay(top + "/new/deep/file", with: [2, 3])
      try workspace.enter { () throws in
        #expect(try HostFile.read(top + "/own", limit: 1) == [1])
        #expect(
          try HostFile.list(top) == [.init(name: "new", kind: .directory), .init(name: "own", kind: .file)])
        #expect(try HostFile.list(top + "/new/deep") == [.init(name: "file", kind: .file)])
        #expect(try HostFile.status(top + "/new")?.kind == .directory)
        #expect(try HostFile.status(top + "/new/deep/file")?.size == 2)
        let bytes = try HostFolder(top + "/new/deep").read("file", limit: 2)
        #expect(bytes == [2, 3])
        #expect(throws: HostError.self) { try HostFile.read(top + "/new/deep/file", limit: 1) }
      }
      #expect(try HostFile.list(top).map(\.name) == ["own"])
      workspace.overlay(top + "/own", with: nil)
      #expect(workspace.enter { try? HostFile.read(top + "/own", limit: 100) } == Array("top/own".utf8))
    }
  }

  @Test(.requires(.git)) func `no program runs but git, and only inside`() throws {
    try withWorkspace { workspace, outside in
      for directory in [workspace.top, outside] { _ = try Git(directory: directory).records(["init"]) }
      workspace.enter {
        for program in ["true", "/bin/true", "env", "git"] { #expect(HostProgram.find(program) == nil) }
        #expect(Git(directory: workspace.top).files("--others") == ["own"])
        #expect(Git(directory: outside).files("--others") == nil)
      }
    }
  }

  @Test(
    .requires(.git),
    arguments: ["core.fsmonitor", "filter.own.clean", "filter.own.process", "filter.a=b.clean"])
  func `git runs no program that the repository names`(key: String) throws {
    try withWorkspace { workspace, outside in
      let (git, mark) = (Git(directory: workspace.top), outside + "/ran")
      let filter = key.split(separator: ".")[1]
      try HostFile.write(
        Array("* filter=\(filter)\n".utf8), to: workspace.top + "/.gitattributes", mode: 0o644)
      for words in [["init"], ["add", "own"], ["config", key, "touch '\(mark)'; false"]] {
        _ = try git.records(words)
      }
      // git filters a file whose time has changed.
      #expect(try HostProgram.run(["touch", "-d", "2001-01-01", workspace.top + "/own"]).status == 0)
      let status = workspace.enter { git.line("status", "--short") }
      #expect(status == (key.contains("=") ? nil : "A  own"))
      #expect(try HostFile.status(mark) == nil)
      _ = git.line("status", "--short")
      #expect(try HostFile.status(mark) != nil)
    }
  }
}

import Diagnostics
import Host
import Requirements
import SystemdUnits
import Testing
import UnitGraphs

@testable import UnitInspection

/// Links in unit directories, as the installed systemd reads them.
@Suite struct LinkedUnitTests {
  private static func unit(_ text: String) -> String {
    "[Unit]\nDefaultDependencies=no\nDescription=\(text)\n[Service]\nExecStart=/bin/true\n"
  }

  /// Relative links lead to the same files whether systemd knows of a root or not.
  private static let tree: [String: String] = {
    let (etc, lib) = ("etc/systemd/system/", "usr/lib/systemd/system/")
    let names = ["linked", "renamed", "lost", "same", "masked", "emptied", "alias", "chain", "own"]
    return [
      "opt/linked.service": unit("opt"), "opt/nothing": "", "opt/here.conf": "[Unit]\nDescription=drop-in\n",
      etc + "linked.service": "-> ../../../opt/linked.service",
      etc + "renamed.service": "-> ../../../opt/linked.service",
      etc + "lost.service": "-> ../../../opt/gone.service", lib + "lost.service": unit("lib"),
      etc + "same.service": "-> ../../../usr/lib/systemd/system/same.service",
      lib + "same.service": unit("lib"),
      etc + "masked.service": "-> /dev/null", lib + "masked.service": unit("lib"),
      etc + "emptied.service": "-> ../../../opt/nothing",
      etc + "alias.service": "-> ../../../usr/lib/systemd/system/own.service",
      etc + "chain.service": "-> alias.service", lib + "own.service": unit("lib"),
      lib + "same.service.d/off.conf": "[Unit]\nDescription=off\n",
      etc + "same.service.d/off.conf": "-> /dev/null",
      etc + "own.service.d/here.conf": "-> ../../../../opt/here.conf",
      etc + "all.target":
        "[Unit]\nDefaultDependencies=no\nWants=\(names.map { $0 + ".service" }.joined(separator: " "))\n",
    ]
  }()

  /// Load state and description of every unit that the installed systemd starts with `all.target`.
  private func loaded(_ folder: String) throws -> [String: String] {
    let directories = ["etc", "usr/lib"].map { "\(folder)/\($0)/systemd/system" }.joined(separator: ":")
    let isRoot = try HostProgram.run(["id", "-u"]).output == Array("0\n".utf8)
    let result = try HostProgram.run(
      (isRoot ? ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"] : [])
        + ["/lib/systemd/systemd", "--test", "--system", "--no-pager", "--unit=all.target"],
      environment: [
        "PATH": "/usr/bin:/bin", "HOME": "/nonexistent", "SYSTEMD_UNIT_PATH": directories,
        "SYSTEMD_GENERATOR_PATH": "/nonexistent", "SYSTEMD_ENVIRONMENT_GENERATOR_PATH": "/nonexistent",
      ])
    var units: [String: String] = [:]
    var (name, description) = ("", "")
    for line in String(decoding: result.output, as: UTF8.self).split(separator: "\n") {
      if line.hasPrefix("\t-> Unit ") { name = String(line.dropFirst(9).dropLast()) }
      if line.hasPrefix("\t\tDescription: ") { description = String(line.dropFirst(15)) }
      guard line.hasPrefix("\t\tUnit Load State: "), name.hasSuffix(".service") else { continue }
      let state = line.dropFirst(19)
      units[name] = state == "loaded" ? "loaded \(description)" : String(state)
    }
    return units
  }

  @Test(.requires(.systemd)) func `links in a root are read as systemd reads them`() throws {
    try UnitTree.with(Self.tree) { tree in
      var places = UnitPlaces(profiles: "")
      places.root = tree.folder
      let set = try #require(try UnitSelection(places).host).set
      let graph = UnitGraph(set, stock: .none)
      let theirs = try loaded(tree.folder)
      #expect(theirs.count == 7, "\(theirs)")
      for (name, state) in theirs {
        let ours = graph.node(named: name).map { node in
          let state = graph.nodes[node].state.loadState
          let description = set.index(of: name).flatMap { set.units[$0].value(.description) }
          return state == "loaded" ? "loaded \(description ?? name)" : state
        }
        #expect(ours == state, "\(name)")
      }
    }
  }

  /// What `imagegen lint DIRECTORY` finds wrong with links.
  private func findings(_ files: [String: String], _ path: String) throws -> [String] {
    try UnitTree.with(files) { tree in
      var places = UnitPlaces(profiles: "")
      places.paths = ["\(tree.folder)/\(path)"]
      var request = LintRequest(places)
      request.selected = ["IN", "SY001"]
      return try request.answer().report.sorted.map { "\($0.code) \($0.unit ?? "")" }
    }
  }

  @Test func `units that links of a directory name are known`() throws {
    let files = [
      "lib/systemd/system/web.service": Self.unit("web"),
      "etc/systemd/system/http.service": "-> ../../../lib/systemd/system/web.service",
      "etc/systemd/system/a.target.wants/web.service": "-> FOLDER/lib/systemd/system/web.service",
      "etc/systemd/system/a.target": "[Unit]\nDescription=a\n",
    ]
    #expect(try findings(files, "etc/systemd/system") == [])
  }

  @Test func `links to nothing are found in every place`() throws {
    let files = [
      "u/a.service": Self.unit("a"), "u/b.service": "-> b/b.service", "u/c.service": "-> gone.service",
      "u/a.service.d": "-> elsewhere", "u/b.service.d/x.conf": "-> ../x.conf",
      "u/a.target.wants/none.service": "-> ../none.service",
    ]
    #expect(
      try findings(files, "u").sorted() == [
        "IN001 ", "IN001 ", "IN001 b.service", "IN001 c.service",
      ])
  }

  @Test(arguments: ["u", "link", "u/a.service", "u/a.service.d/x.conf"])
  func `linked files and directories are linted`(path: String) throws {
    let wrong = "[Service]\nRestrat=always\n"
    let files = [
      "link": "-> u", "u/a.service": "-> ../opt/a.service", "opt/a.service": Self.unit("a") + wrong,
      "u/a.service.d": "-> ../shared", "shared/x.conf": wrong,
    ]
    #expect(try findings(files, path).contains("SY001 a.service"))
  }
}

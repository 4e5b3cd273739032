import Host
import Repository
import Synchronization
import Testing

/// Which module may import which.
@Suite(.serialized) struct ImportTests {
  /// What comes with the toolchain and any module may import. Not Glibc: only Host touches the machine.
  static let toolchain: Set = ["Synchronization"]
  /// What the programs' one file needs to end the process.
  static let program: Set = ["Dispatch", "Glibc"]
  static let programs: Set = ["imagegen"]
  /// What tests need to make links, pipes and processes.
  static let testing: Set = ["Glibc", "Testing"]

  /// Read once: that takes longer than most of the tests.
  private static let declared = Result {
    (
      ModuleTable(page: try Checkout.text("docs/architecture.md")),
      Manifest(source: try Checkout.text("Package.swift"))
    )
  }

  let table: ModuleTable
  let manifest: Manifest

  init() throws { (table, manifest) = try Self.declared.get() }

  private func fromToolchain(_ target: String) -> Set<String> {
    if target.hasSuffix("Tests") { return Self.toolchain.union(Self.testing) }
    return Self.programs.contains(target) ? Self.toolchain.union(Self.program) : Self.toolchain
  }

  /// By directory: several tests ask for the same, and reading takes seconds.
  private static let known = Mutex<[String: Set<String>]>([:])

  /// The modules that the Swift files of a target import.
  private func imports(of target: Manifest.Target) throws -> Set<String> {
    if let found = Self.known.withLock({ $0[target.folder] }) { return found }
    let found = try Set(
      (Checkout.files(below: target.folder, ending: [".swift"]) + links(in: target)).flatMap {
        SwiftText(upToLastImport: try Checkout.text($0)).imports
      })
    Self.known.withLock { $0[target.folder] = found }
    return found
  }

  /// The files that a test target shares with another one.
  private func links(in target: Manifest.Target) throws -> [String] {
    try HostFile.list("\(Repository.root)/\(target.folder)").filter {
      $0.kind == .link && $0.name.hasSuffix(".swift")
    }
    .map { "\(target.folder)/\($0.name)" }
  }

  /// `SUBJECT/MODULE` for each directory with sources.
  private func directories(_ parent: String) throws -> [String] {
    try Checkout.folders(parent).flatMap { subject in
      try Checkout.folders("\(parent)/\(subject)").map { "\(subject)/\($0)" }
    }
  }

  @Test func `the architecture page lists every module in its place`() throws {
    #expect(table.modules.map(\.name).repeated.isEmpty)
    let libraries = table.modules.compactMap { module in
      module.library.map { "\(module.subject)/\($0)" }
    }
    #expect(Set(table.modules.map(\.path) + libraries) == Set(try directories("Sources")))
    for module in table.modules {
      #expect(module.description.count > 30, "docs/architecture.md says too little of \(module.name)")
    }
  }

  @Test func `the manifest declares every module and test`() throws {
    #expect(manifest.targets.map(\.name).repeated.isEmpty)
    let sources = manifest.targets.filter { !$0.isTest && !$0.isShared }.map(\.folder)
    #expect(Set(sources) == Set(try directories("Sources").map { "Sources/" + $0 }))
    let there = try (directories("Tests") + Checkout.folders("Tests")).filter { $0.hasSuffix("Tests") }
    #expect(Set(manifest.targets.filter(\.isTest).map(\.folder)) == Set(there.map { "Tests/" + $0 }))
  }

  @Test func `modules import lower layers only, and a C library has one importer`() throws {
    let libraries = Set(table.modules.compactMap(\.library))
    for module in table.modules {
      guard let target = manifest.targets.first(where: { $0.name == module.name }) else { continue }
      var imported = try imports(of: target)
      #expect(module.library.map { imported.remove($0) != nil } ?? true, "\(module.name) needs no library")
      for other in imported.subtracting(fromToolchain(module.name)) {
        let layer = table.layer(of: other)
        #expect(!libraries.contains(other), "\(module.name) imports \(other), which has its importer")
        #expect(layer.map { $0 < module.layer } == true, "\(module.name) (\(module.layer)) imports \(other)")
      }
    }
  }

  @Test func `a subject imports only the subjects that are listed before it`() throws {
    for (index, module) in table.modules.enumerated() {
      let target = try #require(manifest.targets.first { $0.name == module.name })
      let later = table.modules[index...].filter { $0.subject != module.subject }.map(\.name)
      #expect(try imports(of: target).intersection(later) == [], "\(module.path) imports a later subject")
    }
  }

  @Test func `a target imports what it declares, and nothing else`() throws {
    for target in manifest.targets where !target.isC {
      let imported = try imports(of: target)
      let allowed = target.isShared ? Self.testing : fromToolchain(target.name)
      let undeclared = imported.subtracting(target.dependencies).subtracting(allowed)
      #expect(undeclared.isEmpty, "\(target.name) imports \(undeclared) and does not declare it")
      if target.isMadeOfLinks { continue }
      let unused = Set(target.dependencies).subtracting(imported)
      #expect(unused.isEmpty, "\(target.name) declares \(unused) and does not import it")
    }
  }

  @Test func `the installer links every module that its modules import`() throws {
    for target in manifest.targets where target.isMadeOfLinks {
      let links = try HostFile.list("\(Repository.root)/\(target.folder)/modules").map(\.name)
      #expect(Set(links) == Set(target.dependencies.filter { table.layer(of: $0) != nil }))
      for module in table.modules where links.contains(module.name) {
        #expect(
          try HostFile.target(of: "\(Repository.root)/\(target.folder)/modules/\(module.name)")
            == "../../../\(module.path)")
        let needed = manifest.targets.first { $0.name == module.name }?.dependencies ?? []
        let missing = needed.filter { table.layer(of: $0) != nil && !links.contains($0) }
        #expect(missing.isEmpty, "\(target.name) lacks \(missing), which \(module.name) imports")
      }
    }
  }

  @Test func `every target has the strict settings`() {
    for target in manifest.targets where !target.isC {
      #expect(target.isStrict, "\(target.name) has no swiftSettings: strict")
    }
    for setting in [
      ".swiftLanguageMode(.v6)", ".strictMemorySafety()", ".treatAllWarnings(as: .error)",
      ".enableUpcomingFeature(\"ExistentialAny\")", ".enableUpcomingFeature(\"InternalImportsByDefault\")",
      ".enableUpcomingFeature(\"MemberImportVisibility\")",
      "let strict: [SwiftSetting] = language + [warnings]",
    ] {
      #expect(manifest.strictSettings.contains(setting), "strict lacks \(setting)")
    }
  }
}

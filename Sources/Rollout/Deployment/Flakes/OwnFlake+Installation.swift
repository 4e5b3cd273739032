public import Diagnostics
public import Encodings
public import FleetModel
public import Host
internal import SecretStore

extension OwnFlake {
  /// Returns `FLAKE#CONFIGURATION` for a node, as another program takes it in any directory.
  ///
  /// There is no value if Nix would not find the flake, or would copy private files with it.
  public func reference(to node: Node) -> Checked<String> {
    do throws(FlakeError) {
      let source = try makeSource()
      let absolute = source.reference.replacing(
        /^(path|git\+file):[.]/, with: { "\($0.1)://" + FlakeSource.percentEncoded(source.directory) })
      return Checked(absolute + "#" + FlakeSource.percentEncoded(node.configurationName))
    } catch {
      return Checked(nil, report(error, about: node, retryCommand: "\(imagegen: .build, node.identity)"))
    }
  }

  /// Returns whether Nix copies this file, or one in this directory, into its store together with the flake.
  public func includes(_ path: String) -> Bool {
    let path = PrivateFiles.real(path)
    guard let root = WorkingFolder.nearest(from: directory, containing: [".git"]) else {
      return WorkingFolder.relative(path, to: directory) != nil
    }
    return WorkingFolder.relative(path, to: root) != nil && Git(directory: root).tracks(":(literal)" + path)
  }

  /// Returns a file that Nix copies together with the flake, and that has one of these contents.
  public func findFile(withContentIn contents: Set<[UInt8]>) throws(HostError) -> String? {
    guard !contents.isEmpty else { return nil }
    let root = WorkingFolder.nearest(from: directory, containing: [".git"])
    let lister = root == nil ? ["find", ".", "-type", "f", "-printf", "%P\\0"] : ["git", "ls-files", "-z"]
    // If the listing fails, so does the evaluation, which says why.
    let names = try HostProgram.run(lister, directory: root ?? directory).output.split(separator: 0)
    let sizes = Set(contents.map(\.count))
    for path in names.map({ (root ?? directory) + "/" + String(decoding: $0, as: UTF8.self) }) {
      guard let status = try HostFile.status(path), status.kind == .file, sizes.contains(status.size) else {
        continue
      }
      if contents.contains(try HostFile.read(path, limit: status.size)) { return path }
    }
    return nil
  }

  /// Applies the function in a directory's default.nix to a node's configuration. The evaluation stays pure.
  public func evaluate(_ node: Node, withFunctionIn functionDirectory: String) async -> Checked<JSONValue> {
    do throws(FlakeError) {
      let path = try await FlakeSource(directory: PrivateFiles.real(functionDirectory)).pinDirectory()
      let attribute = ["nixosConfigurations", node.configurationName]
      guard let value = try await evaluate(attribute, applying: "import " + path) else {
        throw FlakeError(message: "nix eval did not print JSON")
      }
      return Checked(value)
    } catch {
      return Checked(nil, report(error, about: node))
    }
  }

  /// Builds the derivations that an evaluation of a node has returned.
  ///
  /// - Parameter progress: Receives a phrase that says how much is left to build and to fetch.
  public func build(_ derivations: [String], of node: Node, progress: @escaping @Sendable (String) -> Void)
    async -> Report
  {
    do throws(FlakeError) {
      let messages = NixMessages(progress: progress)
      try await buildIfFlakeHasNixConfig(node.configurationName, messages: messages)
      for derivation in derivations {
        try await FlakeSource(directory: ".", messages: messages).build(derivation: derivation)
      }
      return Report()
    } catch {
      return report(error, about: node)
    }
  }

  private func report(_ error: FlakeError, about node: Node, retryCommand: String? = nil) -> Report {
    error.report(
      summary: "\(node.name.value) has no system to install",
      retryCommand: retryCommand ?? "\(imagegen: .install, node.identity)", node: node.name.value)
  }
}

extension Node {
  fileprivate var configurationName: String { ownConfiguration?.value ?? name.value.description }
}

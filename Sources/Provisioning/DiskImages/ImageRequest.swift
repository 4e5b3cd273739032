public import DebianInstallation
public import Diagnostics
public import FleetModel
internal import Host
internal import Pipeline
internal import Profiles
public import ProgramSources
public import SecretStore

/// What `imagegen image` was asked for, whatever the format.
public struct ImageRequest: Sendable {
  /// A node whose profile has no errors.
  public struct Subject: Sendable {
    public let node: Node
    public let release: Release
    /// That of its fleet.
    public let folder: String
    /// The directory of the user's flake, if the node is one of its configurations.
    public let ownFlake: String?
  }

  public var format: ImageFormat = .qcow2
  /// `nil` for the default place.
  public var file: String?
  public var root = RootOptions()
  /// A static imagegen-install; `nil` for the one beside this program.
  public var installer: String?
  public var jobs: Int = 1
  /// Is told of work that takes minutes.
  public var tell: @Sendable (String) -> Void = { _ in }
  /// Is told each step of the work.
  public var progress: @Sendable (String) -> Void = { _ in }
  public let profiles: String
  public let out: String
  public let secrets: SecretStores

  /// Beside the fleets' results, which a build replaces.
  private static let shelf: String = ".images"

  public init(profiles: String, out: String, secrets: SecretStores) {
    (self.profiles, self.out, self.secrets) = (profiles, out, secrets)
  }

  /// The node that is given as `NODE` or `FLEET/NODE`, or the errors of its profile.
  public func subject(_ operand: String, places: ProjectPlaces) throws(CommandFailure)
    -> (checked: Checked<Subject>, registry: SourceRegistry)
  {
    let selection = try FleetSelection(profiles: profiles, operands: [operand], places: places)
    var report: Report = selection.report
    guard !report.hasErrors, let part = selection.parts.first, let name = part.nodes.first else {
      return (Checked(nil, report.errors), selection.registry)
    }
    let context = part.context
    report.merge(FleetChecking.report(on: [name], in: context))
    let node: Node? = report.hasErrors ? nil : FleetLoading.node(name, in: context).value?.node
    let subject: Subject? = node.map {
      Subject(
        node: $0, release: context.fleet.release, folder: context.profiles.folder,
        ownFlake: context.profiles.ownFlake?.value)
    }
    return (Checked(subject, report.errors), selection.registry)
  }

  /// Where a node's images go.
  ///
  /// - Parameter others: Its further disks. Their names come before the extension.
  public func files(of node: Node, others: [Name] = []) throws(CommandFailure) -> ImageFiles {
    let standard: String = "\(out)/\(Self.shelf)/\(node.identity).\(format.rawValue)"
    if let file, file.isEmpty || file.hasSuffix("/") {
      throw .usage(
        "--to needs the name of a file", help: "write `--to \(file)\(node.name.value).\(format.rawValue)`")
    }
    let path: String = file ?? standard
    let name: Substring = path.split(separator: "/").last ?? ""
    let directory: String = HostFile.real(String(path.dropLast(name.count)) + ".")
    if WorkingFolder.relative(directory, to: HostFile.real("\(out)/\(node.fleet)")) != nil {
      throw .usage(
        "\(path) is in \(out)/\(node.fleet), which a build replaces",
        help: "use --to with another directory, or leave it out")
    }
    do throws(HostError) {
      if file == nil {
        try HostFile.makeDirectories(directory, mode: 0o755)
        try IgnoreFile.ignoreContent(of: "\(out)/\(Self.shelf)")
      }
      _ = try HostFolder(directory)
    } catch {
      throw .environment(error)
    }
    let dot: Substring.Index = name.dropFirst().lastIndex(of: ".") ?? name.endIndex
    return try ImageFiles(
      [String(name)] + others.map { "\(name[..<dot]).\($0)\(name[dot...])" }, in: directory)
  }

  /// The imagegen-install that a node gets with its first release.
  func staticInstaller() throws(CommandFailure) -> [UInt8] {
    guard let path = installer else { return try InstallerFile(for: .x86_64).require() }
    do throws(HostError) {
      let bytes: [UInt8] = try HostFile.read(path, limit: 256 << 20)
      let isProgram: Bool = bytes.starts(with: "\u{7f}ELF".utf8)
      if isProgram, try HostLibraries.of(WorkingFolder().absolute(path)).isEmpty { return bytes }
    } catch {
      throw .environment(error)
    }
    throw CommandFailure(
      status: .environment,
      message: "\(path) is not a static program, so the node could not install its release",
      help: "use --installer with the imagegen-install of a release build")
  }
}

internal import Diagnostics
internal import SystemdUnits

/// All files beside units that a run has read, for what they say of each other.
public final class CompanionSet: Sendable {
  /// Whether the files are those of one host. Otherwise drop-ins count in their own directory only.
  private let isOneHost: Bool
  private let dropIns: [String: [CompanionFile]]
  /// Quadlets and files of networkd by name, without their drop-ins.
  private let named: [String: [CompanionFile]]
  /// What sysusers.d creates, and where it says so.
  let users: [String: Span]
  let groups: [String: Span]
  /// What tmpfiles.d creates, with the directories above it.
  let paths: [String: Span]
  /// The interfaces that .netdev files create, with their Kind=; `nil` if a build fills in a name.
  let netdevs: [String: [(kind: String, file: CompanionFile)]]?
  /// The words of VLAN=, Bridge= and their like.
  let attached: Set<String>

  public init(_ files: [CompanionFile], isOneHost: Bool = false) {
    self.isOneHost = isOneHost
    dropIns = Dictionary(grouping: files.filter(\.isDropIn)) { $0.path.owner ?? "" }
    self.named = Dictionary(grouping: files.filter { !$0.isDropIn }, by: \.name)
    let accounts: [SysusersLine.Account] = files.filter { $0.kind == .sysusers }.flatMap {
      ColumnLine.all(of: $0).flatMap { SysusersLine($0).accounts }
    }
    users = Dictionary(accounts.filter { !$0.isGroup }.map { ($0.name, $0.span) }) { first, _ in first }
    groups = Dictionary(accounts.filter(\.isGroup).map { ($0.name, $0.span) }) { first, _ in first }
    paths = Dictionary(
      files.filter { $0.kind == .tmpfiles }.flatMap {
        ColumnLine.all(of: $0).flatMap { TmpfilesLine($0).created }
      }
    ) { first, _ in first }
    let lines: [Setting] = files.filter { $0.kind == .networkd(.network) }.flatMap(\.settings)
    attached = Set(
      lines.filter { $0.section == "Network" && NetworkFile.attachments[$0.key] != nil }.flatMap {
        UnitWords.plain($0.value)
      })
    let devices: [CompanionFile] = files.filter { $0.kind == .networkd(.netdev) }
    let named: [(name: String, kind: String, file: CompanionFile)] = devices.compactMap { file in
      let own: [Setting] = file.settings.filter { $0.section == "NetDev" }
      return own.last { $0.key == "Name" }.map {
        ($0.value, own.last { $0.key == "Kind" }?.value ?? "", file)
      }
    }
    let isOpen: Bool = named.contains {
      $0.file.isTemplate && ($0.file.text.isPartial || TemplateText.hasPlace($0.name))
    }
    netdevs =
      isOpen ? nil : Dictionary(grouping: named, by: \.name).mapValues { $0.map { ($0.kind, $0.file) } }
  }

  /// The nearest Quadlet of a name, in any directory: the generator searches subdirectories, and an installation may join them.
  func quadlet(_ name: String, near file: CompanionFile) -> CompanionFile? {
    let found: [CompanionFile] = named[name]?.filter(\.isQuadlet) ?? []
    guard found.count > 1 else { return found.first }
    if let beside = found.first(where: { $0.path.directory == file.path.directory }) { return beside }
    let own = file.path.directory.pieces(at: "/")
    let distances = found.map { other in
      let components = other.path.directory.pieces(at: "/")
      return (-zip(components, own).prefix { $0 == $1 }.count, components.count)
    }
    return found.indices.min { distances[$0] < distances[$1] }.map { found[$0] }
  }

  /// Whether a file is a Quadlet that names one which is not among these.
  public func lacksQuadlet(for file: CompanionFile) -> Bool {
    Quadlet(file, among: self)?.references.contains { quadlet($0.name, near: file) == nil } ?? false
  }

  func names(of kind: CompanionKind) -> [String] {
    named.filter { $0.value.contains { $0.kind == kind } }.keys.sorted()
  }

  /// The file that a drop-in is named after.
  func owner(of dropIn: CompanionFile) -> CompanionFile? {
    named[dropIn.path.owner ?? ""]?.first { isTogether($0, dropIn) }
  }

  /// A file and its drop-ins, in the order in which they are read. A drop-in has none.
  func parts(of file: CompanionFile) -> [CompanionFile] {
    guard !file.isDropIn, !dropIns.isEmpty else { return [file] }
    var found: [String: CompanionFile] = [:]
    for owner in Self.owners(of: file) {
      for dropIn in dropIns[owner] ?? [] where isTogether(file, dropIn) && found[dropIn.path.name] == nil {
        found[dropIn.path.name] = dropIn
      }
    }
    return [file] + found.sorted { $0.key < $1.key }.map(\.value)
  }

  private func isTogether(_ file: CompanionFile, _ other: CompanionFile) -> Bool {
    file.kind == other.kind && (isOneHost || file.path.directory == other.path.directory)
  }

  /// The most specific first: `a-b@1.pod`, `a-b@.pod`, `a-.pod`, `pod`.
  private static func owners(of file: CompanionFile) -> [String] {
    guard case .quadlet(let type) = file.kind else { return [file.name] }
    let stem: Substring = file.name.dropLast(type.rawValue.count + 1)
    let prefix: Substring = stem.prefix { $0 != "@" }
    let shorter: [Substring] = prefix.indices.reversed().filter { prefix[$0] == "-" }.map { prefix[...$0] }
    let stems: [Substring] =
      [stem] + (prefix == stem ? shorter : [prefix + "@"] + shorter.flatMap { [$0 + "@", $0] })
    return stems.map { "\($0).\(type.rawValue)" } + [type.rawValue]
  }
}

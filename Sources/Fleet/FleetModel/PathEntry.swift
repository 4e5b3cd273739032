/// An entry of `files` without content: a directory, a symbolic link, or a path at which nothing may be.
public struct PathEntry: Sendable {
  public enum Kind: Hashable, Sendable {
    case directory(DirectoryRights)
    /// A symbolic link with this target, which may be relative.
    case link(String)
    case absent
  }

  public let name: Sourced<Name>
  public let path: Sourced<TargetPath>
  public let kind: Kind
  /// Whether a change restarts a service that reloads for others.
  public var restarts: Bool = false

  public init(name: Sourced<Name>, path: Sourced<TargetPath>, kind: Kind) {
    self.name = name
    self.path = path
    self.kind = kind
  }

  public var directoryRights: DirectoryRights? {
    if case .directory(let rights) = kind { rights } else { nil }
  }

  public var linkTarget: String? { if case .link(let target) = kind { target } else { nil } }

  /// What is at the path, such as `a link to ../sites-available/wiki`.
  public var summary: String {
    switch kind {
    case .absent: return "absent"
    case .link(let target): return "a link to \(target)"
    case .directory(let rights):
      let parts = [
        rights.owner.map { "owner \($0)" }, rights.group.map { "group \($0)" },
        rights.mode.map { "mode \($0)" },
      ].compactMap(\.self)
      return parts.isEmpty ? "a directory" : "a directory with " + parts.joined(separator: ", ")
    }
  }
}

/// The owner, group and mode of a directory. An existing directory keeps each one that is `nil`.
public struct DirectoryRights: Hashable, Sendable {
  public let owner: AccountName?
  public let group: AccountName?
  public let mode: DirectoryMode?

  public init(owner: AccountName?, group: AccountName?, mode: DirectoryMode?) {
    self.owner = owner
    self.group = group
    self.mode = mode
  }
}

/// The permissions of a directory, which may have the setgid bit and the sticky bit.
public struct DirectoryMode: Hashable, Sendable, CustomStringConvertible {
  public let permissions: FileMode
  /// The first of four octal digits: 2 for the setgid bit, 1 for the sticky bit, or their sum.
  public let specialDigit: Int

  /// Reads the mode of a file, or four octal digits such as `2775`.
  public init?(_ text: String) {
    let digit = text.utf8.count == 4 ? Int(text.prefix(1)).flatMap { (1...3).contains($0) ? $0 : nil } : nil
    guard let permissions = FileMode(digit == nil ? text : "0" + text.dropFirst()) else { return nil }
    self.permissions = permissions
    specialDigit = digit ?? 0
  }

  public var bits: Int { specialDigit << 9 | Int(permissions.bits) }

  /// Four octal digits.
  public var description: String { "\(specialDigit)" + permissions.description.dropFirst() }
}

extension Node {
  /// The entries of all services and the link for the time zone, with each path once.
  public var pathEntries: [PathEntry] {
    var seen: Set<TargetPath> = []
    let entries = [timeZoneLink].compactMap(\.self) + services.flatMap(\.pathEntries)
    return entries.filter { seen.insert($0.path.value).inserted }
  }

  /// The link /etc/localtime, unless NixOS makes it or the profile has no time zone.
  public var timeZoneLink: PathEntry? {
    guard let timeZone, !target.isNixOS, let name = Name("time-zone"), let path = TargetPath("/etc/localtime")
    else { return nil }
    return PathEntry(
      name: Sourced(name, timeZone.origin), path: Sourced(path, timeZone.origin),
      kind: .link("/usr/share/zoneinfo/" + timeZone.value))
  }
}

extension Service {
  /// The name and the path of each entry of `files`, of whichever kind.
  public var fileEntries: [(name: Name, path: Sourced<TargetPath>)] {
    var entries = files.map { (name: $0.name.value, path: $0.path) }
    entries += directories.map { ($0.name.value, $0.path) }
    entries += downloads.map { ($0.name.value, $0.path) }
    return entries + pathEntries.map { ($0.name.value, $0.path) }
  }
}

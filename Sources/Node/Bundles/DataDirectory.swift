internal import Encodings

/// A directory that systemd creates for a release. It is read from the units and from tmpfiles.d(5), as systemd reads it: a
/// profile may also ask for one with a directive of its own.
public struct DataDirectory {
  public let path: String
  /// `nil` for a dynamic user, and where nothing is said.
  public let user: String?
  public let mode: UInt32?
  /// The unit whose `StateDirectory=` it is.
  public let unit: String?
  /// Whether one that exists gets this user and mode too.
  public let isTaken: Bool
  /// The existing unit whose user it is for, as only the node knows that.
  public var ownerUnit: String?

  /// Whether it is for a service to write to.
  public var hasOwner: Bool { isTaken || user != nil || ownerUnit != nil }

  /// The absolute paths of those that services write to, in order.
  public static func paths(of manifest: BundleManifest, text: (String) -> [UInt8]?) -> [String] {
    Set(all(of: manifest, text: text).filter { $0.hasOwner }.map { "/" + $0.path }).sorted()
  }

  /// Returns those of the paths that hold data: not logs, caches, or the markers of first-boot steps.
  public static func dataPaths(of manifest: BundleManifest, text: (String) -> [UInt8]?) -> [String] {
    var services = manifest
    services.units.removeAll { $0.role == .step }
    return paths(of: services, text: text).filter(DataPath.isForData)
  }

  public static func all(of manifest: BundleManifest, text: (String) -> [UInt8]?) -> [DataDirectory] {
    var found: [DataDirectory] = []
    for row in manifest.units where !row.isExisting {
      let bytes: [UInt8] = text(ReleaseChange.unitFolder + row.name) ?? []
      let lines: [(key: String, value: String)] = UnitText.assignments(bytes)
      let last = { (key: String) -> String? in lines.last { $0.key == key }?.value }
      let isDynamic: Bool = UnitText.hasDynamicUser(bytes)
      for word in lines.filter({ $0.key == "StateDirectory" }).flatMap({ UnitText.words(of: $0.value) }) {
        for (index, unit) in row.startedNames.enumerated() {
          let isOfInstance: Bool = word.hasSuffix("/%i") && index < row.instances.count
          found.append(
            DataDirectory(
              path: "var/lib/" + (isOfInstance ? String(word.dropLast(2)) + row.instances[index] : word),
              user: isDynamic ? nil : last("User") ?? "root",
              mode: UInt32(last("StateDirectoryMode") ?? "755", radix: 8), unit: unit, isTaken: true))
        }
      }
    }
    for line in manifest.temporaryFiles.flatMap({ text($0) ?? [] }).split(separator: 10) {
      let fields: [String] = UnitText.words(of: String(decoding: line, as: UTF8.self))
      guard fields.count > 3, fields[0] == "d", fields[1].hasPrefix("/") else { continue }
      let plain = { (field: String) -> String in field.hasPrefix(":") ? String(field.dropFirst()) : field }
      let user: String? = fields[3] == "-" ? nil : plain(fields[3])
      found.append(
        DataDirectory(
          path: String(fields[1].dropFirst()), user: user, mode: UInt32(plain(fields[2]), radix: 8),
          unit: nil,
          isTaken: user == fields[3]))
    }
    for state in manifest.host.states where !found.contains(where: { $0.path == state.path }) {
      found.append(
        DataDirectory(
          path: state.path, user: state.user, mode: nil, unit: nil, isTaken: false,
          ownerUnit: state.user == nil ? state.unit : nil))
    }
    return found.filter { BundleManifest.isPath($0.path) }
  }
}

extension BundleManifest {
  /// Paths of its tmpfiles.d(5), in order.
  public var temporaryFiles: [String] {
    files.map { $0.path }.filter { path in
      path.hasSuffix(".conf") && (path.hasPrefix("etc/tmpfiles.d/") || path.hasPrefix("usr/lib/tmpfiles.d/"))
    }.sorted()
  }
}

internal import Encodings
internal import Host
internal import NetbootEmission

/// What a root keeps of the images made for it, so that a node is published again without making its image again:
/// which files of this host an image was made of, and what became of them.
///
/// A file counts as the one of then by number, size and the time of its last change, which nobody can set back. What
/// changed less than two seconds before is not trusted: it may change once more within one tick of the clock.
struct ImageMemo {
  /// An image that was made.
  struct Image {
    /// What was asked for, and what was found of it on this host.
    let key: [String]
    /// Of the kernel.
    let version: String
    /// Modules that were asked for and that the kernel does not have.
    let missing: [String]
    /// Which of `Drivers.known` it has.
    let drivers: [String]
    let kernel: StoredFile
    let base: StoredFile
    /// The directories in its /lib/firmware.
    var firmware: [String] = []
    /// See `ImageContents.missingFirmware`.
    let missingFirmware: [String: String]
  }

  private struct Stamp: Equatable {
    let path: String
    let size: Int
    let inode: String
    let changed: Int

    init?(_ path: String) {
      // By opening, because links are followed: a library's name is one.
      guard let status = try? HostReader(path).status else { return nil }
      self.path = path
      size = status.size
      inode = "\(status.inode)"
      changed = status.changed
    }

    init?(json: JSONValue) {
      guard let path = json["path"]?.text, let size = json["size"]?.number, let inode = json["inode"]?.text,
        let changed = json["changed"]?.text.flatMap(Int.init)
      else { return nil }
      self.path = path
      self.size = size
      self.inode = inode
      self.changed = changed
    }

    var json: JSONValue {
      .object([
        "path": .string(path), "size": .integer(size), "inode": .string(inode),
        "changed": .string("\(changed)"),
      ])
    }
  }

  /// Images that are kept: several kernels and sets of modules.
  private static let limit = 4

  private let file: String
  private let root: String
  private let known: [JSONValue]

  init(root: String) {
    self.root = root
    file = root + "/state/images.json"
    let bytes = (try? HostFile.read(file, limit: 4 << 20)) ?? []
    let json = try? JSONReader.parse(bytes, limits: JSONLimits(bytes: 4 << 20, depth: 8))
    known = json?["version"]?.number == 1 ? json?["images"]?.elements ?? [] : []
  }

  /// The image for a key, when all it was made of and all that was made is as it was.
  func image(for key: [String]) -> Image? {
    let entry = known.first { $0["key"]?.elements?.map { $0.text ?? "" } == key }
    guard let entry, let version = entry["kernel-version"]?.text,
      let kernel = entry["kernel"].flatMap(StoredFile.init(json:)),
      let base = entry["base"].flatMap(StoredFile.init(json:)),
      let files = entry["files"]?.elements, !files.isEmpty,
      files.allSatisfy({ json in Stamp(json: json).map { Stamp($0.path) == $0 } ?? false })
    else { return nil }
    var missingFirmware: [String: String] = [:]
    for member in entry["missing-firmware"]?.members ?? [] { missingFirmware[member.key] = member.value.text }
    return Image(
      key: key, version: version, missing: entry["missing"]?.elements?.compactMap(\.text) ?? [],
      drivers: entry["drivers"]?.elements?.compactMap(\.text) ?? [],
      kernel: kernel, base: base, missingFirmware: missingFirmware)
  }

  /// Keeps an image whose kernel and base are in the store by now; a failure to do so is none of publishing.
  func keep(_ image: Image, madeOf files: [String]) {
    let made = files.compactMap(Stamp.init)
    let stored = [image.kernel, image.base].compactMap { Stamp(root + "/" + $0.path) }
    let limit = (HostClock.secondsSince1970 - 2) * 1_000_000_000
    guard made.count == files.count, stored.count == 2, made.allSatisfy({ $0.changed < limit }) else {
      return
    }
    let entry = JSONValue.object([
      "key": .strings(image.key), "kernel-version": .string(image.version),
      "missing": .strings(image.missing), "drivers": .strings(image.drivers), "kernel": image.kernel.json,
      "base": image.base.json,
      "missing-firmware": .object(image.missingFirmware.sorted(by: <).map { .init($0, .string($1)) }),
      "files": .array((made + stored).map(\.json)),
    ])
    let others = known.filter { $0["key"] != entry["key"] }.prefix(Self.limit - 1)
    let document = JSONValue.object(["version": .integer(1), "images": .array([entry] + others)])
    try? HostFile.write(document.pretty, to: file, mode: 0o644)
  }
}

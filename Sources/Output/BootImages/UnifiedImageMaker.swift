public import Diagnostics
internal import Digests
internal import Host
internal import NetbootEmission

/// Makes unified kernel images (UAPI.5): a kernel, its archives and its command line in one program, which firmware
/// starts by itself and whose signature covers all of it.
///
/// objcopy puts the sections in, as systemd-stub(7) shows, and sbsign signs: Debian 12 has no ukify.
public struct UnifiedImageMaker: Sendable {
  private static let stub = "/usr/lib/systemd/boot/efi/linuxx64.efi.stub"
  private static let sizeLimit = 2 << 30
  /// Firmware loads a section at its address; sections start at pages.
  private static let page = 4096

  private let key: String?
  private let certificate: String
  /// What is in the certificate, the stub and the names that were given: it decides over the bytes.
  private let identity: SHA256Digest
  /// Where the stub's own sections end.
  private let end: Int

  /// Looks for what is needed. The key is read by sbsign alone: neither its bytes nor its path get into what is published.
  public init(key: String?, certificate: String?) throws(CommandFailure) {
    self.key = key
    self.certificate = certificate ?? ""
    guard (key == nil) == self.certificate.isEmpty else {
      throw .usage(
        "--sign-key and --sign-cert must be used together",
        help: "pass the certificate that the firmware trusts")
    }
    do throws(HostError) {
      if let key, try HostReader(key).status.mode & 0o077 != 0 {
        throw HostError(operation: "sign with a key that other users can read,", path: key, errno: 1)
      }
      let given =
        try certificate.map { path throws(HostError) in try HostFile.read(path, limit: 1 << 20) } ?? []
      let stub = try HostFile.read(Self.stub, limit: 16 << 20)
      identity = SHA256.digest(of: Array("\(SHA256.digest(of: stub)) \(SHA256.digest(of: given))".utf8))
      let listed = try HostProgram.run(
        ["objdump", "-h", Self.stub], environment: ["LC_ALL": "C", "PATH": "/usr/bin:/bin"])
      var end = 0
      for line in String(decoding: listed.output, as: UTF8.self).split(separator: "\n") {
        let words = line.split(separator: " ")
        guard words.count == 7, words[1].hasPrefix("."), let size = Int(words[2], radix: 16),
          let address = Int(words[3], radix: 16)
        else { continue }
        end = max(end, address + size)
      }
      guard end > 0 else { throw HostError(operation: "find the sections of", path: Self.stub, errno: 22) }
      self.end = end
    } catch {
      throw CommandFailure(
        status: .environment, message: "cannot build the unified kernel image: \(error.message)",
        help: "run `apt-get install systemd-boot-efi binutils sbsigntool`; a signing key needs mode 0600")
    }
  }

  /// What an image of these parts is known by: the same gives the same, but for the time that a signature holds.
  func source(_ machine: BootMachine, _ line: String) -> SHA256Digest {
    let files = [machine.kernel] + machine.initrds.map(\.file)
    let text = ([identity.description, line] + files.map(\.digest.description)).joined(separator: " ")
    return SHA256.digest(of: Array(text.utf8))
  }

  /// The bytes of an image.
  func make(_ line: String, kernel: [UInt8], initrds: [[UInt8]]) throws(HostError) -> [UInt8] {
    let folder = try HostFile.makeTemporaryDirectory(prefix: "imagegen-unified")
    defer { try? HostFile.removeTree(folder) }
    let sections: [(name: String, bytes: [UInt8])] = [
      (".osrel", Array("ID=imagegen\nNAME=imagegen\nPRETTY_NAME=\"imagegen boot image\"\n".utf8)),
      (".cmdline", Array(line.utf8) + [0]), (".initrd", initrds.flatMap(\.self)), (".linux", kernel),
    ]
    var words = ["objcopy"]
    var address = end
    for (name, bytes) in sections {
      address = (address + Self.page - 1) / Self.page * Self.page
      let file = folder + "/" + name.dropFirst()
      try HostFile.write(bytes, to: file, mode: 0o600)
      words += [
        "--add-section", "\(name)=\(file)", "--change-section-vma", "\(name)=0x\(String(address, radix: 16))",
      ]
      address += bytes.count
    }
    let (plain, signed) = (folder + "/plain.efi", folder + "/signed.efi")
    try run(words + [Self.stub, plain])
    let image = try Self.timeless(try HostFile.read(plain, limit: Self.sizeLimit))
    guard let key else { return image }
    try HostFile.write(image, to: plain, mode: 0o600)
    try run(["sbsign", "--key", key, "--cert", certificate, "--output", signed, plain])
    return try HostFile.read(signed, limit: Self.sizeLimit)
  }

  /// objcopy writes the time of day, and a checksum over it: both become zero, which firmware does not look at (PE
  /// format, "COFF File Header" and "Optional Header").
  private static func timeless(_ image: [UInt8]) throws(HostError) -> [UInt8] {
    guard image.count > 0x40 else { throw HostError(operation: "find the header of", path: stub, errno: 22) }
    let header = (0..<4).reduce(0) { $0 | Int(image[0x3c + $1]) << (8 * $1) }
    guard header + 92 <= image.count, image[header...].starts(with: Array("PE\0\0".utf8)) else {
      throw HostError(operation: "find the header of", path: stub, errno: 22)
    }
    var image = image
    for offset in [8, 88] {
      for index in 0..<4 { image[header + offset + index] = 0 }
    }
    return image
  }

  private func run(_ words: [String]) throws(HostError) {
    let result = try HostProgram.run(
      words, environment: ["LC_ALL": "C", "PATH": HostEnvironment.value("PATH") ?? "/usr/bin:/bin"])
    guard result.status == 0 else {
      let said = String(decoding: result.errors, as: UTF8.self).split(separator: "\n")
        .filter { !$0.hasPrefix("warning:") }.prefix(1)
      let hint = words[0] == "sbsign" ? "; check that --sign-key is the PEM key of --sign-cert" : ""
      throw HostError(
        operation: "make a boot program with", path: words[0],
        reason: (["status \(result.status)"] + said).joined(separator: ": ") + hint)
    }
  }
}

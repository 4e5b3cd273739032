internal import BundleReading
internal import Bundles
internal import InstallerCalls

extension Inspection {
  /// Every program can be loaded here: interpreter, libraries, machine. Nothing is run for it: ldd(1) runs what it
  /// looks at.
  mutating func programs(in bundle: OpenBundle) throws(Refusal) {
    for file in manifest.files where file.fileClass == .program {
      // A program that is compressed is read as a whole, within a limit.
      if file.isCompressed, file.size > 8 << 20 { continue }
      let whole = bundle.isPacked(file) ? try bundle.text(of: file, limit: file.size) : nil
      let read: (Int, Int) -> [UInt8]? = { offset, count in
        if let whole {
          guard offset >= 0, count >= 0, offset <= whole.count, count <= whole.count - offset else {
            return nil
          }
          return Array(whole[offset..<(offset + count)])
        }
        do throws(Refusal) {
          return try bundle.piece(of: file, at: offset, count: count)
        } catch {
          return nil
        }
      }
      let head = read(0, min(file.size, 256)) ?? []
      do throws(NodeFailure) {
        if ElfFile.isELF(head) {
          try loads(file, read)
        } else if head.starts(with: [35, 33]) {
          try interprets(file, head)
        }
      } catch {
        throw error.refusal
      }
    }
  }

  private mutating func interprets(_ file: BundleManifest.File, _ head: [UInt8]) throws(NodeFailure) {
    let words = head.dropFirst(2).prefix { $0 != 10 }.split(separator: 32)
    guard let first = words.first else { return }
    let program = String(decoding: first, as: UTF8.self)
    let isThere = try program.utf8.first == 47 ? hasProgram(program) : false
    if !isThere {
      refuse(.loader, "its interpreter \(program) is missing", file.path)
    } else if program.hasSuffix("/env"), words.count > 1 {
      let name = String(decoding: words[1], as: UTF8.self)
      if try !hasProgram(name) { refuse(.loader, "its interpreter '\(name)' is missing", file.path) }
    }
  }

  private mutating func loads(
    _ file: BundleManifest.File, _ read: (Int, Int) -> [UInt8]?
  ) throws(NodeFailure) {
    let elf: ElfFile
    do throws(ElfFile.Damage) {
      elf = try ElfFile(read)
    } catch {
      return refuse(.loader, "not a 64-bit ELF file, or damaged", file.path)
    }
    if elf.machine != (manifest.target.architecture == "aarch64" ? 183 : 62) {
      refuse(.loader, "built for another architecture (\(elf.machine))", file.path)
    }
    let level = Int(tree.calls.processorLevel())
    if level > 0, elf.processorLevel > level {
      refuse(
        .processor, "it needs x86-64-v\(elf.processorLevel), but this processor is x86-64-v\(level)",
        file.path, help: "compile it for x86-64-v\(level)")
    }
    if let interpreter = elf.interpreter {
      if manifest.target.system == "nixos", !interpreter.hasPrefix("/nix/store/") {
        refuse(
          .loader, "NixOS cannot run programs that use \(interpreter)", file.path,
          help: "link it statically, or build it with Nix")
      } else {
        let isThere = try interpreter.utf8.first == 47 ? isExecutable(String(interpreter.dropFirst())) : false
        if !isThere { refuse(.loader, "its dynamic loader \(interpreter) is missing", file.path) }
      }
    }
    for path in elf.searchPath where !isSafe(path) {
      refuse(.librarySearch, "it loads libraries from \(path), where other users can place files", file.path)
    }
    for name in elf.needed {
      guard let place = try library(name, elf.searchPath) else {
        refuse(
          .library, "library \(name) is missing", file.path,
          help: "install the package that contains it")
        continue
      }
      let wanted = elf.versions.filter { $0.library == name }.map { $0.name }
      guard !wanted.isEmpty else { continue }
      let known = try versions(of: place)
      for version in wanted where !known.contains(version) {
        refuse(
          .symbols, "library \(name) has no symbol version \(version)", file.path,
          help: "build the program on a system no newer than this one")
      }
    }
  }

  /// The versions of symbols that a library of the node has; none where it cannot be read.
  private func versions(of path: String) throws(NodeFailure) -> Set<String> {
    try tree.withFile(path) { file throws(NodeFailure) in
      let read: (Int, Int) -> [UInt8]? = { offset, count in
        guard offset >= 0, (0...(1 << 24)).contains(count), offset < 1 << 40 else { return nil }
        var buffer = [UInt8](repeating: 0, count: count)
        var done = 0
        while done < count {
          let rest = done
          let got = unsafe buffer.withUnsafeMutableBytes {
            unsafe tree.calls.read(
              file, UnsafeMutableRawBufferPointer(rebasing: $0[rest...]), at: offset + rest)
          }
          guard got > 0 else { break }
          done += got
        }
        return done == count ? buffer : nil
      }
      do throws(ElfFile.Damage) {
        return Set(try ElfFile(read).defined)
      } catch {
        return []
      }
    }
  }

  /// A folder of libraries that is absolute, goes up nowhere and is nobody's to write. `$ORIGIN` is a release's folder.
  private func isSafe(_ path: String) -> Bool {
    if path == "$ORIGIN" || path == "${ORIGIN}" { return true }
    guard path.utf8.first == 47,
      !path.utf8.split(separator: 47).contains(where: { $0.elementsEqual("..".utf8) })
    else {
      return false
    }
    return !["/tmp", "/var/tmp", "/dev/shm", "/home", "/run/user"].contains {
      path == $0 || path.hasPrefix($0 + "/")
    }
  }

  /// Where the loader finds a library.
  private func library(_ name: String, _ paths: [String]) throws(NodeFailure) -> String? {
    if name.utf8.first == 47 { return try tree.resolved(String(name.dropFirst())) }
    var folders = paths.filter { $0.utf8.first == 47 }.map { String($0.dropFirst()) }
    let triplet = manifest.target.architecture == "aarch64" ? "aarch64-linux-gnu" : "x86_64-linux-gnu"
    folders += [
      "lib/\(triplet)", "usr/lib/\(triplet)", "lib64", "usr/lib64", "lib", "usr/lib", "usr/local/lib",
    ]
    // What else the loader knows is named by files of this folder (ld.so(8)); its cache is made from them.
    if try tree.status("etc/ld.so.conf.d")?.kind == .directory {
      for file in try tree.list("etc/ld.so.conf.d").prefix(256) where file.hasSuffix(".conf") {
        guard let path = try tree.resolved("etc/ld.so.conf.d/" + file) else { continue }
        let text = try tree.read(path, limit: 1 << 16) ?? []
        folders += text.split(separator: 10).filter { $0.first == 47 }
          .map { String(decoding: $0.dropFirst(), as: UTF8.self) }
      }
    }
    for folder in folders {
      if let place = try tree.resolved(folder + "/" + name) { return place }
    }
    return nil
  }
}

internal import Bundles
internal import Encodings
internal import InstallerCalls

/// What must hold before anybody is asked anything.
struct Preflight {
  let run: FirstBootRun
  let plan: FirstBootPlan
  let facts: ClusterConfiguration?

  /// Bytes that the disk and the memory must have left.
  private static let (leastDisk, leastMemory) = (1 << 20, 16 << 20)

  /// What does not.
  func problems(leaders: [String]) -> [String] {
    network(leaders) + certificates() + machine()
  }

  private func network(_ leaders: [String]) -> [String] {
    let names = NameResolver(tree: run.tree)
    let hosts = leaders.compactMap { WebAddress($0)?.host }
    if hosts.contains(where: { !names.resolve($0).isEmpty }) { return [] }
    return ["\(hosts.joined(separator: ", ")) cannot be resolved"]
  }

  private func certificates() -> [String] {
    guard let tls = facts?.certificates else { return [] }
    var problems: [String] = []
    for path in [tls.authority, tls.certificate, tls.key] {
      guard let (bytes, mode) = file(path) else {
        problems.append("\(path) is missing")
        continue
      }
      if path == tls.key {
        if mode & 0o077 != 0 { problems.append("\(path) is readable by other users") }
        continue
      }
      guard let window = PEM.firstCertificate(in: bytes).flatMap({ CertificateValidity(der: $0) }) else {
        problems.append("\(path) is not a certificate")
        continue
      }
      let now = run.calls.seconds()
      if now < window.notBefore {
        problems.append("\(path) is not valid before \(Timestamp(secondsSince1970: window.notBefore).text)")
      }
      if now > window.notAfter {
        problems.append("\(path) expired \(Timestamp(secondsSince1970: window.notAfter).text)")
      }
    }
    return problems
  }

  private func machine() -> [String] {
    var problems: [String] = []
    if let left = memory(), left < Self.leastMemory {
      problems.append("only \(left) bytes of memory are free")
    }
    do throws(InstallerError) {
      let folder = try run.tree.status(plan.state) == nil ? "var" : plan.state
      let space = try run.tree.inFolder(folder) { folder throws(InstallerError) in
        switch run.calls.space(folder) {
        case .success(let space): return space
        case .failure(let reason): throw InstallerError(failedTo: "measure", path: plan.state, errno: reason)
        }
      }
      if space.isReadOnly { problems.append("/\(plan.state) is read-only") }
      if space.bytes < Self.leastDisk || space.inodes < 16 {
        problems.append("/\(plan.state) has only \(space.bytes) bytes and \(space.inodes) inodes free")
      }
    } catch {
      problems.append(error.message)
    }
    return problems
  }

  private func file(_ path: String) -> ([UInt8], UInt32)? {
    do throws(InstallerError) {
      guard let place = try run.tree.resolved(String(path.dropFirst())),
        let status = try run.tree.status(place),
        let bytes = try run.tree.read(place, limit: 1 << 16)
      else { return nil }
      return (bytes, status.mode)
    } catch {
      return nil
    }
  }

  /// What is free, and what the kernel would give back of its cache: as sysfs has it for each memory node, since the
  /// unit's sandbox hides /proc/meminfo.
  private func memory() -> Int? {
    var left: Int?
    do throws(InstallerError) {
      for number in 0..<64 {
        guard let text = try run.tree.read("sys/devices/system/node/node\(number)/meminfo", limit: 1 << 16)
        else {
          break
        }
        for line in text.split(separator: 10) {
          // `Node 0 MemFree: 18743492 kB`
          let words = line.split(separator: 32).map { String(decoding: $0, as: UTF8.self) }
          guard words.count > 3, ["MemFree:", "FilePages:"].contains(words[2]), let size = Int(words[3])
          else {
            continue
          }
          left = (left ?? 0) + size * 1024
        }
      }
      return left
    } catch {
      return nil
    }
  }
}

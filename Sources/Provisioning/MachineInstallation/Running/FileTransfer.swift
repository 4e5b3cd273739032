internal import Digests
internal import Encodings
internal import Host
internal import NodeConnections
internal import PortableInstaller

/// Copies files to a machine, and goes on where a connection was cut.
struct FileTransfer: Sendable {
  let shell: NodeShell
  let host: RemoteHost
  let tell: @Sendable (String) -> Void

  private static let block: Int = 64 << 10
  /// Milliseconds without a further byte; the installer waits a little longer.
  private static let patience: Int = 600_000

  /// The file gets its name on the machine when all of it has the right digest.
  ///
  /// - Returns: Why it did not arrive: the end of a sentence that begins with the node's name.
  func send(_ file: CheckedFile, to directory: String) async -> String? {
    let target: String = directory + "/" + file.name
    var (most, progress, reason) = (-1, HostClock.milliseconds, "differs from what was sent")
    while HostClock.milliseconds - progress < Self.patience {
      do throws(ConnectionFailure) {
        let answer = try await shell.run(
          Resource.receiveFile, [target, "\(file.size)", "\(file.digest)"], on: host, seconds: 900)
        let word: Substring = String(decoding: answer.output, as: UTF8.self).split(separator: "\n").last ?? ""
        if word == "complete" { return nil }
        guard let have = Int(word), (0..<file.size).contains(have) else {
          return "cannot take \(file.name): \(answer.lastErrors)"
        }
        if have > most { (most, progress) = (have, HostClock.milliseconds) }
        let sent: HostProgram.Result = try await send(file, from: have / Self.block, to: target + ".part")
        if sent.status == 0 {
          if most < file.size { (most, progress) = (file.size, HostClock.milliseconds) }
          continue
        }
        // ssh(1) ends with 255 for its own failures.
        guard sent.status == 255 else { return "cannot take \(file.name): \(sent.lastErrors)" }
        reason = "does not answer: \(sent.lastErrors)"
        tell("the connection was cut; sending the rest of \(file.name)")
      } catch {
        guard error.isSilence else { return error.message }
        reason = error.message
      }
      try? await Task.sleep(for: .seconds(5))
    }
    return reason
  }

  /// Not as a script's input, which busybox's head would swallow. At an offset: an earlier copy may still be writing.
  private func send(_ file: CheckedFile, from block: Int, to path: String) async throws(ConnectionFailure)
    -> HostProgram.Result
  {
    let words: [String] =
      try await shell.sudo(on: host)
      + ["dd", "of=\(path)", "bs=\(Self.block)", "seek=\(block)", "conv=notrunc"]
    let login: [String] = ["ssh"] + (try await shell.options(for: host)) + ["--", host.destination]
    do throws(HostError) {
      return try await HostProgram.runAside(
        login + [words.map(shellWord).joined(separator: " ")], seconds: 86_400,
        source: .file(file.path, [block * Self.block..<file.size]))
    } catch {
      throw .local(error)
    }
  }
}

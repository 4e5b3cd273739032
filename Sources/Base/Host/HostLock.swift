private import CHost

/// Locks between processes (flock(2)). The system frees them when the process ends, however it does.
///
/// There is no object to hold: the work is a closure, and the lock is an open file that is closed after it. An object that
/// unlocks when it goes away may be freed after its last use, which an optimised build places before the work.
public enum HostLock {
  /// Why the work was not begun.
  public enum Refusal: Error, Hashable, Sendable {
    /// Another process holds the lock; its number, where the system says.
    case busy(process: Int?)
    /// The host refused.
    case host(HostError)
  }

  /// Does the work while no other process holds the lock on a file of the directory, which is created if it is missing.
  ///
  /// The work may remove the file at its end: a lock on a file that has lost its name counts for nothing and is taken
  /// again.
  ///
  /// - Parameters:
  ///   - seconds: How long to wait for another process.
  ///   - refused: The caller's error for a refusal.
  public static func hold<Value: ~Copyable, Failure: Error>(
    _ name: String, in folder: borrowing HostFolder, seconds: Int = 0, refused: (Refusal) -> Failure,
    _ work: () throws(Failure) -> Value
  ) throws(Failure) -> Value {
    let file: Int32
    do throws(Refusal) { file = try take(name, in: folder, seconds: seconds) } catch { throw refused(error) }
    defer { linux_unlock(file) }
    return try work()
  }

  /// The same for work that waits for other tasks.
  public nonisolated(nonsending) static func hold<Value: ~Copyable, Failure: Error>(
    _ name: String, in folder: borrowing HostFolder, seconds: Int = 0, refused: (Refusal) -> Failure,
    _ work: nonisolated(nonsending) () async throws(Failure) -> Value
  ) async throws(Failure) -> Value {
    let file: Int32
    do throws(Refusal) { file = try take(name, in: folder, seconds: seconds) } catch { throw refused(error) }
    defer { linux_unlock(file) }
    return try await work()
  }

  /// An open file with a lock on it, for the caller to close.
  private static func take(
    _ name: String, in folder: borrowing HostFolder, seconds: Int
  ) throws(Refusal) -> Int32 {
    let pause: Int32 = 20
    var tries = max(seconds, 0) * 1000 / Int(pause)
    while true {
      let file: Int32?
      do throws(HostError) { file = try tryToTake(name, in: folder) } catch { throw .host(error) }
      if let file { return file }
      guard tries > 0 else {
        // Twice: a table longer than a page is read in pieces, and loses lines if other locks are freed in between.
        throw .busy(process: holder(of: name, in: folder) ?? holder(of: name, in: folder))
      }
      linux_pause(pause)
      tries -= 1
    }
  }

  /// `nil` when another process has the lock.
  private static func tryToTake(
    _ name: String, in folder: borrowing HostFolder
  ) throws(HostError) -> Int32? {
    let path = folder.path + "/" + name
    while true {
      let file = try folder.openLock(name)
      let result = linux_try_lock(file)
      do throws(HostError) {
        if result != -linux_EAGAIN {
          _ = try HostError.check("lock", path, result)
          if try folder.status(name)?.inode == HostDescriptor.inode(of: file, path: path) { return file }
        }
      } catch {
        linux_close(file)
        throw error
      }
      linux_close(file)
      if result == -linux_EAGAIN { return nil }
    }
  }

  /// The number of a process that holds the lock (proc_locks(5)).
  private static func holder(of name: String, in folder: borrowing HostFolder) -> Int? {
    guard let inode = try? folder.status(name)?.inode,
      let table = try? HostFile.read("/proc/locks", limit: 1 << 20)
    else { return nil }
    // 1: FLOCK  ADVISORY  WRITE 4711 fd:00:1234567 0 EOF
    for line in String(decoding: table, as: UTF8.self).split(separator: "\n") {
      let words = line.split(separator: " ")
      if words.count > 5, words[1] == "FLOCK", words[5].split(separator: ":").last == "\(inode)" {
        return Int(words[4])
      }
    }
    return nil
  }
}

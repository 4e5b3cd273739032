public import Diagnostics
internal import Host

/// imagegen itself. A process with threads cannot enter a user namespace, so a new one does a command's work in the lab.
public enum OwnProgram {
  /// Its file.
  public static func path() throws(CommandFailure) -> String {
    do throws(HostError) { return try HostProgram.ownPath() } catch { throw .environment(error) }
  }

  /// Runs a command to its end, with its output passed on as talk.
  static func run(_ words: [String], tell: (String) -> Void) throws(CommandFailure) -> ExitStatus {
    let program: String = try path()
    do throws(HostError) {
      let result: HostProgram.Result = try HostProgram.run([program] + words, seconds: 7200)
      let said: [UInt8] = result.output + result.errors
      if !said.isEmpty { tell(String(decoding: said.dropLast(), as: UTF8.self)) }
      return ExitStatus(rawValue: result.status) ?? .environment
    } catch {
      throw .environment(error)
    }
  }
}

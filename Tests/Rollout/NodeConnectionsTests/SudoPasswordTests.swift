import Synchronization
import Testing

@testable import NodeConnections

struct SudoPasswordTests {
  private final class Log: Sendable {
    let lines: Mutex<[String]> = Mutex([])
    func count(_ start: String) -> Int { lines.withLock { $0.count { $0.hasPrefix(start) } } }
  }

  private let log: Log = Log()

  /// Eight nodes ask at once, each of them twice.
  private func failures(typing word: String?, variable: String? = nil) async -> [ConnectionFailure?] {
    let password: SudoPassword = SudoPassword { [log] prompt in
      log.lines.withLock { $0.append(prompt) }
      return word.map { Array($0.utf8) }
    }
    password.set(variable)
    return await withTaskGroup(of: ConnectionFailure?.self) { [log] group in
      for number in 0..<16 {
        let host: RemoteHost = RemoteHost(node: "web\(number / 2)", destination: "web", user: "ada")
        group.addTask {
          do throws(ConnectionFailure) {
            try await password.establish(on: host) { given throws(ConnectionFailure) in
              log.lines.withLock { $0.append("tried") }
              try? await Task.sleep(for: .milliseconds(5))
              guard given == Array("right".utf8) else { throw .wrongPassword }
            }
            return nil
          } catch {
            return error
          }
        }
      }
      return await group.reduce(into: []) { $0.append($1) }
    }
  }

  @Test func `the operator is asked once, and each node is tried once`() async {
    #expect(await failures(typing: "right", variable: "").allSatisfy { $0 == nil })
    #expect(log.count("sudo password of ada on web") == 1 && log.count("tried") == 8)
  }

  @Test func `a wrong password is tried on one node only`() async {
    let failures: [ConnectionFailure?] = await failures(typing: "right", variable: "wrong")
    #expect(failures.count { $0 == .wrongPassword } == 2 && !failures.contains(nil))
    #expect(log.count("sudo password") == 0 && log.count("tried") == 1)
  }

  @Test(arguments: [nil, ""])
  func `a question without an answer is not repeated, and nothing is tried`(word: String?) async {
    #expect(await failures(typing: word).allSatisfy { $0 == .needsPassword })
    #expect(log.count("sudo password") == 1 && log.count("tried") == 0)
  }
}

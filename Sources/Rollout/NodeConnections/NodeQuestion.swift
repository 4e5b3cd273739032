internal import Encodings
internal import Host

/// What a node is asked, with one command that changes nothing.
public struct NodeQuestion: Hashable, Sendable {
  /// Files whose digests are wanted.
  public var secrets: [String] = []
  /// Public files whose contents are wanted.
  public var certificates: [String] = []
  /// `SERVICE:UNIT` for each unit of a NixOS node. On other nodes the release names them.
  public var units: [String] = []

  /// Asks for no files.
  public init() {}

  /// Prints lines of `KEY VALUE`. Files are named by their number, as paths may contain spaces.
  var script: String {
    let digests = secrets.enumerated().map { "file secret.\($0) \(shellWord($1)) sha256sum\n" }
    let contents = certificates.enumerated().map { "file certificate.\($0) \(shellWord($1)) 'base64 -w 0'\n" }
    return """
      file() { [ ! -f "$2" ] || echo "$1 $($3 <"$2")"; }
      echo "switch $(systemctl show --property=SubState --value imagegen-deploy.service)"
      if program=$(command -v imagegen-install); then
        file installer "$program" sha256sum
        echo "status $(imagegen-install status --json 2>/dev/null)"
        echo "attest $(imagegen-install attest --json 2>/dev/null)"
      fi
      echo "architecture $(uname -m)"
      (. /etc/os-release && echo "system $ID $VERSION_ID")
      file boot /proc/sys/kernel/random/boot_id cat
      file identity /etc/imagegen/node cat
      file removed \(NodeShell.removalMarker) true
      file reboot /run/reboot-required true
      for key in /etc/imagegen/keys.d/*.pub; do file key "$key" true; done

      """ + digests.joined() + contents.joined() + NixOSScript.functions
        + "[ ! -e /etc/NIXOS ] || describe \(units.map(shellWord).joined(separator: " "))\n"
  }
}

extension NodeShell {
  /// Asks a node what it runs.
  public func ask(
    _ host: RemoteHost, _ question: NodeQuestion = NodeQuestion(), route: Route = .shared, seconds: Int = 120
  ) async throws(ConnectionFailure) -> NodeAnswer {
    let result = try await run(question.script, on: host, route: route, seconds: seconds)
    let answer = NodeAnswer(result.output, to: question)
    // Without sudo or a shell there is no answer, which is not that of a bare machine.
    guard !answer.architecture.isEmpty else { throw .noLogin(Outcome(result).message) }
    return answer
  }
}

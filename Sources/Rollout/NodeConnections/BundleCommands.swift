internal import Host

/// The steps of a rollout on a node that is updated with bundles.
extension NodeShell {
  /// In the account's own directory: sftp has no more rights than the account.
  private static func cached(_ digest: String) -> String { ".cache/imagegen/\(digest).tar" }

  /// Copies a bundle to the node, and continues a copy that was cut off.
  public func bring(_ bundle: String, size: Int, digest: String, to host: RemoteHost)
    async throws(ConnectionFailure) -> Outcome
  {
    let result = try await run(
      """
      umask 077
      mkdir -p "${1%/*}" && find "${1%/*}" -name '*.tar' ! -path "$1" -delete || exit
      [ "$(stat -c %s "$1" 2>/dev/null || echo 0)" -le "$2" ] || rm -f "$1"
      : >>"$1" && have=$(stat -c %s "$1") && free=$(df --output=avail -B 1 "$1" | tail -n 1) || exit
      [ $((have + free)) -ge "$2" ] || { echo "$PWD has $((free)) bytes free, and the bundle has $2" >&2; exit 1; }
      echo "$have"

      """, [Self.cached(digest), "\(size)"], on: host, asRoot: false)
    let have =
      String(decoding: result.output, as: UTF8.self).split(separator: "\n").last.flatMap { Int($0) } ?? 0
    if result.status == 0, have < size {
      try await upload(bundle, to: Self.cached(digest), resumes: have > 0, on: host)
    }
    return Outcome(result)
  }

  /// Has the node check and write the release that was brought; nothing that runs changes.
  ///
  /// - Parameter secrets: A tar archive with the secrets at their paths. It goes through standard input into memory.
  public func stage(digest: String, secrets: [UInt8], options: [String], on host: RemoteHost)
    async throws(ConnectionFailure) -> Outcome
  {
    try await command(
      """
      bundle=$PWD/$1 digest=$2
      shift 2
      # A copy that was continued may be damaged, and a build may have replaced the file meanwhile.
      found=$(imagegen-install verify --json "$bundle") || { status=$?; rm -f "$bundle"; exit $status; }
      case $found in
        *"$digest"*) ;;
        *) rm -f "$bundle"; echo 'the bundle was built again during the rollout' >&2; exit 1 ;;
      esac
      private=$(mktemp -d /run/imagegen-stage.XXXXXX) || exit
      trap 'rm -rf "$private"' EXIT
      trap 'exit 1' HUP PIPE TERM
      mkdir "$private/secrets" && tar -C "$private/secrets" --no-same-owner -xpf - &&
        imagegen-install stage --secrets "$private/secrets" --json "$bundle" "$@"

      """, [Self.cached(digest), digest] + options, input: secrets, on: host, seconds: 600)
  }

  /// Begins to install the release that was staged, as a unit of the node.
  public func begin(installing digest: String, options: [String], on host: RemoteHost)
    async throws(ConnectionFailure) -> Outcome
  {
    try await begin(
      "cd \"$(getent passwd \"$1\" | cut -d : -f 6)\" && shift && imagegen-install install \"$@\"\n",
      [host.user, Self.cached(digest)] + options, secrets: [], on: host)
  }

  /// Begins another verb of the installer as a unit of the node.
  public func begin(installer words: [String], secrets: [UInt8] = [], on host: RemoteHost)
    async throws(ConnectionFailure) -> Outcome
  {
    try await begin("imagegen-install \"$@\"\n", words, secrets: secrets, on: host)
  }
}

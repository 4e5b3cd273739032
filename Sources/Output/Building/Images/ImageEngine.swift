internal import Diagnostics
internal import Digests
internal import Encodings
internal import FleetModel
internal import Host

/// Has the operator's podman, docker or skopeo build, fetch or look up an image.
struct ImageEngine {
  /// An empty directory.
  let work: String
  let architecture: Architecture
  let tell: @Sendable (String) -> Void

  /// The engine has refused; `cause` is the last thing that it said.
  struct Refusal {
    let cause: String
    let help: String
  }

  private static let missing: Int32 = 96

  /// Where `get` leaves the image.
  var result: String { work + "/raw" }

  func get(_ source: ContainerSource, for step: BuildStep) throws(CommandFailure) -> Refusal? {
    let directory: String = step.directory
    switch source {
    case .dockerfile(let name, let context):
      let names: [UInt8] = context.copies.flatMap { Array($0.name.utf8) + [0] }
      let ended = try run(
        ["build", directory, name, architecture.imageName], input: names,
        needs: "podman or docker")
      return refusal(
        ended,
        help:
          "see the lines above; correct \(WorkingFolder().shown(directory + "/" + name)), which sees only the files that git tracks, or make the engine work on this machine"
      )
    case .registry(let reference):
      let pinned: String = "\(reference.repository)@sha256:\(reference.digest ?? .zero)"
      return refusal(
        try run(["fetch", pinned, architecture.imageName]),
        help: Self.advice(on: reference)
          + "; if the registry has dropped the pinned image, run `imagegen pin`")
    case .archive(let path):
      return refusal(
        try run(["archive", path]), help: "write the image there, as with `docker save -o FILE IMAGE`")
    }
  }

  /// What the tag names now.
  func digest(of reference: ImageReference, for service: String) throws(CommandFailure) -> SHA256Digest {
    let ended = try run(["resolve", reference.repository, reference.tag, architecture.imageName])
    let said: String = String(decoding: ended.output.prefix { $0 != 10 }, as: UTF8.self)
    if ended.status == 0, let digest = SHA256Digest.prefixed(said) { return digest }
    throw CommandFailure(
      status: .environment,
      message: "cannot look up \(reference), the image of \(service): \(Self.cause(of: ended))",
      help: Self.advice(on: reference))
  }

  private static func advice(on reference: ImageReference) -> String {
    let host: Substring = reference.repository.prefix { $0 != "/" }
    return
      "check the name and the network, or log in with `skopeo login \(host)` or the same of podman or docker"
  }

  private func refusal(_ ended: HostProgram.Result, help: String) -> Refusal? {
    ended.status == 0 ? nil : Refusal(cause: Self.cause(of: ended), help: help)
  }

  /// tar ends with a line that says nothing, and skopeo with one for a log.
  private static func cause(of ended: HostProgram.Result) -> String {
    let lines: [String] = ended.errors.split(separator: 10).map {
      String(decoding: $0.prefix(400), as: UTF8.self)
    }
    let line: String = lines.first { $0.hasPrefix("tar: ") } ?? lines.last ?? "exit status \(ended.status)"
    guard let start = line.firstRange(of: " level=fatal msg=\"")?.upperBound else { return line }
    return String(line[start...].dropLast(line.hasSuffix("\"") ? 1 : 0)).replacing("\\\"", with: "\"")
  }

  /// What podman 4 says of its own `--platform`, and the line of skopeo that the error repeats.
  private static func isNoise(_ line: String) -> Bool {
    line.hasSuffix("not consumed: [TARGETARCH TARGETOS TARGETPLATFORM]") || line.contains(" level=fatal msg=")
  }

  private func run(_ words: [String], input: [UInt8] = [], needs: String = "skopeo, podman or docker")
    throws(CommandFailure) -> HostProgram.Result
  {
    let (tell, ended): (@Sendable (String) -> Void, HostProgram.Result)
    tell = self.tell
    do throws(HostError) {
      ended = try HostProgram.run(
        CommandStep.words(running: Resource.getImage) + ["\(Self.missing)"] + words,
        input: input, directory: work, limit: 1 << 30, seconds: 86_400,
        listener: { bytes in
          let line: String = String(decoding: bytes, as: UTF8.self)
          if !Self.isNoise(line) { tell("  " + line) }
        })
    } catch {
      throw .environment(error)
    }
    guard ended.status == Self.missing else { return ended }
    throw CommandFailure(
      status: .environment, message: "the image of a container needs \(needs) on this machine",
      help:
        "install one of them, as with `apt-get install podman`; or get the image elsewhere, and name it in `archive`"
    )
  }
}

internal import Artifacts
internal import BundleEmission
internal import Bundles
internal import Diagnostics
internal import FleetModel
internal import Host
internal import SecretGeneration
internal import SecretStore

/// The keys of a store that sign bundles.
struct ReleaseKeys: Sendable {
  private let store: SecretFolder
  /// The fleet's results of another build, whose signatures are added.
  private let otherBuild: String?
  private let plain: [SecretFile]
  private let sealed: [SecretFile]
  private let publicKeys: [SecretFile: BundleKey]

  init(_ store: SecretFolder, otherBuild: String?) {
    let files = (try? store.releaseFiles()) ?? []
    let sealed = files.filter { (try? store.stamp(of: $0)) != nil }
    (self.store, self.otherBuild, self.sealed) = (store, otherBuild, sealed)
    plain = files.filter { $0.isPrivate && !sealed.contains($0) }
    publicKeys = files.filter { !$0.isPrivate }.reduce(into: [:]) {
      $0[$1] = try? BundleKey(file: store.read($1))
    }
  }

  /// What results know their store by: every copy of a store has the public release key, and no other store has.
  var storeID: String? { publicKeys[.releasePublicKey]?.keyID }

  /// Whether results with this identifier came from the store, perhaps before it got another release key.
  func isOfStore(_ identifier: String) -> Bool {
    publicKeys.values.contains { $0.keyID == identifier }
      || (try? store.formerReleaseKeys())?.contains(.formerReleaseKey(identifier)) == true
  }

  /// Every key that can be opened signs. `absence` says why the fleet's own cannot.
  func forBuild() -> (signing: BundleSigning, absence: Diagnostic?) {
    let unsigned = { (cause: String, help: String?) in
      let what =
        plain.isEmpty && otherBuild == nil ? "are not signed" : "are not signed with release.key here"
      return Diagnostic(BundleRules.unsigned, "the bundles \(what): \(cause)", at: nil, help: help)
    }
    do throws(SecretError) {
      if !sealed.isEmpty { try store.unlock() }
    } catch {
      return (signing(with: plain), unsigned(error.message, error.help))
    }
    guard (plain + sealed).isEmpty, storeID != nil, otherBuild == nil else {
      return (signing(with: plain + sealed), nil)
    }
    return (
      signing(with: []),
      unsigned(
        "\(store.path) has only the public half of the release key",
        "build where the whole store is; nodes refuse unsigned bundles")
    )
  }

  /// Opens nothing. Equal manifests get equal signatures, so those in the results stand in for a key that is not at hand.
  func forComparison(with results: String) -> BundleSigning {
    var signing = signing(with: plain)
    if !plain.contains(.releaseKey) { signing.assumed = { Self.signatures(in: "\(results)/\($0)/\($1)") } }
    return signing
  }

  private func signing(with keys: [SecretFile]) -> BundleSigning {
    var signing = BundleSigning(
      signers: keys.sorted().map { file in
        let signer = ReleaseSigner(store, key: file)
        return BundleSigning.Signer(
          name: store.path(of: file), publicKey: signer?.publicKey.bytes ?? [], sign: { signer?.sign($0) })
      })
    signing.hasAbsentSigner = storeID != nil && !keys.contains(.releaseKey)
    let own = keys.map(\.publicHalf)
    signing.others = publicKeys.filter { !own.contains($0.key) }.map(\.value)
    if let otherBuild { signing.taken = { Self.signatures(in: "\(otherBuild)/\($0)/\($1)") } }
    return signing
  }

  /// The `manifest.sig` of a bundle; `nil` where it does not exist or is not signed.
  static func signatures(in bundle: String) -> [UInt8]? {
    guard let reader = try? HostReader(bundle), let bytes = try? reader.read(BundleStart.limit) else {
      return nil
    }
    return BundleStart(bytes).signatures
  }
}

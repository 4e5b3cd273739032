public import Artifacts
public import Bundles
import Diagnostics
public import FleetModel

/// Whose signatures bundles carry.
///
/// Builds are reproducible: whoever builds a release from the same profiles gets the same manifests, signs them with a key
/// that never leaves their machine, and the signatures are brought together.
public struct BundleSigning: Sendable {
  /// Somebody with a key. The key itself stays where it is.
  public struct Signer: Sendable {
    /// The key's file, for messages.
    public var name: String
    /// The 32 bytes of the Ed25519 public key.
    public var publicKey: [UInt8]
    /// Signs a message; `nil` when that fails.
    public var sign: @Sendable ([UInt8]) -> [UInt8]?

    /// Makes a signer.
    public init(name: String, publicKey: [UInt8], sign: @escaping @Sendable ([UInt8]) -> [UInt8]?) {
      self.name = name
      self.publicKey = publicKey
      self.sign = sign
    }
  }

  /// Those who sign here.
  public var signers: [Signer]
  /// Keys of others, whose signatures may be taken along.
  public var others: [BundleKey] = []
  /// The `manifest.sig` of the same bundle of another build, whose signatures are to be taken along; `nil` inside when
  /// there is none.
  public var taken: (@Sendable (Name, ArtifactPath) -> [UInt8]?)?
  /// Whether the fleet has a key that cannot sign here. The caller knows why, and says so: results do not depend on it.
  public var hasAbsentSigner = false
  /// For a comparison without that key: the `manifest.sig` of the bundle that is compared with, to be taken as it is.
  public var assumed: (@Sendable (Name, ArtifactPath) -> [UInt8]?)?

  /// Lists those who sign.
  public init(signers: [Signer]) {
    self.signers = signers
  }
}

/// The signatures of one manifest, and what there is to say of them.
struct ManifestSignatures {
  private let message: [UInt8]
  private let bundle: ArtifactPath
  private let node: Node
  private var signatures: [BundleSignature] = []
  private(set) var report = Report()

  init(_ manifest: [UInt8], bundle: ArtifactPath, of node: Node) {
    message = BundleSignature.message(for: manifest)
    self.bundle = bundle
    self.node = node
  }

  /// The content of `manifest.sig`; `nil` when nobody signed.
  var file: [UInt8]? { signatures.isEmpty ? nil : BundleSignature.file(signatures) }

  mutating func add(_ signing: BundleSigning) throws(BundleError) {
    for signer in signing.signers {
      if let bytes = signer.sign(message) {
        signatures.append(try BundleSignature(bytes, publicKey: signer.publicKey))
      } else {
        // Neither node nor place, here and below: a fleet's users want to read it once.
        report.add(
          Diagnostic(
            BundleRules.idleKey, "\(signer.name) cannot sign: the key is unusable", at: nil,
            help: "run `\(imagegen: .secrets, "--check")` to see why"))
      }
    }
    if let taken = signing.taken { take(taken(node.name.value, bundle), signing.others) }
    if let file = signing.assumed?(node.name.value, bundle), let former = try? BundleSignature.read(file) {
      let own = signatures.map(\.keyID)
      signatures += former.filter { !own.contains($0.keyID) }
    }
    if signatures.isEmpty, signing.signers.isEmpty, !signing.hasAbsentSigner {
      report.add(
        Diagnostic(
          BundleRules.unsigned, "the bundles are not signed: the store has no release key", at: nil,
          help:
            "run `\(imagegen: .secrets)` for a new fleet, or restore its store, and build again; nodes refuse unsigned bundles"
        ))
    }
    if signatures.count > BundleFormat.signatureLimit {
      report.add(
        Diagnostic(
          BundleRules.limit,
          """
          \(signatures.count) keys signed the bundle, but a node reads at most \
          \(BundleFormat.signatureLimit) signatures
          """,
          at: nil, help: "remove keys that no node trusts any more"))
    }
  }

  /// Takes signatures along that hold for this very manifest.
  private mutating func take(_ file: [UInt8]?, _ keys: [BundleKey]) {
    guard let file, let theirs = try? BundleSignature.read(file) else {
      return refuse("the other build has no signed \(bundle)", help: "build and sign the bundle there first")
    }
    for signature in theirs
    where !signatures.contains(where: { $0.keyID == signature.keyID }) {
      guard let key = keys.first(where: { $0.keyID == signature.keyID }) else {
        refuse(
          "the other build's \(bundle) is signed by unknown key \(signature.keyID)",
          help: "if you trust it, save its public key as release-NAME.pub next to the release key")
        continue
      }
      guard Ed25519.verify(signature.bytes, of: message, by: key.bytes) else {
        refuse(
          "the signature of key \(key.keyID) does not match this build's \(bundle)",
          help:
            "compare manifest.json, the certificates, and the versions of imagegen and libzstd in both builds"
        )
        continue
      }
      signatures.append(signature)
    }
  }

  private mutating func refuse(_ message: String, help: String) {
    report.add(
      Diagnostic(
        BundleRules.foreignSignature, message, at: node.name.span, help: help,
        node: node.name.value.description))
  }
}

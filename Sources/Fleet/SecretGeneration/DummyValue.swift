internal import FleetModel
public import SecretStore

extension DeclaredSecret {
  /// What a lab has in place of an operator's value: text that says so, or a self-signed certificate and its key.
  public func dummyFiles(now: Int) throws(SecretError) -> [[UInt8]] {
    guard kind == .givenCertificate else { return [Array("lab-dummy-\(name)".utf8)] }
    let names: [String] = declaration.names.map(\.value)
    let contents: X509Certificate.Contents = .init(
      organization: nil, commonName: "lab dummy", isAuthority: false, usages: CertificateUsage.allCases,
      names: names.isEmpty ? ["localhost"] : names.filter { IPAddress($0) == nil },
      addresses: names.compactMap { IPAddress($0) }, validity: (now - 3600)...(now + 365 * 86_400),
      serial: [1])
    do throws(OpenSSLError) {
      let key: PrivateKey = try PrivateKey(making: .ecdsaP256)
      return [try X509Certificate.selfSigned(contents, key: key).pem(), try key.pem()]
    } catch {
      throw .refused(error.message, help: "run `\(command)`")
    }
  }
}

internal import Bundles

extension WebRequest {
  /// Returns the request that follows a redirect within the site, or `nil` if the response is not such a redirect.
  ///
  /// The new request has the same scheme, address, port and headers, whatever the `Location` says.
  func redirected(by response: WebClient.Response) -> WebRequest? {
    guard case .status(let status, _, let location?) = response, [301, 302, 303, 307, 308].contains(status),
      !location.isEmpty, let address = WebAddress(url),
      let target = WebAddress(Self.absoluteURL(for: Self.percentEncoded(location), relativeTo: address)),
      isWithinSite(target, of: address)
    else { return nil }
    var next = self
    next.url = address.origin + target.path + target.query
    return next
  }

  /// Returns whether a redirect's target has the host and port of the request's address or of its `Host` header.
  private func isWithinSite(_ target: WebAddress, of address: WebAddress) -> Bool {
    let hostHeader = headers.first { BundleManifest.lowercased($0.name) == "host" }?.value
    let namedSite = hostHeader.flatMap { WebAddress("http://" + $0) } ?? address
    return [address, namedSite].contains { site in
      var site = site
      site.scheme = target.scheme
      // Servers often add the port on which they listen to the name that they were sent.
      return BundleManifest.lowercased(site.host) == BundleManifest.lowercased(target.host)
        && [site.effectivePort, address.effectivePort].contains(target.effectivePort)
    }
  }

  /// Resolves a reference as RFC 3986, 5.2.2 describes.
  private static func absoluteURL(for reference: String, relativeTo base: WebAddress) -> String {
    let firstSegment = Array(reference.utf8).prefix { !"/?#".utf8.contains($0) }
    if let colon = firstSegment.firstIndex(of: UInt8(ascii: ":")) {
      return BundleManifest.lowercased(String(reference.prefix(colon))) + reference.dropFirst(colon)
    }
    if reference.hasPrefix("//") { return base.scheme + ":" + reference }
    if reference.hasPrefix("/") { return base.origin + reference }
    if firstSegment.isEmpty { return base.origin + base.path + reference }
    return base.origin + NodePaths.parent(of: base.path) + "/" + reference
  }

  /// Returns a text in which the bytes that a URL must not contain are percent-encoded.
  private static func percentEncoded(_ text: String) -> String {
    var encoded = ""
    for byte in text.utf8 {
      if WebAddress.isAllowedUnescaped(byte) {
        encoded += String(decoding: [byte], as: UTF8.self)
      } else {
        encoded += (byte < 16 ? "%0" : "%") + String(byte, radix: 16)
      }
    }
    return encoded
  }
}

internal import Diagnostics
internal import FleetModel

/// Merges the deliveries that a node's services and settings ask for.
enum DeliveryResolution {
  /// Returns one delivery for each path, sorted by path, and reports each path that two different files would take.
  ///
  /// A certificate that several services share gets the usages, names and addresses of all of them.
  static func mergeDeliveries(of node: Node, report: inout Report) -> [Delivery] {
    let requests = mergeCertificateRequests(of: node.deliveries)
    var deliveriesByPath: [TargetPath: Delivery] = [:]
    for var delivery in node.deliveries {
      if let request = delivery.reference.request,
        let merged = requests.first(where: request.isForSameCertificate)
      {
        delivery.reference = delivery.reference.replacingRequest(with: merged)
      }
      if let other = deliveriesByPath[delivery.path.value], other.reference != delivery.reference {
        report.add(
          Diagnostic(
            MeaningRules.conflictingDelivery, "two files would be delivered to \(delivery.path.value)",
            at: delivery.path.span ?? node.name.span,
            related: other.path.span.map { [Label("the other one is here", at: $0)] } ?? [],
            help: "use a different path for each", node: node.name.value.description))
      }
      deliveriesByPath[delivery.path.value] = delivery
    }
    for path in generatedPaths(on: node) {
      guard let delivery = deliveriesByPath[path.value] else { continue }
      report.add(
        Diagnostic(
          MeaningRules.conflictingDelivery,
          "a secret or certificate would also be delivered to \(path.value)",
          at: path.span ?? node.name.span,
          related: delivery.path.span.map { [Label("it is declared here", at: $0)] } ?? [],
          help: "use a different path for each", node: node.name.value.description))
    }
    return deliveriesByPath.values.sorted { $0.path.value < $1.path.value }
  }

  /// Returns one request for each certificate among the deliveries, which covers all requests for that certificate.
  private static func mergeCertificateRequests(of deliveries: [Delivery]) -> [CertificateRequest] {
    var requests: [CertificateRequest] = []
    for request in deliveries.compactMap(\.reference.request) {
      if let index = requests.firstIndex(where: request.isForSameCertificate) {
        requests[index].merge(request)
      } else {
        requests.append(request)
      }
    }
    return requests
  }

  /// Returns the paths of the files that are generated from the profiles, and that no delivery may overwrite.
  private static func generatedPaths(on node: Node) -> [Sourced<TargetPath>] {
    var paths: [Sourced<TargetPath>] = []
    for service in node.services {
      paths += service.files.map(\.path) + service.downloads.map(\.path) + service.pathEntries.map(\.path)
      if let path = service.environmentFile?.path { paths.append(path) }
    }
    if let path = node.clusterConfig?.path { paths.append(path) }
    if let password = node.access.consolePassword, let hash = password.hash {
      paths.append(Sourced(password.path, hash.origin))
    }
    return paths
  }
}

extension CertificateRequest {
  /// Returns whether both requests ask the same authority for a certificate of the same name.
  fileprivate func isForSameCertificate(as other: CertificateRequest) -> Bool {
    authority == other.authority && name == other.name
  }

  /// Adds the usages, names and addresses of another request.
  fileprivate mutating func merge(_ other: CertificateRequest) {
    guard self != other else { return }
    usages = Set(usages + other.usages).sorted { $0.rawValue < $1.rawValue }
    names = Set(names + other.names).sorted()
    addresses = Set(addresses + other.addresses).sorted()
  }
}

extension SecretReference {
  /// The request of a certificate or its key.
  fileprivate var request: CertificateRequest? {
    switch self {
    case .certificate(let request), .certificateKey(let request): request
    default: nil
    }
  }

  /// Returns the same reference to a certificate or its key, for another request.
  fileprivate func replacingRequest(with request: CertificateRequest) -> SecretReference {
    if case .certificate = self { return .certificate(request) }
    return .certificateKey(request)
  }
}

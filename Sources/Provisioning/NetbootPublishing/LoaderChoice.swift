internal import BootImages
internal import Diagnostics
internal import FleetModel
internal import Host
internal import NetbootEmission

/// Decides which machines of a publication get new unified images, and which keep the published ones.
struct LoaderChoice {
  /// The boot loaders that machines have now. It is empty if the command replaces them all.
  let published: PublishedLoaders
  private let request: PublishRequest
  private let view: RootView
  private let maker: UnifiedImageMaker?
  /// Whether the signing options came without `--uki`, and so apply to the machines that have unified images.
  private let renewsSignatures: Bool

  /// Refuses options that cannot work with this root, before any image is built.
  init(for request: PublishRequest, in view: RootView) throws(CommandFailure) {
    self.request = request
    self.view = view
    let replacesLoaders = request.resetsLoaders || request.usesGRUB && !request.isUnified
    published = PublishedLoaders(of: replacesLoaders ? BootPlan() : view.plan)
    renewsSignatures =
      request.signsPublishedImages && !replacesLoaders && view.plan.machines.contains { !$0.unified.isEmpty }
    guard request.isUnified || renewsSignatures else {
      // Without the programs, an unsigned image is kept and reported as a signed one is.
      maker = view.unsignedMachines.isEmpty ? nil : try? UnifiedImageMaker(key: nil, certificate: nil)
      return
    }
    guard request.server != nil || view.plan.server != nil else {
      throw .usage("--uki needs --server", help: "add --server ADDRESS: UEFI HTTP boot needs full URLs")
    }
    maker = try UnifiedImageMaker(key: request.signingKey, certificate: request.signingCertificate)
  }

  /// Returns the root's record of a machine whose unified image this publication cannot replace.
  func keptRecord(of machine: BootMachine) -> BootMachine? {
    guard let record = published[machine], !record.unified.isEmpty, !renewsSignatures else { return nil }
    if request.isUnified, request.signingKey != nil { return nil }
    return maker != nil && view.unsignedMachines.contains(record.identity) ? nil : record
  }

  /// Refuses to arm a machine without a new unified image, as its order is a part of that image.
  func checkOrders(of edition: Edition) throws(CommandFailure) {
    for machine in edition.machines where edition.orders[machine.identity] != nil {
      guard published[machine]?.unified.isEmpty == false, !request.isUnified || keptRecord(of: machine) != nil
      else { continue }
      throw .usage(
        "\(machine.node) boots a unified image, which arming builds again",
        help: "add --uki, and the signing options that it was published with")
    }
  }

  /// Adds the new unified images to an edition. The root gives the other machines their published loaders.
  ///
  /// - Parameter plan: The root's plan with the edition's machines, but without its orders and installers.
  func apply(to edition: inout Edition, in plan: BootPlan, images: inout NodeImageSet) throws(HostError) {
    for (index, machine) in edition.machines.enumerated() {
      let record = published[machine]
      var order = plan.machine(machine.node, in: machine.fleet)?.order
      guard keptRecord(of: machine) == nil else {
        edition.machines[index].bootsByGRUB = false
        if let order { edition.installers[order.nonce] = order.system }
        continue
      }
      guard let maker, request.isUnified || record?.unified.isEmpty == false else { continue }
      if let nonce = order?.nonce, let system = edition.installers[nonce] { order?.system = system }
      // The root leaves an armed machine as it is for a key that only publishes.
      order = view.rights.onlyPublishes ? nil : edition.orders[machine.identity]?.order ?? order
      var reporting = machine
      reporting.reportsTo = plan.reportAddress(for: machine.wiring)
      edition.machines[index].unified = try images.makeUnifiedImages(
        for: reporting, order: order, reusing: record?.unified ?? [], with: maker)
      if record?.bootsByGRUB == true, request.isArming || !request.isUnified {
        edition.machines[index].bootsByGRUB = true
      }
    }
  }
}

extension PublishRequest {
  /// Whether it asks only for new signatures, and for no other boot loader.
  var signsPublishedImages: Bool { !isUnified && !isArming && signingKey != nil && signingCertificate != nil }
}

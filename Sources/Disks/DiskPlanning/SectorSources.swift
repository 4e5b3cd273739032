internal import Diagnostics
public import FleetModel

/// Something that decides a device's logical sector size. A device gets the largest size of all its sources.
///
/// The description is an argument of `imagegen-sectors`.
public enum SectorSource: Hashable, Sendable, CustomStringConvertible {
  case logical(disk: Name)
  /// cryptsetup encrypts in units of the physical sector, unless it is told otherwise.
  case physical(disk: Name)
  case fixed(bytes: Int)

  public var description: String {
    switch self {
    case .logical(let disk): "logical:\(disk)"
    case .physical(let disk): "physical:\(disk)"
    case .fixed(let bytes): "fixed:\(bytes)"
    }
  }
}

extension DiskPlan {
  /// Returns the devices that are the physical volumes of a volume group.
  public func physicalVolumes(ofGroup name: String) -> [Place] {
    places.filter { if case .physicalVolume(let group)? = $0.content { group.value == name } else { false } }
  }

  /// Returns the devices that are the members of an array.
  public func members(ofArray name: String) -> [Place] {
    places.filter { if case .arrayMember(let array)? = $0.content { array.value == name } else { false } }
  }

  /// Returns what decides the sector size of a device, down through LUKS, arrays and volume groups.
  public func sectorSources(of place: Place) -> [SectorSource] {
    sectorSources(of: place, below: [])
  }

  /// - Parameter upperDevices: The paths of the devices above it, as a profile may put an array inside itself.
  private func sectorSources(of place: Place, below upperDevices: [String]) -> [SectorSource] {
    guard !upperDevices.contains(place.source) else { return [] }
    func sources(of lowerPlace: Place) -> [SectorSource] {
      sectorSources(of: lowerPlace, below: upperDevices + [place.source])
    }
    switch place.parent {
    case .disk(let name):
      return [.logical(disk: name)]
    case .array(let name):
      return members(ofArray: name).flatMap(sources)
    case .group(let name):
      return physicalVolumes(ofGroup: name).flatMap(sources)
    case .pool:
      return [.fixed(bytes: 512)]
    case .encrypted(let source, let arguments):
      let lowerSources = places.filter { $0.source == source }.flatMap(sources)
      let words = arguments.flatMap { $0.split(separator: "=") }
      if let bytes = words.drop(while: { $0 != "--sector-size" }).dropFirst().first.flatMap({ Int($0) }) {
        return lowerSources + [.fixed(bytes: bytes)]
      }
      guard !words.contains("luks1") else { return lowerSources }
      return lowerSources.map { if case .logical(let disk) = $0 { .physical(disk: disk) } else { $0 } }
    }
  }
}

import Diagnostics
import SystemdUnits
import UnitGraphs

/// The part of a project that a fix changes, or in which it does harm.
enum FixScope: Hashable {
  /// The files that only this unit reads.
  case unit(UnitName)
  /// A file that belongs to no unit.
  case file(SourceID)
  /// Everything else, such as a drop-in for several units.
  case project
}

/// Assigns files and fixes to their scopes.
struct FixScopes {
  private var scopesByFile: [SourceID: FixScope] = [:]

  init(units: some Sequence<LoadedUnit>) {
    for unit in units {
      let scope = FixScope.unit(unit.name)
      for file in unit.files {
        scopesByFile[file] = scopesByFile[file, default: scope] == scope ? scope : .project
      }
    }
  }

  /// Returns the scope of a place, which is the whole project if there is no place.
  func scope(of place: Span?) -> FixScope {
    place.map { scopesByFile[$0.source] ?? .file($0.source) } ?? .project
  }

  /// Returns the scope that contains all edits of a finding's fix.
  func scope(ofFixFor finding: Diagnostic) -> FixScope {
    let edited = finding.fix?.edits.map { scope(of: $0.span) } ?? []
    guard let first = edited.first, edited.allSatisfy({ $0 == first }) else { return .project }
    return first
  }
}

extension LoadedUnit {
  /// The unit's own file and its drop-ins.
  var files: [SourceID] { fragments.compactMap { $0.source?.source } }
}

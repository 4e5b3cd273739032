internal import Diagnostics
internal import Digests
internal import FleetModel
internal import Host
internal import YAMLSources

/// Reads the files that a node's profiles name by path.
///
/// Each method adds its errors, and the digests of the files that it has read, to `record`.
struct IncludedFileReader {
  private let profiles: ProfileSet
  private let modules: OwnModuleReader
  /// The directory of the fleet that has the node's own file.
  private let nodeDirectory: ProfileFolder

  init(context: FleetContext, nodeDirectory: ProfileFolder) {
    profiles = context.profiles
    modules = context.ownModules
    self.nodeDirectory = nodeDirectory
  }

  /// Returns the bytes of a file, or `nil` if it cannot be read. Like a payload, it must be in the fleet's directory.
  ///
  /// - Parameter kind: What errors call the file, such as "disko file".
  func readFile(at path: Sourced<String>, describedAs kind: String, record: inout ResolutionRecord)
    -> [UInt8]?
  {
    let directory = baseDirectory(of: path)
    do throws(HostError) {
      let bytes = try HostFolder(directory.path).openBelow(path.value).readAll(limit: ProfileLimits.fileBytes)
      record.includedDigests.append(SHA256.digest(of: bytes))
      return bytes
    } catch {
      let problem =
        if error.isAbsence {
          "does not exist"
        } else if error.isLackOfSpace {
          "is larger than 1 MiB"
        } else {
          "is not a regular file in the fleet's directory"
        }
      record.report.add(
        Diagnostic(
          ProfileRules.unreadable, "\(kind) \(path.value) \(problem)", at: path.span,
          help: "copy the file itself to \(directory.shown(path.value))"))
      return nil
    }
  }

  /// Returns a NixOS module of the user's, with the files that it refers to by relative path.
  func readModule(at path: Sourced<String>, record: inout ResolutionRecord) -> OwnModule {
    let directory = baseDirectory(of: path)
    let found = modules.read(path, in: directory)
    for problem in found.flaws {
      record.report.add(Diagnostic(problem.rule, problem.message, at: path.span, help: problem.help))
    }
    record.includedDigests += found.files.map {
      SHA256.digest(of: Array("\($0.path) \($0.isExecutable) ".utf8) + $0.bytes)
    }
    // Files of two fleets may have the same path.
    let prefix = directory.prefix.isEmpty ? "own/" : "used/"
    return OwnModule(
      path: path, place: prefix + path.value,
      files: found.files.map {
        OwnModule.File(path: prefix + $0.path, bytes: $0.bytes, isExecutable: $0.isExecutable)
      })
  }

  /// Returns the nixos-facter report in a file, or `nil` if the file cannot be read or is not such a report.
  func readHardwareReport(at path: Sourced<String>, record: inout ResolutionRecord) -> HardwareReport? {
    guard let span = path.span,
      let bytes = readFile(at: path, describedAs: "hardware report", record: &record)
    else { return nil }
    let prefix = baseDirectory(of: path).prefix
    do throws(HardwareReading.Failure) {
      return try HardwareReading.report(bytes, at: path.map { prefix + $0 }, source: span.source)
    } catch {
      record.report.add(
        Diagnostic(
          ProfileRules.noHardwareReport, "\(path.value) is not a nixos-facter report: \(error.reason)",
          at: span, help: "run `nixos-facter` as root on the machine and save its output there"))
      return nil
    }
  }

  /// Returns an apt repository with its signing key, or `nil` if it has an error.
  func readRepository(named name: Sourced<Name>, from tree: YAMLNode, record: inout ResolutionRecord)
    -> Repository?
  {
    guard let path = tree[RepositoryKeys.key],
      let key = readFile(at: path, describedAs: "key", record: &record)
    else { return nil }
    let decoded = RepositoryDecoder.decodeRepository(named: name, from: tree, key: key)
    record.report.merge(decoded.report)
    return decoded.value
  }

  /// Returns the directory to which a path in a profile is relative.
  ///
  /// That is the directory of the profile's fleet. If a used fleet lacks the file, the fleet that uses it may provide it.
  private func baseDirectory(of path: Sourced<String>) -> ProfileFolder {
    let ownDirectory = profiles.folders[0]
    let directory = path.span.flatMap { profiles.folder(of: $0.source) } ?? nodeDirectory
    let isInUsedFleet =
      directory !== ownDirectory && ((try? HostFile.status(directory.path + "/" + path.value)) ?? nil) != nil
    return isInUsedFleet ? directory : ownDirectory
  }
}

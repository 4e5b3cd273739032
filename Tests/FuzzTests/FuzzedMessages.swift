import Diagnostics
import Encodings

@testable import NetbootEmission
@testable import NetbootPublishing

/// The lines that `boot receive` and its client read from each other, up to the files of a generation.
enum FuzzedMessages {
  static var seeds: [[UInt8]] {
    let file = #"{"name":"vmlinuz","sha256":"\#(String(repeating: "ab", count: 32))","size":7}"#
    let machine = """
      {"fleet":"rack","node":"n1","host":"n1","cards":[{"mac":"52:54:00:00:01:01","address":"10.1.0.11"}],"serial":"A1",\
      "words":["imagegen.node=n1"],"kernel":\(file),"initrds":[{"as":"base","file":\(file)}],"state":"discover",\
      "kernelVersion":"6.1.0","disks":[{"device":"/dev/vda","bytes":8}]}
      """
    let edition = """
      {"subnets":[{"block":"10.1.0.0/24","dns":[],"fleet":"rack"}],"loaders":[],"discovery":["10.1.0.4-10.1.0.6"],\
      "discoveryImage":{"kernel":\(file),"base":\(file)},"taken":[],"wholeFleets":["rack"],"orders":{},\
      "groups":[{"fleet":"rack","group":"kv","nodes":["n1"]}],"interrupted":[],"installers":{},"proofs":[]}
      """
    let view = """
      {"plan":{"subnets":[],"loaders":{},"machines":[\(machine)]},"now":1,"generations":[{"name":"1","machines":["a"]}],\
      "sightings":[{"mac":"52:54:00:00:01:02","time":"1","memory":"9","disks":"sda:A:2147483648","links":"sda:wwn-1"}]}
      """
    return [
      edition + "\n" + machine, view, #"{"status":1,"message":"a","help":"b"}"#,
      #"{"generation":1,"summary":"a","notes":["b"],"findings":[{"code":"NB018","message":"c"}]}"#,
    ].map { Array($0.utf8) }
  }

  /// The first line is any message. If it is an edition, the others are its machines.
  static func check(_ bytes: [UInt8]) {
    let lines = bytes.split(separator: 10).compactMap {
      try? JSONReader.parse(Array($0), limits: RootProtocol.line)
    }
    guard let first = lines.first else { return }
    _ = RootView(json: first)?.machines.map { ($0.row, $0.remarks, $0.json) }
    for text in [CommandFailure(json: first)?.message, RootOutcome(json: first)?.summary] {
      precondition(
        text?.utf8.allSatisfy { $0 == 10 || $0 >= 32 } ?? true, "nothing is said that a terminal obeys")
    }
    guard var edition = Edition(json: first) else { return }
    edition.machines = lines.dropFirst().compactMap { BootMachine(json: $0) }
    guard edition.fault == nil, var revised = try? RevisedPlan(edition, over: BootPlan(), root: "pxe"),
      (try? revised.checkSettings(of: edition)) != nil
    else { return }
    let tree = BootTree.files(of: revised.plan, number: 1, root: "/pxe")
    for path in tree.texts.map({ $0.path }) + tree.links.map({ $0.path }) + edition.files.map({ $0.path }) {
      precondition(
        !path.utf8.split(separator: 47).contains { $0.elementsEqual("..".utf8) }, "a path stays inside")
    }
  }
}

// CInstallerStart has what the release links in the place of code that it never reaches.
internal import CInstallerStart
internal import InstallerCalls
internal import Installer

@main struct Main {
  static func main() {
    let words = NodeProcess.arguments
    if InstallerProgram.outlivesClient(words) { NodeProcess.outliveClient() }
    let status = InstallerProgram.run(
      words, calls: LinuxCalls(), isJournal: NodeProcess.isJournal,
      credentials: NodeProcess.environment("CREDENTIALS_DIRECTORY")
    ) { NodeProcess.print($0, toErrors: $1) }
    NodeProcess.exit(status)
  }
}

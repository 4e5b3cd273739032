internal import Diagnostics
internal import Host

/// The lines that install a Python project's libraries: with uv, or with pip where that is missing.
struct PythonLibraries {
  private let requirements: PythonRequirements
  private let hasUV: Bool
  /// What the app is started with, and needs even if it does not list it.
  private let servers: [String]

  private static let output: String = ".libraries"
  private static let version: String =
    "\"${IMAGEGEN_PYTHON_VERSION:?set it in this step to the Python of the nodes}\""
  private static let work: String = "work=$(mktemp -d) && trap 'rm -rf \"$work\"' EXIT"
  private static let installUV: String = "install uv from PyPI, with `pipx install uv` or `pip install uv`"

  /// `nil` if the project has no list that the installer reads.
  init?(_ project: AppProject, programs: [String]) throws(CommandFailure) {
    hasUV = HostProgram.find("uv") != nil
    servers = ["daphne", "gunicorn", "hypercorn", "uvicorn"].filter { programs.contains($0) }
    let found: PythonRequirements? =
      hasUV
      ? try PythonRequirements.forUV(of: project, programs: programs)
      : try PythonRequirements.forPip(of: project)
    guard let found else { return nil }
    requirements = found
  }

  /// Why a project that declares libraries gets none.
  static func obstacle(in project: AppProject) throws(CommandFailure) -> CommandFailure? {
    if let lock = ["poetry.lock", "Pipfile.lock"].first(where: project.has) {
      return .refusal("pip cannot read \(lock), and uv is not installed", Self.installUV)
    }
    let isPoetry: Bool = try TOMLOutline("pyproject.toml", in: project).has("tool.poetry")
    guard isPoetry || project.has("Pipfile") else { return nil }
    return .refusal(
      "\(project.shown) has no lock file for its \(isPoetry ? "pyproject.toml" : "Pipfile")",
      "run `\(isPoetry ? "poetry" : "pipenv") lock` there, and commit the result")
  }

  func add(to recipe: inout AppRecipe, of project: AppProject) throws(CommandFailure) {
    let source: String = requirements.source
    let script: [String] = (hasUV ? uv : pip) + Self.portable
    recipe.libraries = AppRecipe.Libraries(
      step: AppRecipe.Step(script: script, output: Self.output), programs: Self.output + "/bin")
    recipe.lock = source
    recipe.modules.append(Self.output)
    recipe.scratch.append(Self.output)
    recipe.notes.assumed.append(
      "\(hasUV ? "uv" : "pip") fetches the libraries of \(source) on this machine, for each node's Python")
    let listed: String = try project.text(source).lowercased()
    for server in servers where !listed.contains(server) {
      recipe.notes.assumed.append(
        "nodes get \(server) too, which \(source) does not name; pin its version there")
    }
    if listed.contains(#/gunicorn(?:\[\w+\])?(?:\s*[=~]=\s*|"\nversion = ")(?:19|20)\./#) {
      recipe.notes.warnings.append(
        "\(source) pins a gunicorn that imports pkg_resources, which setuptools no longer has; pin version 21 or later, or add python3-pkg-resources to the service's `packages`"
      )
    }
    if project.has("requirements.txt"), source != "requirements.txt" {
      recipe.notes.passedOver.append("requirements.txt, as \(source) decides")
    }
    guard !hasUV else { return }
    recipe.notes.warnings.append(
      "uv is not installed, so the profile uses pip, which reads no lock file, and evaluates markers such as python_version for this machine: "
        + "nodes may get other versions, or lack a library; \(Self.installUV), delete the new fleet, and run init again"
    )
  }

  /// Leaves an interpreter of this machine in `$python`, and the libraries for it in `$work`.
  var localInstallation: [String] {
    // pyenv hides all versions but the chosen one.
    let withUV: [String] = [
      "python=$(PYENV_VERSION=$IMAGEGEN_PYTHON_VERSION uv python find --no-project --system \(Self.version) 2>/dev/null) || {",
      "  python=$(uv python find --no-project --system 3)",
      "  echo \"using $python, as this machine lacks the Python of the nodes; if that fails, run: uv python install $IMAGEGEN_PYTHON_VERSION\"",
      "}", "\(uvInstall) --reinstall --python \"$python\" --target \"$work\" -r \(list)",
    ]
    let withPip: [String] = [
      "python=python3", "python3 -m pip install --quiet --no-compile --target \"$work\" -r \(list)",
    ]
    return [Self.work] + export + (hasUV ? withUV : withPip)
  }

  private var export: [String] { requirements.export.map { ["\($0) >\(list)"] } ?? [] }
  private var list: String { requirements.export == nil ? requirements.source : "\"$work/requirements.txt\"" }
  private var preparation: [String] { export.isEmpty ? [] : [Self.work] + export }
  private var uvInstall: String {
    "uv pip install --quiet --no-editable --link-mode copy"
      + (requirements.workspace.isEmpty ? "" : " --directory " + requirements.workspace)
  }

  /// The end of an installer's line.
  private var wanted: String {
    (["-r", list] + servers).joined(separator: " ") + " || {\n"
      + "  echo \"if a library has no wheel for Python $IMAGEGEN_PYTHON_VERSION: pin a newer version or its -binary package, take an older Debian as the target of the nodes, or use a Dockerfile\"\n"
      + "  exit 1\n}"
  }

  private var uv: [String] {
    // Without --reinstall, uv takes a library of the repository from its cache although its code has changed.
    let install: [String] = [
      "set -- --target \"$PWD/\(Self.output)\" --python-version \(Self.version) \\",
      "  --python-platform \"$IMAGEGEN_ARCHITECTURE-manylinux_${manylinux:-2_34}\"",
      "\(uvInstall) --reinstall \"$@\" \(wanted)",
    ]
    let check: [String] = [
      "uv pip install --quiet --check --no-sources \"$@\" -r pyproject.toml ||",
      "  { echo 'uv.lock does not have what pyproject.toml asks for; run: uv lock'; exit 1; }",
    ]
    return preparation + install + (requirements.mayBeOutdated ? check : [])
  }

  private var pip: [String] {
    preparation + [
      "python3 -m pip install --quiet --target \(Self.output) --no-compile --only-binary :all: --python-version \(Self.version) \\",
      "  --platform manylinux_2_28_$IMAGEGEN_ARCHITECTURE --platform manylinux2014_$IMAGEGEN_ARCHITECTURE \(wanted)",
    ]
  }

  /// Where the path of Python is long or has a space, a script begins with three lines for sh.
  private static let portable: [String] = [
    "# Scripts and records name paths of this machine.",
    #"find \#(output) -path '\#(output)/bin/*' -type f -exec sed -i '1{N;/\n...exec. /{N;s/.*/#!python/};s|^#![^\n]*python[^\n]*|#!/usr/bin/python3|}' {} +"#,
    #"find \#(output) -path '*.dist-info/RECORD' -exec sed -Ei '/^(\.\.\/)*bin\/|(direct_url|uv_cache)\.json/d' {} +"#,
    "rm -f \(output)/*.dist-info/direct_url.json \(output)/*.dist-info/uv_cache.json",
  ]
}

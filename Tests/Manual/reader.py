"""Someone who follows a page: saves the files that it shows, and types its commands into a shell."""

import os
import pathlib
import subprocess

from pages import ROOT, Block

# While NixOS 25.11, which the example fleets follow, was supported.
TODAY = "2026-06-01"


def programs() -> pathlib.Path:
    return pathlib.Path(os.environ.get("IMAGEGEN", ROOT / ".build/release/imagegen")).resolve().parent


class Reader:
    """Has an empty working directory, and a home with a name for git and a key for ssh."""

    def __init__(self, directory: pathlib.Path, environment: dict[str, str] | None = None) -> None:
        """Without an environment, it has nothing of this machine's but PATH."""
        self.start = directory / "work"
        self._place = directory / "place"
        self._variables = directory / "variables"
        home = directory / "home"
        self.start.mkdir()
        (home / ".ssh").mkdir(parents=True)
        (home / ".gitconfig").write_text(
            "[user]\nname = operator\nemail = operator@my.example\n[init]\ndefaultBranch = main\n")
        self._place.write_text(str(self.start))
        self._variables.write_text("")
        self.environment = environment or {
            "PATH": f"{programs()}:{os.environ['PATH']}", "HOME": str(home), "LC_ALL": "C.UTF-8", "TERM": "dumb",
            "IMAGEGEN_TODAY": TODAY}
        self.environment |= {"GIT_CONFIG_GLOBAL": str(home / ".gitconfig"), "GIT_CONFIG_NOSYSTEM": "1"}
        self.must(f"ssh-keygen -q -t ed25519 -N '' -C operator@my.example -f {home}/.ssh/id_ed25519")

    @property
    def place(self) -> pathlib.Path:
        """The working directory."""
        return pathlib.Path(self._place.read_text())

    def type(self, commands: str, seconds: int = 120) -> subprocess.CompletedProcess[str]:
        """Stops at a command that fails. The next commands get the directory and the variables that these leave."""
        script = f""". {self._variables}
                     trap 'printf %s "$PWD" >{self._place}; export -p >{self._variables}' EXIT\n{commands}"""
        return subprocess.run(["bash", "-ec", script], cwd=self.place, env=self.environment, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace",
                              timeout=seconds, check=False)

    def must(self, commands: str) -> str:
        result = self.type(commands)
        if result.returncode:
            raise AssertionError(f"`{commands}` exits with {result.returncode}:\n{result.stdout}")
        return result.stdout

    def save(self, block: Block) -> pathlib.Path:
        """Writes the file that a block shows. One that begins with `#!` is executable."""
        path = self.place / block.file
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(block.text)
        path.chmod(0o755 if block.is_program else 0o644)
        return path

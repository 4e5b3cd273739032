"""Operators with a home, a key and a checkout each. $IMAGEGEN is the program."""

import os
import pathlib
import pty
import shutil
import subprocess
import tempfile
import termios
import time
import unittest

HERE = pathlib.Path(__file__).resolve().parent
PROGRAMS = pathlib.Path(os.environ.get("IMAGEGEN", HERE.parents[2] / ".build/release/imagegen")).resolve().parent
TOKEN = b"planted \"to'ken\" $HOME %n \\ \nsecond line"


class Checkout:
    """`$KEYS/NAME.pub` is the public key of each operator."""

    def __init__(self, root, name):
        self.home = root / name
        self.path = self.home / "project"
        self.store = self.path / "secrets/shop"
        self.path.mkdir(parents=True)
        self.environment = {"HOME": str(self.home), "KEYS": str(root), "PATH": f"{PROGRAMS}:{os.environ['PATH']}"}
        self.run(f"""mkdir ~/.ssh; ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519; cp ~/.ssh/*.pub $KEYS/{name}.pub
            git config --global user.name {name}; git config --global user.email {name}@example.org""")

    def shell(self, line, text=b""):
        return subprocess.run(["bash", "-ec", line], cwd=self.path, env=self.environment, input=text, capture_output=True,
                              start_new_session=True, check=False)

    def run(self, line, status=0, text=b""):
        """All that it said."""
        result = self.shell(line, text)
        said = (result.stdout + result.stderr).decode(errors="replace")
        if os.environ.get("VERBOSE"):
            print(f"\n$ {line}\n{said}")
        assert result.returncode == status, f"{line}: status {result.returncode}\n{said}"
        return said

    def output(self, line):
        result = self.shell(line)
        assert result.returncode == 0, f"{line}: {result.stderr}"
        return result.stdout

    def refuses(self, line, cause, status=1, text=b""):
        """Runs a command that has to name the cause, and to change no file."""
        before = self.files()
        said = self.run(line, status, text)
        assert cause in said, f"{line}: no '{cause}' in\n{said}"
        assert self.files() == before, f"{line} has changed {sorted(dict(self.files().items() ^ before.items()))}"
        return said

    def at_terminal(self, line, prompt, answer):
        """What the terminal showed. Each prompt gets the answer; a secret one once the echo is off."""
        process, terminal = pty.fork()
        if process == 0:
            os.chdir(self.path)
            os.execvpe("bash", ["bash", "-ec", line], self.environment)
        shown, answered = b"", 0
        with open(terminal, "r+b", buffering=0) as stream:
            try:
                while part := stream.read(1 << 16):
                    shown += part
                    if shown.count(prompt.encode()) > answered:
                        answered += 1
                        while "[y/N]" not in prompt and termios.tcgetattr(terminal)[3] & termios.ECHO:
                            time.sleep(0.01)
                        stream.write(answer.encode() + b"\n")
            except OSError:  # The program has ended.
                pass
        assert os.waitpid(process, 0)[1] == 0, shown
        return shown.decode()

    def files(self):
        return {str(path.relative_to(self.path)): path.is_file() and path.read_bytes()
                for path in self.path.rglob("*") if ".git" not in path.parts}

    def private(self):
        """The plain private files of the store."""
        return {str(path.relative_to(self.store)): path.read_bytes() for path in self.store.glob("[!.]*/*")
                if path.suffix not in (".age", ".crt", ".pub", ".removed")}

    def show(self, name):
        return self.output(f"imagegen secrets show {name}")

    def edit(self, old, new, file="fleet.yaml"):
        path = self.path / "profiles/shop" / file
        assert old in path.read_text()
        path.write_text(path.read_text().replace(old, new))

    def declare(self, secret):
        self.edit("\nsecrets:\n", f"\nsecrets:\n  {secret}\n")

    def commit(self):
        self.run("git add -A; git commit -qm change")


class StoreCase(unittest.TestCase):
    """`one` has the fleet in git, with a plain store."""

    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="stores-")))
        self.one, self.two = Checkout(self.root, "one"), Checkout(self.root, "two")
        self.one.run("git init -q -b main; imagegen init; rm -r profiles/starter")
        shutil.copytree(HERE / "shop", self.one.path / "profiles/shop")
        self.one.run("imagegen secrets set token", text=TOKEN + b"\n")
        self.one.commit()
        self.values = self.one.private()

    def clone(self, checkout):
        checkout.run("umask 002; git clone -q -c core.autocrlf=true $KEYS/one/project .")
        return checkout

    def seal(self, *others):
        for name in ("one", *others):
            self.one.run(f"imagegen operators add {name} $KEYS/{name}.pub")
        self.one.commit()

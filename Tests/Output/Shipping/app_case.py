"""A repository without a fleet, and an index of small libraries that needs no network."""

import re
import shlex
import shutil
import zipfile

from shop import ShopCase


class AppCase(ShopCase):
    def setUp(self) -> None:
        super().setUp()
        self.assertTrue(shutil.which("uv"), "run this through scripts/lib/with-uv")
        program = shutil.which("imagegen", path=self.user.environment["PATH"])
        self.wheels = self.root / "wheels"
        self.wheels.mkdir()
        (self.root / "uv.toml").write_text(f'no-index = true\nfind-links = ["{self.wheels}"]\npython-downloads = "never"\n')
        self.user.environment |= {"UV_CONFIG_FILE": str(self.root / "uv.toml"), "PIP_NO_INDEX": "1", "PIP_FIND_LINKS": str(self.wheels),
                                  "PATH": f"{self.root}/bin:/usr/bin:/bin"}
        (self.root / "bin").mkdir()
        (self.root / "bin/uv").symlink_to(shutil.which("uv"))
        (self.root / "bin/imagegen").symlink_to(program)
        self.wheel("gunicorn", "1.0")

    def wheel(self, name: str, version: str, needs: str = "", tag: str = "py3-none-any") -> None:
        info = f"{name}-{version}.dist-info"
        files = {f"{name}.py": f"def main(): print('library {name} {version} {tag}')\n",
                 f"{info}/METADATA": f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n" + (needs and f"Requires-Dist: {needs}\n"),
                 f"{info}/WHEEL": f"Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: {tag}\n",
                 f"{info}/entry_points.txt": f"[console_scripts]\n{name} = {name}:main\n"}
        with zipfile.ZipFile(self.wheels / f"{name}-{version}-{tag}.whl", "w") as archive:
            for path, text in files.items():
                archive.writestr(path, text)
            archive.writestr(f"{info}/RECORD", "".join(f"{path},,\n" for path in files))

    def tool(self, name: str, script: str) -> None:
        (self.root / "bin" / name).write_text(f"#!/bin/sh -e\n{script}\n")
        (self.root / "bin" / name).chmod(0o755)

    def init(self, files: dict[str, str], words: str = "--app .", status: int = 0, before: str = ":") -> str:
        """Runs it in a repository with only these files."""
        self.user.run("git rm -qrf --ignore-unmatch .; git clean -qdfx")
        for name, text in files.items():
            self.write(name, text)
        return self.user.run(f"{before}; git add -A; git commit -qm change --allow-empty; imagegen init profiles/shop --port 80 {words}", status)

    def follow(self, files: dict[str, str], said: str) -> str:
        """Runs it with the command that a message offers, and returns that."""
        [option] = re.findall(r"such as (--command '.*')", said)
        self.init(files, f"--app . {option}")
        return shlex.split(option)[1]

    @property
    def service(self) -> str:
        return (self.user.path / "profiles/shop/services/shop.yaml").read_text()

    def built(self) -> str:
        return self.bundle("git add -A; git commit -qm next --allow-empty").read_bytes().decode("latin-1")

    def libraries(self) -> set[str]:
        return {found.removesuffix(" py3-none-any") for found in re.findall(r"print\('library ([^']*)'", self.built())}

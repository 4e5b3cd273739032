"""Kinds of flake references, and what must not get into the Nix store."""

from project import INNER, OUTER, ProjectCase


class Sources(ProjectCase):
    def test_each_kind_of_reference_is_locked_and_evaluates(self) -> None:
        revision = self.commit("disko", "sub/flake.nix", OUTER)
        self.write(self.root / "plain/flake.nix", OUTER)
        self.write(self.root / "above/sub/flake.nix", OUTER)
        self.user.run("""tar -C $KEYS -czf $KEYS/plain.tar.gz plain; git -C $KEYS/outer branch fix/one
            nix --extra-experimental-features 'nix-command flakes' registry add short github:example/outer""")
        self.user.run("cp ~/.config/nix/registry.json $KEYS/registry")
        flakes = [
            f"url: git+file://{self.root}/outer, ref: fix/one",
            f"url: 'git+file://{self.root}/outer?ref=fix%2Fone&shallow=1&submodules=1'",
            f"url: 'git+file://{self.root}/disko?dir=sub&ref=latest&rev={revision}'",
            f"url: github:example/disko/{revision}, dir: sub",
            "github: example/disko, ref: latest, dir: sub",
            "url: github:example/outer, ref: main",
            "url: 'https://github.com/example/outer/archive/main.tar.gz'",
            f"url: file://{self.root}/plain.tar.gz",
            f"url: path:{self.root}/plain",
            f"url: {self.root}/above/, dir: sub",
            "url: short/main",
        ]
        for number, keys in enumerate(flakes):
            self.declare(f"a{number}", keys)
        self.declare("root", "github: example/inner, flake: false")
        self.user.run("imagegen pin shop")
        self.assertEqual(self.evaluate(" + ".join(f"a{n}.answer" for n in range(len(flakes)))), "found" * len(flakes))
        self.assertEqual(self.evaluate('builtins.readFile "${root}/flake.nix"'), INNER)

    def test_a_relative_path_is_copied_without_what_git_ignores(self) -> None:
        app = self.user.path / "app"
        for name, text in {"flake.nix": OUTER, "a/b": "", "a.b": "12345678", ".gitignore": ".env", ".env": "hush"}.items():
            self.write(app / name, text)
        self.declare("app", "url: ../../app")
        self.user.run("chmod +x app/a.b; git init -q app; imagegen secrets shop; imagegen pin shop")
        self.assertEqual(self.evaluate("app.answer"), "found")
        self.assertEqual(self.user.run("find $KEYS/store -name .git -o -name .env -o -name 'ssh_host*'"), "")
        self.user.run("grep -r $KEYS out/shop/flake", 1)
        self.write(app / "a/b", "changed")
        self.user.run("imagegen check || imagegen pin shop --missing")
        self.assertEqual(self.evaluate('builtins.readFile "${app}/a/b"'), "changed")

    def test_secrets_and_history_are_refused_before_nix_runs(self) -> None:
        self.user.run("imagegen secrets shop; imagegen build shop; ln -s $PWD $KEYS/link")
        for url, cause in [
            (f"path:{self.root}/outer", "outer/.git in the Nix store"),
            (f"path:{self.root}/link/secrets/shop", "expose secrets"),
            (f"{self.user.path}", "expose secrets"),
            ("../../secrets", "expose secrets"),
            ("path:../../out/shop/node01", "expose out"),
            (f"git+file://{self.user.path}", "git rm --cached"),
            ("../..", "contains the fleet itself"),
            ("./absent", "No such file"),
            ("git+https://me:hush@example.invalid/a", "FL041"),
            ("git+https://hush@example.invalid/a", "FL041"),
            ("https://example.invalid/a.tar.gz?private_token=hush", "FL041"),
        ]:
            self.declare("app", f"url: '{url}', flake: false")
            self.user.run("git add --force secrets" if cause == "git rm --cached" else "git rm -rq --cached --ignore-unmatch secrets")
            for verb in ("pin", "check", "build"):
                self.user.refuses(f"imagegen {verb} shop", "git rm" if cause == "git rm --cached" else cause)
        self.assertFalse((self.root / "store").exists())

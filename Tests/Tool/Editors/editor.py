"""An editor with open texts, on top of pytest-lsp's client. It counts positions by itself."""

import asyncio
import os
import pathlib
import re
import shutil
import subprocess
import urllib.parse

import pytest_lsp
from lsprotocol import types

PROGRAM = str(pathlib.Path(os.environ["IMAGEGEN"]).resolve())
REPOSITORY = pathlib.Path(__file__).resolve().parents[3]
CODECS = {"utf-8": ("utf-8", 1), "utf-16": ("utf-16-le", 2), "utf-32": ("utf-32-le", 4)}
# Only so that a server that hangs fails its test.
PATIENCE = 120
SERVICE = "[Service]\nExecStart=/bin/web\n"
MISTYPED = SERVICE + "Restrat=always\n"


class Editor:
    def __init__(self, client, root):
        self.client, self.root = client, root
        self.texts, self.version, self.encoding = {}, 0, "utf-16"

    async def start(self, client="visual-studio-code", encodings=None, folder=""):
        """With `folder=None`, the editor has no folder open."""
        capabilities = pytest_lsp.client_capabilities(client)
        if encodings:
            capabilities.general = types.GeneralClientCapabilities(position_encodings=encodings)
        root = None if folder is None else self.uri(folder)
        result = await self.client.initialize_session(types.InitializeParams(capabilities=capabilities, root_uri=root))
        self.encoding = result.capabilities.position_encoding

    def uri(self, name):
        return name if "://" in name else (self.root / name).as_uri()

    def name(self, uri):
        return os.path.relpath(urllib.parse.unquote(uri.removeprefix("file://")), self.root)

    def write(self, name, text):
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(text.encode())

    def read(self, name):
        return self.texts[name] if name in self.texts else (self.root / name).read_bytes().decode("utf-8-sig")

    def run(self, *words, check=False, env=None):
        """A command in the project, to its end."""
        return subprocess.run(words, cwd=self.root, capture_output=True, text=True, check=check, env=env)

    def add_fleet(self, name="profiles/lab"):
        shutil.copytree(REPOSITORY / "Tests/GoldenTests/Base", self.root / name)

    def type(self, name, text=None):
        """Opens or changes a text, without saving it."""
        text = self.read(name) if text is None else text
        self.version += 1
        if name in self.texts:
            self.client.text_document_did_change(types.DidChangeTextDocumentParams(
                types.VersionedTextDocumentIdentifier(version=self.version, uri=self.uri(name)),
                [types.TextDocumentContentChangeWholeDocument(text)]))
        else:
            self.client.text_document_did_open(types.DidOpenTextDocumentParams(
                types.TextDocumentItem(self.uri(name), "", self.version, text)))
        self.texts[name] = text

    def replace(self, name, old, new):
        assert old in self.read(name)
        self.type(name, self.read(name).replace(old, new))

    def close(self, name):
        del self.texts[name]
        self.client.text_document_did_close(types.DidCloseTextDocumentParams(self.document(name)))

    def document(self, name):
        return types.TextDocumentIdentifier(self.uri(name))

    def lines(self, name):
        return re.split(r"(?<=\n)|(?<=\r)(?!\n)", self.read(name))

    def offset(self, name, position):
        (codec, size), lines = CODECS[self.encoding], self.lines(name)
        line = lines[position.line].rstrip("\r\n").encode(codec)
        assert position.character * size <= len(line)
        return len("".join(lines[:position.line])) + len(line[:position.character * size].decode(codec))

    def covered(self, name, span):
        return self.read(name)[self.offset(name, span.start):self.offset(name, span.end)]

    def position(self, name, marked):
        """Of the `|` in a piece of the text."""
        text, (codec, size) = self.read(name), CODECS[self.encoding]
        lines = re.split(r"\r\n|\r|\n", text[:text.rindex(marked.replace("|", "")) + marked.index("|")])
        return types.Position(len(lines) - 1, len(lines[-1].encode(codec)) // size)

    def edited(self, name, edits):
        text = self.read(name)
        for edit in sorted(edits, key=lambda edit: self.offset(name, edit.range.start), reverse=True):
            text = text[:self.offset(name, edit.range.start)] + edit.new_text + text[self.offset(name, edit.range.end):]
        return text

    async def findings(self, name, code=None):
        # The server publishes what has changed before it answers a hover.
        await self.hover(next(iter(self.texts)), "|")
        return [found for found in self.client.diagnostics.get(self.uri(name), []) if code in (None, found.code)]

    async def codes(self, name):
        return [found.code for found in await self.findings(name)]

    async def hover(self, name, marked):
        parameters = types.HoverParams(self.document(name), self.position(name, marked))
        return await asyncio.wait_for(self.client.text_document_hover_async(parameters), PATIENCE)

    async def definition(self, name, marked):
        parameters = types.DefinitionParams(self.document(name), self.position(name, marked))
        places = await asyncio.wait_for(self.client.text_document_definition_async(parameters), PATIENCE)
        return [self.name(place.uri) for place in places]

    async def completions(self, name, marked):
        """The text that each proposal would make, by its label."""
        parameters = types.CompletionParams(self.document(name), self.position(name, marked))
        items = await asyncio.wait_for(self.client.text_document_completion_async(parameters), PATIENCE)
        return {item.label: self.edited(name, [item.text_edit]) for item in items}

    async def proposals(self, name, marked):
        """Types a whole text, and asks at its `|`."""
        self.type(name, marked.replace("|", ""))
        return await self.completions(name, marked)

    async def actions(self, name, found):
        parameters = types.CodeActionParams(self.document(name), found.range, types.CodeActionContext([found]))
        actions = await asyncio.wait_for(self.client.text_document_code_action_async(parameters), PATIENCE)
        return {action.title: action for action in actions}

    def apply(self, action):
        changes = action.edit.changes or {change.text_document.uri: change.edits for change in action.edit.document_changes}
        for uri, edits in changes.items():
            self.type(self.name(uri), self.edited(self.name(uri), edits))

"""The life cycle, and bytes that no client library would send."""

import json
import random
import re
import resource
import subprocess
import tempfile

import pytest
from editor import MISTYPED, PATIENCE, PROGRAM, SERVICE

LIMIT = 8 << 20


def framed(body):
    return b"Content-Length: %d\r\n\r\n%s" % (len(body), body)


def message(method, parameters=None, **more):
    return framed(json.dumps({"jsonrpc": "2.0", "method": method, "params": parameters, **more}).encode())


START = message("initialize", {"capabilities": {"textDocument": {"codeAction": {"codeActionLiteralSupport": {}}}}}, id=0)
END = message("shutdown", id="end") + message("exit")


def replies(output):
    """Fails unless all of the output is protocol."""
    found = []
    while output:
        header = re.match(rb"Content-Length: (\d+)\r\n\r\n", output)
        end = header.end() + int(header[1])
        found.append(json.loads(output[header.end():end]))
        output = output[end:]
    return found


def serve(*pieces):
    """From a file, so that all input is waiting from the start."""
    with tempfile.TemporaryFile() as file:
        file.write(b"".join(pieces))
        file.seek(0)
        run = subprocess.run([PROGRAM, "lsp"], stdin=file, capture_output=True, timeout=PATIENCE, check=False)
    return run.returncode, replies(run.stdout), run.stderr.decode()


def errors(found):
    return [(reply["id"], reply["error"]["code"]) for reply in found if "error" in reply]


def opening(uri, text):
    return message("textDocument/didOpen", {"textDocument": {"uri": uri, "version": 0, "text": text}})


def hover(uri, line=0, character=0):
    return message("textDocument/hover", {"textDocument": {"uri": uri}, "position": {"line": line, "character": character}},
                   id="hover")


@pytest.mark.parametrize("pieces, status", [
    ([START, END], 0), ([START, message("shutdown", id=1)], 0), ([START, message("exit"), END], 1), ([START], 1),
    ([message("exit")], 1), ([], 1)], ids=range(6))
def test_the_status_is_0_only_after_shutdown(pieces, status):
    assert serve(*pieces)[::2] == (status, "")


def test_requests_out_of_turn_and_unknown_ones_get_errors_and_notifications_nothing(tmp_path):
    uri = (tmp_path / "web.service").as_uri()
    status, found, _ = serve(
        message("shutdown", id=1), opening(uri, MISTYPED), message("initialize", {}, id=2), START,
        message("initialize", {"capabilities": {}}, id=3), message("$/cancelRequest", {"id": 3}), message("unknown"),
        message("$/unknown", id=4), message("textDocument/rename", id=5), message("textDocument/hover", {}, id=6),
        framed(b'{"jsonrpc": "2.0", "id": "watch", "result": null}'), hover(uri),
        message("shutdown", id=7), message("textDocument/hover", id=8), message("exit"))
    assert errors(found) == [(1, -32002), (2, -32602), (3, -32600), (4, -32601), (5, -32601), (6, -32602), (8, -32600)]
    assert [reply["id"] for reply in found if "error" not in reply] == [0, "hover", 7] and status == 0


@pytest.mark.parametrize("body, code", [
    (b"", -32700), (b'{"jsonrpc": "2.0", "meth', -32700), (b'"\xff"', -32700), (b'"\\ud800"', -32700),
    (b"[" * 1_000_000, -32700), (b'{"a":' * 100_000, -32700), (b"[]", -32600), (b"1", -32600), (b'{"method": "a"}', -32600),
    (b'{"jsonrpc": "2.0", "method": "a", "id": 1e-}', -32600), (b" " * LIMIT, -32700), (b" " * (LIMIT + 1), -32600)],
    ids=range(12))
def test_the_server_goes_on_after_a_bad_message(body, code):
    status, found, _ = serve(START, framed(body), END)
    assert (status, errors(found), found[-1]["id"]) == (0, [(None, code)], "end")


@pytest.mark.parametrize("tail, cause", [
    (b"Content-Length: 9\r\n\r\n{", "ends inside"), (b"Content-Le", "ends inside"),
    (b"Content-Length: 9223372036854775807\r\n\r\n{", "ends inside"), (b"a" * 100_000, "longer than 4096"),
    (b"Content-Length: -1\r\n\r\n", "Content-Length"), (b"Content-Length: " + b"9" * 30 + b"\r\n\r\n", "Content-Length"),
    (b"Content-Type: a\r\n\r\n{}", "Content-Length")], ids=range(7))
def test_a_broken_frame_ends_the_server_with_its_cause(tail, cause):
    status, _, said = serve(START, tail)
    assert status == 1 and cause in said


def test_headers_may_have_any_case_and_a_content_type():
    assert serve(b"Content-Type: application/vscode-jsonrpc; charset=utf-8\r\n" + START.replace(b"-Length", b"-length"),
                 END)[0] == 0


def test_an_oversized_message_is_not_kept_in_memory():
    size = 512 << 20
    with subprocess.Popen([PROGRAM, "lsp"], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as server:
        resource.prlimit(server.pid, resource.RLIMIT_DATA, (size // 2, size // 2))
        server.stdin.write(START + b"Content-Length: %d\r\n\r\n" % size)
        for _ in range(size >> 20):
            server.stdin.write(bytes(1 << 20))
        found = replies(server.communicate(END, PATIENCE)[0])
    assert (server.returncode, errors(found)) == (0, [(None, -32600)])
    assert str(LIMIT) in found[2]["params"]["message"]


def test_changes_that_queue_up_are_linted_once(tmp_path):
    uri = (tmp_path / "web.service").as_uri()
    changes = [message("textDocument/didChange", {"textDocument": {"uri": uri, "version": version},
                                                  "contentChanges": [{"text": f"{SERVICE}Key{version}=1\n"}]})
               for version in range(1, 1001)]
    found = serve(START, opening(uri, SERVICE), *changes, hover(uri), END)[1]
    [published] = [reply["params"] for reply in found if "method" in reply]
    assert published["version"] == 1000 and "Key1000" in str(published)


def test_a_change_of_a_range_is_refused_and_hover_is_plain_text_unless_the_editor_shows_markdown(tmp_path):
    uri = (tmp_path / "web.service").as_uri()
    change = message("textDocument/didChange", {"textDocument": {"uri": uri}, "contentChanges": [{"range": {}, "text": ""}]})
    found = serve(START, opening(uri, SERVICE), change, hover(uri, 1, 1), END)[1]
    assert "whole texts" in found[1]["params"]["message"]
    assert found[-2]["result"]["contents"]["value"].startswith("ExecStart= in [Service]")


def test_every_request_with_odd_parameters_is_answered(tmp_path):
    dice = random.Random(36)
    uris = [(tmp_path / name).as_uri() + tail
            for name in ("a.service", "fleet.yaml", ".imagegen.yaml", "a.service.d/b.conf") for tail in ("", "%", "%00", "%ff")]
    uris = uris[::4] * 8 + uris + [tmp_path.as_uri(), "untitled:1", "", None, 1, tmp_path.as_uri() + "/a" * 5000]
    numbers = [0, 1, 2, 3, 5, 8] * 4 + [-1, 2**63 - 1, 2**64, 1.5, "1", None]
    words = ["[Service]\n", "[Unit]\n", "After", "=", "%", "\\\n", "\r", "\n", "😀", "\ufeff", "\0", "a: ", "[", "{", " ", "#"]
    pieces = [START]
    for number in range(1, 601):
        document = {"uri": dice.choice(uris), "text": "".join(dice.choices(words, k=dice.randrange(12)))}
        start, end = ({"line": dice.choice(numbers), "character": dice.choice(numbers)} for _ in range(2))
        method = dice.choice(["hover", "completion", "definition", "codeAction"])
        pieces += [message("textDocument/didOpen", {"textDocument": document}),
                   message("textDocument/" + method,
                           {"textDocument": document, "position": start, "range": {"start": start, "end": end}}, id=number),
                   message("textDocument/didClose", {"textDocument": document})]
    status, found, said = serve(*pieces, END)
    assert (status, said) == (0, "")
    assert [reply["id"] for reply in found if "id" in reply] == [*range(601), "end"]

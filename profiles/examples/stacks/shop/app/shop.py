"""Answers every request with the number of items in the database."""

import contextlib
import os
import pathlib
from collections.abc import Callable
from typing import Any

import psycopg2  # type: ignore[import-untyped]


def query(statement: str) -> Any:
    password = pathlib.Path(os.environ["DB_PASSWORD_FILE"]).read_text().strip()
    link = psycopg2.connect(os.environ["DB_URL"], password=password, connect_timeout=2)
    with contextlib.closing(link), link, link.cursor() as cursor:
        cursor.execute(statement)
        return cursor.fetchone()[0] if cursor.description else None


def app(request: dict[str, Any], respond: Callable[..., object]) -> list[bytes]:
    try:
        status, body = "200 OK", f"{query('select count(title) from items')} items\n"
    except psycopg2.Error as error:
        status, body = "503 Service Unavailable", str(error)
    respond(status, [("Content-Type", "text/plain")])
    return [body.encode()]

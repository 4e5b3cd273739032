"""Runs whenever the app changes, so each statement must be safe to repeat."""

from shop import query

query("create table if not exists items (title text)")

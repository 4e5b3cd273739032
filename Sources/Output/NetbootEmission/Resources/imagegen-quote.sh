#!/bin/sh
# imagegen-quote TEXT: prints a sentence as the value of a report. Written by imagegen.
# Web servers limit a request's length. A long text loses whole clauses, as half a command could erase the wrong sectors.
printf %s "$1" | od -A n -v -t u1 | awk '
  {
    for (i = 1; i <= NF; i++) {
      character = $i < 128 ? sprintf("%c", $i + 0) : ""
      text = text (character ~ "[A-Za-z0-9._:,/-]" ? character : $i == 32 ? "+" : sprintf("%%%02X", $i))
      if (character == ";" && length(text) <= 2000) clauses = length(text)
    }
  }
  END { print (length(text) <= 2000 ? text : substr(text, 1, clauses ? clauses : 2000) "+...") }'

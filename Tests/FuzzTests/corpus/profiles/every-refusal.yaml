%YAML 1.1
---
a: &x !!str b
c: *x
<<: {d: e}
a: f
[g]: h
"": i
...
---
j: "\x41\u00e9\U0001F600\\\
  k"

service: mixed
description: Waits
program: {wait: {source: payloads/wait}}
command: [{program: wait}]

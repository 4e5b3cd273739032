service: mixed
description: Waits
program:
  wait: {payload: payloads/wait, sha256: 4c470e8c8274c760bb0dc82d256c3d6cdf063b1a52d2a63e0e5f92e7b4668011}
command: [{program: wait}]

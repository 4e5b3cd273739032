node: node01
addresses: {lan: 10.77.0.11}
services: [client, follower, hopeful, packaged, plain, report, slow, workers]

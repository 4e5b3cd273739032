role: server
services: [store, web, db]

service: box
container: {from: "registry.example/box:1"}

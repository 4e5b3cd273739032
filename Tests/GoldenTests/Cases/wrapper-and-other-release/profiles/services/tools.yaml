service: tools
packages: [vendor-tools]
repositories:
  vendor: {url: "https://apt.my.example", suite: bookworm-vendor, key: keys/vendor.asc}

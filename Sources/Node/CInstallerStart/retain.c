#include "CInstallerStart.h"

#ifdef IMAGEGEN_WRAPS_RETAIN
#include <stdint.h>

// The compiler declares that these two return their argument, and on aarch64 it goes on with what they return. Those of
// Embedded Swift 6.3 return it without its tag bits, which turns a short string into a wild pointer
// (https://github.com/swiftlang/swift/pull/91151). scripts/packaging/build-aarch64 has the linker lead all calls here.

void *__real_swift_bridgeObjectRetain(void *object);
void *__real_swift_bridgeObjectRetain_n(void *object, uint32_t count);

void *__wrap_swift_bridgeObjectRetain(void *object) {
  __real_swift_bridgeObjectRetain(object);
  return object;
}

void *__wrap_swift_bridgeObjectRetain_n(void *object, uint32_t count) {
  __real_swift_bridgeObjectRetain_n(object, count);
  return object;
}
#endif

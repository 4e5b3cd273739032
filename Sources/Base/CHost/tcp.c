#define _GNU_SOURCE
#include "CHost.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

int linux_begin_connection(const char *address, uint16_t port) {
  union {
    struct sockaddr any;
    struct sockaddr_in four;
    struct sockaddr_in6 six;
  } place = {.six = {.sin6_family = AF_INET6, .sin6_port = htons(port)}};
  if (inet_pton(AF_INET6, address, &place.six.sin6_addr) != 1) {
    place.four = (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons(port)};
    if (inet_pton(AF_INET, address, &place.four.sin_addr) != 1) return -EINVAL;
  }
  int number = socket(place.any.sa_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  if (number < 0) return -errno;
  if (connect(number, &place.any, sizeof place) == 0 || errno == EINPROGRESS) return number;
  int error = -errno;
  close(number);
  return error;
}

bool linux_is_connected(int socket) {
  struct sockaddr_storage peer;
  socklen_t size = sizeof peer;
  return getpeername(socket, (struct sockaddr *)&peer, &size) == 0;
}

int linux_listen(uint16_t port) {
  int number = socket(AF_INET, SOCK_STREAM, 0), yes = 1;
  if (number < 0) return -errno;
  struct sockaddr_in place = {.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
  if (setsockopt(number, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) == 0 &&
      bind(number, (struct sockaddr *)&place, sizeof place) == 0 && listen(number, SOMAXCONN) == 0)
    return number;
  int error = -errno;
  close(number);
  return error;
}

// One direction of a connection. Each has a thread, and descriptors of its own.
struct direction {
  int from, to;
};

static void carry(void *context) {
  struct direction *direction = context;
  char bytes[65536];
  ssize_t size;
  while ((size = read(direction->from, bytes, sizeof bytes)) > 0 &&
         send(direction->to, bytes, (size_t)size, MSG_NOSIGNAL) == size) {
  }
  // An orderly end is passed on, and the answer may still come. A failure ends the other direction too.
  shutdown(direction->to, size == 0 ? SHUT_WR : SHUT_RDWR);
  if (size != 0) shutdown(direction->from, SHUT_RDWR);
  close(direction->from);
  close(direction->to);
  free(direction);
}

static bool start_carrying(int from, int to) {
  struct direction *direction = malloc(sizeof *direction);
  if (!direction) return false;
  *direction = (struct direction){.from = dup(from), .to = dup(to)};
  if (direction->from >= 0 && direction->to >= 0 && linux_start_thread(carry, direction) == 0) return true;
  close(direction->from);
  close(direction->to);
  free(direction);
  return false;
}

int linux_relay(int listener, const char *address, uint16_t port) {
  for (;;) {
    int near = accept4(listener, NULL, NULL, SOCK_CLOEXEC);
    if (near < 0 && (errno == EINTR || errno == ECONNABORTED)) continue;
    if (near < 0) return -errno;
    // Reading and writing wait until the connection is made.
    int far = linux_begin_connection(address, port);
    if (far < 0 || fcntl(far, F_SETFL, 0) < 0 || !start_carrying(near, far) || !start_carrying(far, near))
      shutdown(near, SHUT_RDWR);
    if (far >= 0) close(far);
    close(near);
  }
}

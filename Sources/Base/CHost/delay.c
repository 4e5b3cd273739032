#define _GNU_SOURCE
#include "CHost.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

enum { LARGEST_PACKET = 65536, PACKETS_AT_ONCE = 256 };

struct packet {
  struct packet *next;
  int64_t due;
  size_t size;
  unsigned char bytes[];
};

// The oldest first. TCP's windows bound its length.
struct queue {
  struct packet *first, **end;
};

static int take(int tun, struct queue *queue, int64_t due) {
  static unsigned char bytes[LARGEST_PACKET];
  for (int count = 0; count < PACKETS_AT_ONCE; count++) {
    ssize_t size = read(tun, bytes, sizeof bytes);
    if (size < 0) return errno == EAGAIN || errno == EINTR ? 0 : -errno;
    struct packet *packet = malloc(sizeof *packet + (size_t)size);
    if (!packet) return 0;
    *packet = (struct packet){.due = due, .size = (size_t)size};
    memcpy(packet->bytes, bytes, packet->size);
    *queue->end = packet;
    queue->end = &packet->next;
  }
  return 0;
}

// What the device does not take is lost, as on a cable.
static void give_back(int tun, struct queue *queue, int64_t now) {
  while (queue->first && queue->first->due <= now) {
    struct packet *packet = queue->first;
    if (!(queue->first = packet->next)) queue->end = &queue->first;
    (void)!write(tun, packet->bytes, packet->size);
    free(packet);
  }
}

int linux_delay_packets(const char *device, int32_t milliseconds) {
  int tun = open("/dev/net/tun", O_RDWR | O_NONBLOCK | O_CLOEXEC);
  if (tun < 0) return -errno;
  struct ifreq request = {.ifr_flags = IFF_TUN | IFF_NO_PI};
  strncpy(request.ifr_name, device, IFNAMSIZ - 1);
  int error = ioctl(tun, TUNSETIFF, &request) < 0 ? -errno : 0;
  struct queue queue = {.end = &queue.first};
  while (error == 0) {
    int64_t now = linux_milliseconds();
    give_back(tun, &queue, now);
    struct pollfd watched = {.fd = tun, .events = POLLIN};
    if (poll(&watched, 1, queue.first ? (int)(queue.first->due - now) : -1) > 0)
      error = take(tun, &queue, linux_milliseconds() + milliseconds);
  }
  give_back(tun, &queue, INT64_MAX);
  close(tun);
  return error == -EBADFD || error == -EFAULT ? 0 : error;
}

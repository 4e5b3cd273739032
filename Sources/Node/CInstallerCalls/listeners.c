#include "CInstallerCalls.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>

// Adds the listeners of one address family to the `found` ones, and returns the new total or a negated errno.
static long list_family(int netlink, uint8_t family, struct node_listener *listeners, size_t count, long found) {
  struct {
    struct nlmsghdr header;
    struct inet_diag_req_v2 filter;
  } request = {
      {.nlmsg_len = sizeof request, .nlmsg_type = SOCK_DIAG_BY_FAMILY, .nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP},
      {.sdiag_family = family, .sdiag_protocol = IPPROTO_TCP, .idiag_states = 1 << TCP_LISTEN},
  };
  if (write(netlink, &request, sizeof request) < 0) return -errno;
  for (;;) {
    // The kernel sends at most 32 KiB at once.
    struct nlmsghdr buffer[(32 << 10) / sizeof(struct nlmsghdr)];
    ssize_t size = read(netlink, buffer, sizeof buffer);
    if (size <= 0) return size < 0 ? -errno : -EIO;
    for (struct nlmsghdr *message = buffer; NLMSG_OK(message, size); message = NLMSG_NEXT(message, size)) {
      if (message->nlmsg_type == NLMSG_DONE || message->nlmsg_type == NLMSG_ERROR) {
        // Both messages begin with zero or a negated errno.
        int error = *(int *)NLMSG_DATA(message);
        return error < 0 ? error : found;
      }
      const struct inet_diag_msg *entry = NLMSG_DATA(message);
      if ((size_t)found < count) {
        listeners[found] = (struct node_listener){
            .inode = entry->idiag_inode, .port = ntohs(entry->id.idiag_sport), .is_ipv6 = family == AF_INET6};
        memcpy(listeners[found].address, entry->id.idiag_src, sizeof listeners[found].address);
      }
      found++;
    }
  }
}

long node_list_listeners(struct node_listener *listeners, size_t count) {
  int netlink = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
  if (netlink < 0) return -errno;
  long found = list_family(netlink, AF_INET, listeners, count, 0);
  if (found >= 0) found = list_family(netlink, AF_INET6, listeners, count, found);
  close(netlink);
  return found;
}

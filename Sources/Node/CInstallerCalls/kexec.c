#define _GNU_SOURCE
#include "CInstallerCalls.h"

#include <errno.h>
#include <linux/reboot.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

int node_load_kernel(int kernel, int initrd, const char *line) {
  return syscall(SYS_kexec_file_load, (long)kernel, (long)initrd, strlen(line) + 1, line, 0L) < 0 ? -errno : 0;
}

int node_start_kernel(void) {
  syscall(SYS_reboot, LINUX_REBOOT_MAGIC1, LINUX_REBOOT_MAGIC2, LINUX_REBOOT_CMD_KEXEC, NULL);
  return -errno;
}

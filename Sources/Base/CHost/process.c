#define _GNU_SOURCE
#include "CHost.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <termios.h>
#include <time.h>
#include <unistd.h>

int64_t linux_milliseconds(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

int linux_random(void *buffer, size_t count) {
  for (size_t done = 0; done < count;) {
    long given = getrandom((char *)buffer + done, count - done, 0);
    if (given >= 0) done += (size_t)given;
    else if (errno != EINTR) return -errno;
  }
  return 0;
}

bool linux_is_terminal(int descriptor) { return isatty(descriptor) == 1; }

void linux_hold_streams(void) {
  // The lowest free number is taken, so the order matters.
  for (int stream = 0; stream < 3; stream++)
    if (fcntl(stream, F_GETFD) < 0 && open("/dev/null", stream == 2 ? O_WRONLY : O_RDONLY) < 0) return;
}

long linux_write_quiet(int descriptor, const void *bytes, size_t count) {
  sigset_t pipe, before, pending;
  sigemptyset(&pipe);
  sigaddset(&pipe, SIGPIPE);
  sigpending(&pending);
  bool was_pending = sigismember(&pending, SIGPIPE);
  if (pthread_sigmask(SIG_BLOCK, &pipe, &before) != 0) return -EINVAL;
  long written = linux_write(descriptor, bytes, count);
  // A reader that goes in the middle of a write raises the signal too, although a part was written.
  if (written != (long)count && !was_pending) {
    struct timespec none = {0, 0};
    while (sigtimedwait(&pipe, NULL, &none) < 0 && errno == EINTR) {
    }
  }
  pthread_sigmask(SIG_SETMASK, &before, NULL);
  return written;
}

long linux_read_hidden(int descriptor, const char *prompt, void *buffer, size_t capacity) {
  struct termios shown, hidden;
  if (tcgetattr(descriptor, &shown) < 0) return -errno;
  hidden = shown;
  // Ctrl-C is a character here: as a signal it would leave the terminal without echo.
  hidden.c_lflag &= ~(tcflag_t)(ECHO | ICANON | ISIG);
  hidden.c_cc[VMIN] = 1;
  hidden.c_cc[VTIME] = 0;
  if (tcsetattr(descriptor, TCSAFLUSH, &hidden) < 0) return -errno;
  // Only now: what is typed or pasted before would be shown, and then dropped.
  linux_write_quiet(STDERR_FILENO, prompt, strlen(prompt));
  unsigned char *line = buffer, next = 0;
  long count = 0;
  for (;;) {
    ssize_t given = read(descriptor, &next, 1);
    if (given < 0 && errno == EINTR) continue;
    if (given <= 0 || next == 3 || (next == 4 && count == 0)) {
      count = -EINTR;
      break;
    }
    if (next == '\n' || next == '\r' || next == 4) break;
    if (next == 127 || next == 8) count -= count > 0;
    else if (next == 21) count = 0;
    else if ((size_t)count < capacity) line[count++] = next;
  }
  tcsetattr(descriptor, TCSAFLUSH, &shown);
  if (next == 3) {
    // Now it does what it does at any other moment. The threads of tasks block signals.
    sigset_t interrupt, before;
    sigemptyset(&interrupt);
    sigaddset(&interrupt, SIGINT);
    pthread_sigmask(SIG_UNBLOCK, &interrupt, &before);
    raise(SIGINT);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
  }
  return count;
}

// What this process may use, not what the machine has: containers and taskset count.
int64_t linux_seconds(void) { return (int64_t)time(NULL); }

int linux_processors(void) {
  cpu_set_t set;
  if (sched_getaffinity(0, sizeof set, &set) < 0) return 1;
  int count = CPU_COUNT(&set);
  return count < 1 ? 1 : count;
}

int linux_process(void) { return getpid(); }

uint32_t linux_user(void) { return geteuid(); }

const char *linux_environment(const char *name) { return getenv(name); }

const char *linux_error_text(int number) {
#ifdef __GLIBC__
  const char *text = strerrordesc_np(number);  // never translated
#else
  const char *text = strerror(number);
#endif
  return text ? text : "unknown error";
}

const int32_t linux_EAGAIN = EAGAIN, linux_EEXIST = EEXIST, linux_EFBIG = EFBIG, linux_EILSEQ = EILSEQ,
              linux_EINTR = EINTR, linux_EINVAL = EINVAL, linux_EISDIR = EISDIR, linux_ELOOP = ELOOP,
              linux_ENOENT = ENOENT, linux_ENOSPC = ENOSPC, linux_ENOSYS = ENOSYS, linux_ENOTDIR = ENOTDIR,
              linux_EOPNOTSUPP = EOPNOTSUPP, linux_EPIPE = EPIPE, linux_ETIMEDOUT = ETIMEDOUT, linux_EXDEV = EXDEV;

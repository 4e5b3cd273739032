#define _GNU_SOURCE
#include "CHost.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

extern char **environ;

bool linux_is_abandoned(int descriptor) {
  struct pollfd wait = {.fd = descriptor};
  return poll(&wait, 1, 0) > 0 && (wait.revents & (POLLERR | POLLHUP));
}

void linux_allow_many_files(void) {
  struct rlimit limit;
  if (getrlimit(RLIMIT_NOFILE, &limit) < 0) return;
  limit.rlim_cur = limit.rlim_max;
  setrlimit(RLIMIT_NOFILE, &limit);
}

int linux_pipe(int *reader, int *writer) {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) < 0) return -errno;
  *reader = ends[0];
  *writer = ends[1];
  return 0;
}

// The program that gets this one's signals, or 0; and the last signal, for a program that starts after it.
static _Atomic int foreground, last_signal;

static void pass_on(int signal) {
  int error = errno;
  last_signal = signal;
  int process = foreground;
  if (process) kill(process, signal);
  errno = error;
}

int linux_run_in_foreground(const char *program, char *const *arguments) {
  posix_spawnattr_t attributes;
  sigset_t none;
  sigemptyset(&none);
  int error = posix_spawnattr_init(&attributes);
  if (error) return -error;
  // For good: a signal to the whole group may end the program before it reaches this one, which has yet to tidy up.
  const int signals[] = {SIGHUP, SIGINT, SIGQUIT, SIGTERM};
  struct sigaction action = {.sa_handler = pass_on, .sa_flags = SA_RESTART}, former;
  sigemptyset(&action.sa_mask);
  for (int index = 0; index < 4; index++)
    if (sigaction(signals[index], NULL, &former) == 0 && former.sa_handler != SIG_IGN)
      sigaction(signals[index], &action, NULL);
  pid_t process = 0;
  // The threads of tasks block signals, and a program would inherit that.
  error = posix_spawnattr_setsigmask(&attributes, &none);
  if (!error) error = posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK);
  if (!error) error = posix_spawn(&process, program, NULL, &attributes, arguments, environ);
  posix_spawnattr_destroy(&attributes);
  if (error) return -error;

  foreground = process;
  if (last_signal) kill(process, last_signal);
  // Not reaped yet, so that no other process gets its number while signals are passed on.
  siginfo_t end = {0};
  do error = waitid(P_PID, (id_t)process, &end, WEXITED | WNOWAIT) < 0 ? errno : 0;
  while (error == EINTR);
  foreground = 0;
  waitpid(process, NULL, WNOHANG);
  if (error) return -error;
  return end.si_code == CLD_EXITED ? end.si_status : 128 + end.si_status;
}

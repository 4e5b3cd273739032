#define _GNU_SOURCE
#include "CHost.h"
#include "children.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <spawn.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

extern char **environ;

enum { SLICE = 100 };

// A pipe whose ends are above 2: a process started without standard streams must not have them
// overwritten while the child's are put in place.
static int make_pipe(int ends[2]) {
  int low[2];
  if (pipe2(low, O_CLOEXEC) < 0) return -errno;
  int error = 0;
  for (int index = 0; index < 2; index++) {
    ends[index] = fcntl(low[index], F_DUPFD_CLOEXEC, 3);
    if (ends[index] < 0) error = -errno;
    close(low[index]);
  }
  return error;
}

static void close_all(int pipes[3][2]) {
  for (int index = 0; index < 6; index++)
    if (pipes[index / 2][index % 2] >= 0) close(pipes[index / 2][index % 2]);
}

static int start(pid_t *process, const char *program, char *const *arguments, char *const *environment,
                 const char *folder, int pipes[3][2]) {
  posix_spawn_file_actions_t actions;
  posix_spawnattr_t attributes;
  sigset_t none, defaults;
  sigemptyset(&none);
  sigemptyset(&defaults);
  sigaddset(&defaults, SIGPIPE);
  int error = posix_spawn_file_actions_init(&actions);
  if (error) return -error;
  error = posix_spawnattr_init(&attributes);
  if (error) {
    posix_spawn_file_actions_destroy(&actions);
    return -error;
  }
  error = posix_spawn_file_actions_adddup2(&actions, pipes[0][0], 0);
  if (!error) error = posix_spawn_file_actions_adddup2(&actions, pipes[1][1], 1);
  if (!error) error = posix_spawn_file_actions_adddup2(&actions, pipes[2][1], 2);
  if (!error && folder) error = posix_spawn_file_actions_addchdir_np(&actions, folder);
  if (!error) error = posix_spawnattr_setsigmask(&attributes, &none);
  if (!error) error = posix_spawnattr_setsigdefault(&attributes, &defaults);
  if (!error) error = posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
  // A program that was written a moment ago is busy for as long as the child of another thread, between its fork and its
  // exec, still has the file open: a matter of milliseconds.
  for (int attempt = 0; !error; attempt++) {
    error = posix_spawn(process, program, &actions, &attributes, arguments, environment ? environment : environ);
    if (error != ETXTBSY || attempt == 50) break;
    error = 0;
    nanosleep(&(struct timespec){.tv_nsec = 5 * 1000 * 1000}, NULL);
  }
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&actions);
  return -error;
}

int linux_spawn(struct linux_child *child, const char *program, char *const *arguments, char *const *environment,
                const char *folder) {
  int pipes[3][2] = {{-1, -1}, {-1, -1}, {-1, -1}};
  int error = 0;
  for (int index = 0; index < 3 && error == 0; index++) error = make_pipe(pipes[index]);
  pid_t process = 0;
  if (error == 0) error = start(&process, program, arguments, environment, folder, pipes);
  if (error < 0) {
    close_all(pipes);
    return error;
  }
  close(pipes[0][0]);
  close(pipes[1][1]);
  close(pipes[2][1]);
  fcntl(pipes[0][1], F_SETFL, O_NONBLOCK);
  fcntl(pipes[1][0], F_SETFL, O_NONBLOCK);
  fcntl(pipes[2][0], F_SETFL, O_NONBLOCK);
  note_child(process);
  child->process = process;
  child->exit = (int)syscall(SYS_pidfd_open, process, 0);
  child->input = pipes[0][1];
  child->output = pipes[1][0];
  child->errors = pipes[2][0];
  return 0;
}

bool linux_child_has_ended(const struct linux_child *child) {
  siginfo_t information = {0};
  return waitid(P_PID, (id_t)child->process, &information, WEXITED | WNOHANG | WNOWAIT) == 0 && information.si_pid != 0;
}

int linux_child_wait(const struct linux_child *child, int source, int64_t milliseconds) {
  struct pollfd waits[5] = {{.fd = source < 0 ? child->input : -1, .events = POLLOUT},
                            {.fd = child->output, .events = POLLIN},
                            {.fd = child->errors, .events = POLLIN},
                            {.fd = child->exit, .events = POLLIN},
                            {.fd = source, .events = POLLIN}};
  // Kernels before 5.3 have no descriptor of a process; there its end is looked for now and then.
  bool blind = child->exit < 0;
  int limit = milliseconds > 1000000 ? 1000000 : milliseconds < 0 ? 0 : (int)milliseconds;
  int count = poll(waits, 5, blind && limit > SLICE ? SLICE : limit);
  if (count < 0) return errno == EINTR ? 0 : -errno;
  int ready = 0;
  for (int index = 0; index < 5; index++)
    if (waits[index].revents) ready |= 1 << index;
  if (blind && linux_child_has_ended(child)) ready |= LINUX_EXIT;
  return ready;
}

const int32_t linux_EBADF = EBADF;

int linux_seek(int descriptor, int64_t offset) { return lseek(descriptor, offset, SEEK_SET) < 0 ? -errno : 0; }

void linux_child_signal(const struct linux_child *child, int signal) { kill(child->process, signal); }

int linux_replace(const char *program, char *const *arguments, char *const *variables) {
  size_t added = 0, own = 0;
  while (variables[added]) added++;
  while (environ[own]) own++;
  char *all[added + own + 1];
  memcpy(all, variables, added * sizeof *all);
  memcpy(all + added, environ, (own + 1) * sizeof *all);
  execve(program, arguments, all);
  return -errno;
}

const int32_t linux_SIGHUP = SIGHUP, linux_SIGINT = SIGINT, linux_SIGTERM = SIGTERM;

// A pipe and no signalfd(2): signals come to whichever thread of the program does not hold them back.
static int caught = -1;

static void catch (int signal) {
  int error = errno;
  unsigned char number = (unsigned char)signal;
  if (write(caught, &number, 1) < 0) errno = error;
  errno = error;
}

int linux_catch_signals(void) {
  int ends[2];
  int error = make_pipe(ends);
  if (error < 0) return error;
  fcntl(ends[0], F_SETFL, O_NONBLOCK);
  fcntl(ends[1], F_SETFL, O_NONBLOCK);
  caught = ends[1];
  struct sigaction action = {.sa_handler = catch, .sa_flags = SA_RESTART};
  sigemptyset(&action.sa_mask);
  const int signals[] = {SIGHUP, SIGINT, SIGTERM};
  for (int index = 0; index < 3; index++)
    if (sigaction(signals[index], &action, NULL) < 0) return -errno;
  return ends[0];
}

void linux_release_signals(int descriptor) {
  const int signals[] = {SIGHUP, SIGINT, SIGTERM};
  for (int index = 0; index < 3; index++) signal(signals[index], SIG_DFL);
  linux_pass_on_signals();
  close(caught);
  close(descriptor);
  caught = -1;
}

int linux_next_signal(int descriptor) {
  unsigned char number = 0;
  return read(descriptor, &number, 1) == 1 ? number : 0;
}

int linux_wait_readable(const int32_t *descriptors, int count, int milliseconds, uint64_t *ready) {
  struct pollfd waits[64];
  *ready = 0;
  if (count > 64) return -EINVAL;
  for (int index = 0; index < count; index++)
    waits[index] = (struct pollfd){.fd = descriptors[index], .events = POLLIN};
  int found = poll(waits, (nfds_t)count, milliseconds);
  if (found < 0) return errno == EINTR ? 0 : -errno;
  for (int index = 0; index < count; index++)
    if (waits[index].revents) *ready |= UINT64_C(1) << index;
  return 0;
}

void linux_child_kill(const struct linux_child *child) { kill(child->process, SIGKILL); }

int linux_child_reap(struct linux_child *child) {
  int status = 0;
  pid_t ended;
  // Until it is reaped, no other process can get its number.
  siginfo_t end;
  while (waitid(P_PID, (id_t)child->process, &end, WEXITED | WNOWAIT) < 0 && errno == EINTR) continue;
  forget_child(child->process);
  do ended = waitpid(child->process, &status, 0);
  while (ended < 0 && errno == EINTR);
  int error = ended < 0 ? -errno : 0;
  int *descriptors[] = {&child->exit, &child->input, &child->output, &child->errors};
  for (int index = 0; index < 4; index++) {
    if (*descriptors[index] >= 0) close(*descriptors[index]);
    *descriptors[index] = -1;
  }
  if (error < 0) return error;
  return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
}

int linux_is_program(const char *path) {
  struct stat found;
  return stat(path, &found) == 0 && S_ISREG(found.st_mode) && access(path, X_OK) == 0;
}

void linux_wait_writable(int descriptor) {
  struct pollfd wait = {.fd = descriptor, .events = POLLOUT};
  poll(&wait, 1, -1);
}

int linux_copy_descriptor(int descriptor) {
  int copy = fcntl(descriptor, F_DUPFD_CLOEXEC, 3);
  return copy < 0 ? -errno : copy;
}

void linux_pause(int milliseconds) { poll(NULL, 0, milliseconds); }

struct errand {
  void (*body)(void *);
  void *context;
};

static void *run_errand(void *pointer) {
  struct errand errand = *(struct errand *)pointer;
  free(pointer);
  errand.body(errand.context);
  return NULL;
}

int linux_start_thread(void (*body)(void *), void *context) {
  struct errand *errand = malloc(sizeof *errand);
  if (!errand) return -ENOMEM;
  *errand = (struct errand){body, context};
  pthread_attr_t attributes;
  pthread_t thread;
  pthread_attr_init(&attributes);
  pthread_attr_setdetachstate(&attributes, PTHREAD_CREATE_DETACHED);
  // There may be hundreds, which only wait.
  pthread_attr_setstacksize(&attributes, 256 << 10);
  int error = pthread_create(&thread, &attributes, run_errand, errand);
  pthread_attr_destroy(&attributes);
  if (error) free(errand);
  return -error;
}

struct thread_group {
  int count;
  struct errand errand;
};

// Each thread starts the next one before it does its own part, and then waits for it.
static void *run_thread_group(void *pointer) {
  struct thread_group rest = *(struct thread_group *)pointer;
  pthread_t next;
  bool has_next = --rest.count > 0 && pthread_create(&next, NULL, run_thread_group, &rest) == 0;
  rest.errand.body(rest.errand.context);
  if (has_next) pthread_join(next, NULL);
  return NULL;
}

void linux_run_on_threads(int count, void (*body)(void *), void *context) {
  run_thread_group(&(struct thread_group){count, {body, context}});
}

// When the first signal came; 0 before that.
static _Atomic int64_t interrupted;

static void count_interruption(int signal) {
  // timeout(1) sends its signal to the program and then to its group, which is one request.
  int64_t first = 0, now = linux_milliseconds();
  if (atomic_compare_exchange_strong(&interrupted, &first, now) || now - first < 100) return;
  linux_end_children();
  _exit(128 + signal);
}

int linux_count_interruptions(void) {
  struct sigaction action = {.sa_handler = count_interruption, .sa_flags = SA_RESTART};
  sigemptyset(&action.sa_mask);
  const int signals[] = {SIGHUP, SIGINT, SIGTERM};
  for (int index = 0; index < 3; index++)
    if (sigaction(signals[index], &action, NULL) < 0) return -errno;
  return 0;
}

int linux_interruptions(void) { return interrupted != 0; }

#define _GNU_SOURCE
#include "CInstallerCalls.h"

#include <arpa/inet.h>
#ifdef __x86_64__
#include <cpuid.h>
#endif
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/timex.h>
#include <sys/utsname.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define DEFAULT_PATH "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/run/current-system/sw/bin"

static int argument_count;
static char **arguments;

// glibc gives a program's words to its constructors, in static programs too; Embedded Swift has no CommandLine.
__attribute__((constructor)) static void keep_arguments(int count, char **words) {
  argument_count = count;
  arguments = words;
}

#ifdef __x86_64__
static bool has(unsigned bits, unsigned wanted) { return (bits & wanted) == wanted; }
#endif

int node_processor_level(void) {
#ifdef __x86_64__
  unsigned a, b, features, more, extended, unused, enabled = 0;
  if (!__get_cpuid(1, &a, &b, &features, &unused)) return 1;
  if (!__get_cpuid(0x80000001, &a, &b, &extended, &unused)) return 1;
  if (!__get_cpuid_count(7, 0, &a, &more, &unused, &unused)) more = 0;
  // What the kernel saves of the registers when it goes from one process to another.
  if (features & bit_OSXSAVE) __asm__("xgetbv" : "=a"(enabled), "=d"(unused) : "c"(0));
  if (!has(features, bit_CMPXCHG16B | bit_POPCNT | bit_SSE3 | bit_SSE4_1 | bit_SSE4_2 | bit_SSSE3)) return 1;
  if (!has(extended, bit_LAHF_LM)) return 1;
  if (!has(features, bit_AVX | bit_F16C | bit_FMA | bit_MOVBE) || !has(extended, bit_LZCNT)) return 2;
  if (!has(more, bit_AVX2 | bit_BMI | bit_BMI2) || !has(enabled, 0x06)) return 2;
  if (!has(more, bit_AVX512F | bit_AVX512BW | bit_AVX512CD | bit_AVX512DQ | bit_AVX512VL)) return 3;
  return has(enabled, 0xe6) ? 4 : 3;
#else
  return 0;
#endif
}

int node_argument_count(void) { return argument_count; }
const char *node_argument(int index) { return arguments[index]; }
void node_exit(int status) { _exit(status); }

void node_print(int descriptor, const void *bytes, size_t count) {
  for (size_t done = 0; done < count;) {
    ssize_t written = write(descriptor, (const char *)bytes + done, count - done);
    if (written < 0 && errno == EINTR) continue;
    if (written <= 0) return;
    done += (size_t)written;
  }
}

long node_read_input(void *buffer, size_t count) {
  ssize_t got;
  do got = read(0, buffer, count);
  while (got < 0 && errno == EINTR);
  return got < 0 ? -errno : got;
}

void node_outlive_client(void) {
  signal(SIGPIPE, SIG_IGN);
  signal(SIGHUP, SIG_IGN);
  // Where the caller ignored this one, the kernel would keep no exit status.
  signal(SIGCHLD, SIG_DFL);
}

int64_t node_seconds(void) {
  struct timespec now;
  syscall(SYS_clock_gettime, CLOCK_REALTIME, &now);
  return now.tv_sec;
}

int64_t node_milliseconds(void) {
  struct timespec now;
  syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &now);
  return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

void node_pause(int64_t milliseconds) {
  struct timespec rest = {milliseconds / 1000, milliseconds % 1000 * 1000000};
  while (nanosleep(&rest, &rest) < 0 && errno == EINTR) continue;
}

int node_clock_is_set(void) {
  struct timex clock = {0};
  int state = adjtimex(&clock);
  if (state < 0) return -errno;
  return state != TIME_ERROR && (clock.status & STA_UNSYNC) == 0;
}

long node_uname(int which, char *buffer, size_t count) {
  struct utsname names;
  if (uname(&names) < 0) return -errno;
  const char *name = which == NODE_MACHINE ? names.machine : which == NODE_RELEASE ? names.release : names.nodename;
  size_t length = strlen(name);
  if (length > count) return -ERANGE;
  memcpy(buffer, name, length);
  return (long)length;
}

int node_user(void) { return (int)geteuid(); }
int node_process(void) { return (int)getpid(); }
const char *node_environment(const char *name) { return getenv(name); }
const char *node_error_text(int number) {
  // As strerror(3), without its translations.
  const char *text = strerrordesc_np(number);
  return text ? text : "an error without a name";
}

int node_random(void *buffer, size_t count) {
  return getrandom(buffer, count, 0) == (ssize_t)count ? 0 : -EIO;
}

// Becomes the program of this name, looked for as the caller's PATH says; returns only an errno.
static int become(const char *const *words, const char *folders) {
  // Nothing of the caller's environment reaches a program but the words: no LD_*, no locale.
  static char *const environment[] = {"PATH=" DEFAULT_PATH, "LC_ALL=C", "SYSTEMD_COLORS=0", "SYSTEMD_PAGER=", NULL};
  const char *name = words[0];
  size_t length = strlen(name);
  int error = ENOENT;
  char path[4096];
  if (length == 0 || length > 255) return error;
  if (name[strcspn(name, "/")]) {
    execve(name, (char *const *)words, environment);
    return errno;
  }
  for (;;) {
    size_t folder = strcspn(folders, ":");
    if (folder > 0 && folder + length + 2 <= sizeof path) {
      memcpy(path, folders, folder);
      path[folder] = '/';
      memcpy(path + folder + 1, name, length + 1);
      execve(path, (char *const *)words, environment);
      if (errno != ENOENT && errno != ENOTDIR) error = errno;
    }
    if (!folders[folder]) return error;
    folders += folder + 1;
  }
}

// Not fork(3): that runs what others of the C library want run, and needs a tenth of it.
int node_fork(void) {
  pid_t parent = getpid();
  long made = syscall(SYS_clone, SIGCHLD, 0, 0, 0, 0);
  if (made < 0) return -errno;
  if (made == 0) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    // It may have ended before it was asked to say so.
    if (getppid() != parent) _exit(1);
  }
  return (int)made;
}

bool node_join(int process) {
  int state = 0;
  while (waitpid(process, &state, 0) < 0) {
    if (errno != EINTR) return false;
  }
  return WIFEXITED(state) && WEXITSTATUS(state) == 0;
}

// In a copy of this process: becomes a program with these for its input and output, or writes an errno to `failure`.
static _Noreturn void start(const char *const *words, int input, int output, bool merges_errors, int failure) {
  sigset_t none;
  memset(&none, 0, sizeof none);
  sigprocmask(SIG_SETMASK, &none, NULL);
  signal(SIGPIPE, SIG_DFL);
  // A group of its own, so that what it starts ends with it when time is up.
  setpgid(0, 0);
  // Where this process began without standard streams, a pipe has their numbers.
  failure = fcntl(failure, F_DUPFD_CLOEXEC, 3);
  output = fcntl(output, F_DUPFD_CLOEXEC, 3);
  input = fcntl(input, F_DUPFD_CLOEXEC, 3);
  int error;
  if (dup2(input, 0) < 0 || dup2(output, 1) < 0 || (merges_errors && dup2(output, 2) < 0)) {
    error = errno;
  } else {
    const char *folders = getenv("PATH");
    error = folders ? become(words, folders) : ENOENT;
    // A unit's PATH may be shorter than a login's: NixOS names what it knows of.
    int later = become(words, DEFAULT_PATH);
    if (error == ENOENT) error = later;
  }
  node_print(failure, &error, sizeof error);
  _exit(127);
}

// A program that runs, and the ends of its pipes: -1 once they are closed.
struct program {
  pid_t process;
  int to, from, failure;
  bool has_ended;
  // Its exit status, 128 and its signal, or why neither is known.
  int status;
};

static void close_end(int *end) {
  if (*end >= 0) close(*end);
  *end = -1;
}

// Not posix_spawn(3): that needs a third of the C library. Not vfork(2): no time limit holds while it waits.
static int spawn(const char *const *words, bool merges_errors, struct program *program) {
  int in[2] = {-1, -1}, out[2] = {-1, -1}, failure[2] = {-1, -1};
  bool has_pipes = pipe2(in, O_CLOEXEC) == 0 && pipe2(out, O_CLOEXEC) == 0 && pipe2(failure, O_CLOEXEC | O_NONBLOCK) == 0;
  int made = has_pipes ? node_fork() : -errno;
  if (made == 0) start(words, in[0], out[1], merges_errors, failure[1]);
  close_end(&in[0]), close_end(&out[1]), close_end(&failure[1]);
  *program = (struct program){.process = made, .to = in[1], .from = out[0], .failure = failure[0]};
  if (made < 0) return made;
  // Nothing waits for a program that reads nothing.
  fcntl(program->to, F_SETFL, O_NONBLOCK);
  return 0;
}

static bool has_ended(struct program *program) {
  if (program->has_ended) return true;
  int state = 0;
  pid_t found = waitpid(program->process, &state, WNOHANG);
  if (found == 0) return false;
  program->status = found < 0 ? -errno : WIFEXITED(state) ? WEXITSTATUS(state) : 128 + WTERMSIG(state);
  return program->has_ended = true;
}

// Kernels before 5.3 have no descriptor of a process to wait for, so its end is looked for more and more seldom.
static bool ends_by(struct program *program, int64_t deadline) {
  for (long rest = 20000; !has_ended(program); rest = rest < 20000000 ? rest * 2 : rest) {
    if (node_milliseconds() >= deadline) return false;
    nanosleep(&(struct timespec){.tv_nsec = rest}, NULL);
  }
  return true;
}

// Feeds a program its input and reads its output, whichever it is ready for, until the program or the time ends.
static void talk(struct program *program, const char *input, size_t input_count, char *output, size_t size,
                 size_t *written, bool keeps_last, int64_t deadline) {
  for (size_t sent = 0;;) {
    if (sent == input_count) close_end(&program->to);
    if (program->to < 0 && program->from < 0) return;
    if (keeps_last && *written == size) {
      if (node_milliseconds() >= deadline) return;
      *written = size / 2;
      memmove(output, output + size - *written, *written);
    }
    bool keeps = output && *written < size;
    // What it has left running may hold the pipe for ever: only what is in there still counts.
    bool is_over = has_ended(program);
    if (is_over ? !keeps : node_milliseconds() >= deadline) return;
    struct pollfd waiting[2] = {{program->from, POLLIN, 0}, {program->to, POLLOUT, 0}};
    if (poll(waiting, 2, is_over ? 0 : 50) < 0) continue;
    if (is_over && !waiting[0].revents) return;
    if (waiting[1].revents) {
      ssize_t put = write(program->to, input + sent, input_count - sent);
      if (put > 0) sent += (size_t)put;
      // It reads no more: what it says counts.
      else if (errno != EINTR && errno != EAGAIN) sent = input_count;
    }
    if (!waiting[0].revents) continue;
    char rest[4096];
    ssize_t got = read(program->from, keeps ? output + *written : rest, keeps ? size - *written : sizeof rest);
    if (got > 0 && keeps) *written += (size_t)got;
    if (got == 0 || (got < 0 && errno != EINTR)) close_end(&program->from);
  }
}

int node_run(const char *const *words, const void *input, size_t input_count, char *output, size_t output_count,
             size_t *written, bool keeps_last, int64_t milliseconds) {
  int64_t deadline = node_milliseconds() + milliseconds;
  *written = 0;
  struct program program;
  int result = spawn(words, keeps_last, &program);
  if (result == 0) {
    talk(&program, input, input_count, output, output_count, written, keeps_last, deadline);
    if (ends_by(&program, deadline)) {
      int error;
      result = read(program.failure, &error, sizeof error) == sizeof error ? -error : program.status;
    } else {
      // It may not have come to make its group.
      kill(-program.process, SIGKILL), kill(program.process, SIGKILL);
      // One that waits for a dead disk does not even end by this.
      ends_by(&program, node_milliseconds() + 1000);
      result = -ETIMEDOUT;
    }
  }
  close_end(&program.to), close_end(&program.from), close_end(&program.failure);
  return result;
}

// A socket and where it is to lead; the socket, or why there is none.
static int open_socket(const char *address, int port, int type, struct sockaddr_storage *to, socklen_t *length) {
  memset(to, 0, sizeof *to);
  struct sockaddr_in *four = (struct sockaddr_in *)to;
  struct sockaddr_in6 *six = (struct sockaddr_in6 *)to;
  if (inet_pton(AF_INET, address, &four->sin_addr) == 1) {
    four->sin_family = AF_INET;
    four->sin_port = htons((uint16_t)port);
    *length = sizeof *four;
  } else if (inet_pton(AF_INET6, address, &six->sin6_addr) == 1) {
    six->sin6_family = AF_INET6;
    six->sin6_port = htons((uint16_t)port);
    *length = sizeof *six;
  } else {
    return -EINVAL;
  }
  int made = socket(to->ss_family, type | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  return made < 0 ? -errno : made;
}

static int wait_for(int descriptor, short events, int64_t milliseconds) {
  int64_t deadline = node_milliseconds() + milliseconds;
  for (int64_t left = milliseconds; left > 0; left = deadline - node_milliseconds()) {
    struct pollfd waiting = {descriptor, events, 0};
    if (poll(&waiting, 1, (int)(left > 1000000 ? 1000000 : left)) > 0) return 0;
  }
  return -ETIMEDOUT;
}

int node_open_stream(const char *address, int port, int64_t milliseconds) {
  struct sockaddr_storage to;
  socklen_t length;
  int connection = open_socket(address, port, SOCK_STREAM, &to, &length);
  if (connection < 0) return connection;
  int error = connect(connection, (struct sockaddr *)&to, length) < 0 ? errno : 0;
  if (error == EINPROGRESS) {
    socklen_t size = sizeof error;
    if (wait_for(connection, POLLOUT, milliseconds) < 0) error = ETIMEDOUT;
    else if (getsockopt(connection, SOL_SOCKET, SO_ERROR, &error, &size) < 0) error = errno;
  }
  if (error == 0) return connection;
  close(connection);
  return -error;
}

long node_send(int stream, const void *bytes, size_t count, int64_t milliseconds) {
  if (wait_for(stream, POLLOUT, milliseconds) < 0) return -ETIMEDOUT;
  ssize_t sent = send(stream, bytes, count, MSG_NOSIGNAL);
  return sent < 0 ? -errno : sent;
}

long node_receive(int stream, void *buffer, size_t count, int64_t milliseconds) {
  if (wait_for(stream, POLLIN, milliseconds) < 0) return -ETIMEDOUT;
  ssize_t got = read(stream, buffer, count);
  return got < 0 ? -errno : got;
}

long node_exchange(const char *address, int port, const void *question, size_t question_count, void *answer,
                   size_t answer_count, int64_t milliseconds) {
  struct sockaddr_storage to;
  socklen_t length;
  int talk = open_socket(address, port, SOCK_DGRAM, &to, &length);
  if (talk < 0) return talk;
  // Connected, so that nothing but its peer's datagrams come in.
  long result = connect(talk, (struct sockaddr *)&to, length) < 0 ? -errno : 0;
  if (result == 0 && write(talk, question, question_count) < 0) result = -errno;
  if (result == 0) result = wait_for(talk, POLLIN, milliseconds);
  if (result == 0) {
    result = read(talk, answer, answer_count);
    if (result < 0) result = -errno;
  }
  close(talk);
  return result;
}

// Reads digits up to a byte that is none.
static const char *read_number(const char *text, uint64_t *number) {
  for (*number = 0; *text >= '0' && *text <= '9'; text++) *number = *number * 10 + (uint64_t)(*text - '0');
  return text;
}

bool node_logs_to_journal(void) {
  const char *stream = getenv("JOURNAL_STREAM");
  struct stat found;
  uint64_t device, inode;
  if (!stream || fstat(2, &found) < 0) return false;
  stream = read_number(stream, &device);
  if (*stream != ':') return false;
  stream = read_number(stream + 1, &inode);
  return !*stream && device == found.st_dev && inode == found.st_ino;
}

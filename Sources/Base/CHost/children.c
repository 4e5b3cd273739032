#define _GNU_SOURCE
#include "CHost.h"
#include "children.h"

#include <signal.h>
#include <stdatomic.h>
#include <string.h>
#include <unistd.h>

// A table without a lock, as a signal's handler reads it. Each program takes four descriptors, so there are fewer.
enum { MOST = 8192 };
static _Atomic pid_t children[MOST];
static char *_Atomic scratch;

static void exchange(pid_t former, pid_t next) {
  for (int index = 0; index < MOST; index++) {
    pid_t expected = former;
    if (atomic_compare_exchange_strong(&children[index], &expected, next)) return;
  }
}

void note_child(pid_t process) { exchange(0, process); }

void forget_child(pid_t process) { exchange(process, 0); }

void linux_end_children(void) {
  for (int index = 0; index < MOST; index++) {
    pid_t process = children[index];
    if (process > 0) kill(process, SIGTERM);
  }
}

void linux_remove_when_interrupted(const char *path) { scratch = path ? strdup(path) : NULL; }

static void end(int number) {
  linux_end_children();
  // Another program in this one's place also stops the threads that write there.
  if (scratch) {
    execl("/bin/sh", "sh", "-c", "rm -rf -- \"$0\"; echo 'imagegen: interrupted' >&2; exit 3", scratch, (char *)NULL);
  }
  signal(number, SIG_DFL);
  raise(number);
}

void linux_pass_on_signals(void) {
  struct sigaction action = {.sa_handler = end}, former;
  sigemptyset(&action.sa_mask);
  const int signals[] = {SIGHUP, SIGINT, SIGTERM};
  for (int index = 0; index < 3; index++) {
    // nohup(1) and a shell's background jobs ignore some.
    if (sigaction(signals[index], NULL, &former) == 0 && former.sa_handler != SIG_IGN) sigaction(signals[index], &action, NULL);
  }
}

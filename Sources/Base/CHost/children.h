#include <sys/types.h>

// The programs that run, for `linux_end_children`.
void note_child(pid_t process);
void forget_child(pid_t process);

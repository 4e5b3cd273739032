#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

// What HostFiles asks of Linux, one small function each. Every function that can fail returns a
// negated errno, so that no caller has to read errno after the Swift runtime may have changed it.
// Names of files are relative to an open folder; LINUX_HERE is the working directory.

#pragma clang assume_nonnull begin

#define LINUX_HERE (-100)

enum linux_kind { LINUX_FILE = 0, LINUX_DIRECTORY = 1, LINUX_LINK = 2, LINUX_OTHER = 3 };

struct linux_status {
  int32_t kind;
  uint32_t mode;
  uint32_t owner;
  uint32_t links;
  int64_t size;
  uint64_t device;
  uint64_t inode;
  // When content or status last changed, in nanoseconds since 1970: nobody can set it back.
  int64_t changed;
  // When its content was last written, in the same way.
  int64_t modified;
};

// Opening. `follow` says whether a link in the last part of the name is followed.
int linux_open_file(int folder, const char *name, bool follow);
// Also a pipe: opening and reading wait for its writer.
int linux_open_stream(const char *name);
int linux_open_folder(int folder, const char *name, bool follow);
// As linux_open_file by a relative path of several parts, none of them a link (ELOOP) or `..` (EXDEV).
// openat2(2) could do that since Linux 5.6; walking the parts does it everywhere.
int linux_open_beneath(int folder, const char *name);
// A new file of exactly this mode, whatever the umask; EEXIST when the name is taken.
int linux_create(int folder, const char *name, uint32_t mode);
// A new file to write and read that has no name any more: when the last descriptor is closed, it is gone.
int linux_create_unnamed(int folder);
// A file to lock, made when it is not there.
int linux_open_lock(int folder, const char *name);
void linux_close(int descriptor);

// As read(2) and write(2).
long linux_read(int descriptor, void *_Nullable buffer, size_t count);
long linux_write(int descriptor, const void *_Nullable bytes, size_t count);
// Reads until the buffer is full or the end is there: less than asked for means the end.
long linux_fill(int descriptor, void *_Nullable buffer, size_t count);
// The same from a place in the file, which many may read at once.
long linux_fill_at(int descriptor, void *_Nullable buffer, size_t count, int64_t offset);
// Writes all bytes.
int linux_write_all(int descriptor, const void *_Nullable bytes, size_t count);
// As write(2), without SIGPIPE: EPIPE is all that a closed pipe does.
long linux_write_quiet(int descriptor, const void *_Nullable bytes, size_t count);
// linux_create, all bytes, close. `keeps` are the bits of a mode that umask and default access lists
// are known to leave alone: a mode within them needs no second call.
int linux_put(int folder, const char *name, uint32_t mode, uint32_t keeps, const void *_Nullable bytes,
              size_t count);

void linux_wait_writable(int descriptor);
// Whether the other end of a pipe or terminal has gone.
bool linux_is_abandoned(int descriptor);
int linux_pipe(int *reader, int *writer);
void linux_allow_many_files(void);
// Opens /dev/null for each of the three standard streams that is closed; nobody can write to such a standard output.
void linux_hold_streams(void);
// A line from a terminal that does not show it; the length, or -EINTR for Ctrl-C and the end of input.
long linux_read_hidden(int descriptor, const char *_Nonnull prompt, void *_Nullable buffer, size_t capacity);
int linux_copy_descriptor(int descriptor);

// Whether the name is a regular file of this owner with one name, this mode and these bytes: 1 or 0.
int linux_is_same(int folder, const char *name, uint32_t owner, uint32_t mode, const void *_Nullable bytes,
                  size_t count);
// Which permission bits of a new file pass the umask and the folder's default access list.
int linux_bits_kept(int folder);

int linux_descriptor_status(int descriptor, struct linux_status *status);
int linux_status(int folder, const char *name, bool follow, struct linux_status *status);
long linux_read_link(int folder, const char *name, char *_Nullable buffer, size_t count);
/// The path of the working directory; its length, or a negated errno.
long linux_working_folder(char *_Nullable buffer, size_t count);

int linux_make_folder(int folder, const char *name, uint32_t mode);
int linux_change_mode(int descriptor, uint32_t mode);
// Gives an open file the owner and group that the name has, where they differ.
int linux_take_owner(int descriptor, int folder, const char *name);
int linux_remove(int folder, const char *name);
int linux_remove_folder(int folder, const char *name);
// Removes what `name` is, with all below it, following no link.
int linux_remove_tree(int folder, const char *name);
int linux_link(int folder, const char *name, int to_folder, const char *to_name);
int linux_symlink(const char *target, int folder, const char *name);
int linux_rename(int folder, const char *name, int to_folder, const char *to_name);
// Fails with EEXIST when the new name is taken.
int linux_rename_new(int folder, const char *name, int to_folder, const char *to_name);
// Exchanges two names in one step.
int linux_exchange(int folder, const char *name, int to_folder, const char *to_name);
int linux_sync(int descriptor);
int linux_sync_file_system(int descriptor);
// Asks the file system to spread the folders of this one over the disk (ioctl_iflags(2), FS_TOPDIR_FL).
int linux_spread_folders(int descriptor);
// Locks an open file for this process alone; EWOULDBLOCK when another holds it.
int linux_try_lock(int descriptor);
// Opens a directory and locks it for this process alone, waiting up to so many seconds. `linux_unlock` closes the result.
int linux_lock_directory(const char *path, int seconds);
// Frees the lock and closes the file. Closing alone frees nothing while a child between fork and exec has the file open.
void linux_unlock(int descriptor);
// Waits until the lock that a writer has taken on this file is gone with the last copy of its descriptor.
void linux_await_writers(int reader);
void linux_pause(int milliseconds);

// Listing. The reader keeps the descriptor and closes it.
typedef struct linux_reader linux_reader;
linux_reader *_Nullable linux_reader_open(int descriptor, int *error);
// 1 an entry, 0 the end, a negated errno otherwise. The name lives until the next call.
int linux_reader_next(linux_reader *reader, const char *_Nullable *_Nonnull name, int *kind);
void linux_reader_close(linux_reader *reader);

// Makes a folder for this user alone, as mkdtemp(3).
int linux_make_temporary(char *pattern);

// Programs.
struct linux_child {
  int32_t process;
  int32_t exit;
  int32_t input;
  int32_t output;
  int32_t errors;
};
enum linux_ready { LINUX_INPUT = 1, LINUX_OUTPUT = 2, LINUX_ERRORS = 4, LINUX_EXIT = 8, LINUX_SOURCE = 16 };

int linux_spawn(struct linux_child *child, const char *program, char *_Nullable const *_Nullable arguments,
                char *_Nullable const *_Nullable environment, const char *_Nullable folder);
// Waits until something is ready, at most this long: a set of linux_ready, 0 when time is up.
// With a `source` of 0 or more, it waits for bytes there instead of for room in the child's input.
int linux_child_wait(const struct linux_child *child, int source, int64_t milliseconds);
extern const int32_t linux_EBADF;
int linux_seek(int descriptor, int64_t offset);
void linux_child_kill(const struct linux_child *child);
// Waits for the end of the program: its exit status, or 128 and the signal that ended it.
int linux_child_reap(struct linux_child *child);
int linux_is_program(const char *path);
bool linux_child_has_ended(const struct linux_child *child);
// Asks a program to end, or to read its configuration again; nothing where it has ended.
void linux_child_signal(const struct linux_child *child, int signal);
// With this program's streams, to its end; returns its exit status.
int linux_run_in_foreground(const char *program, char *_Nullable const *_Nullable arguments);
// In place of this program, which goes on only where that fails.
int linux_replace(const char *program, char *_Nullable const *_Nullable arguments, char *_Nullable const *_Nullable variables);

// From here on SIGHUP, SIGINT and SIGTERM are read from a descriptor.
int linux_catch_signals(void);
void linux_release_signals(int descriptor);
// The next signal that came; 0 when there is none.
int linux_next_signal(int descriptor);
// Which of at most 64 descriptors can be read, as bits; those below 0 are passed over.
int linux_wait_readable(const int32_t *_Nullable descriptors, int count, int milliseconds,
                        uint64_t *ready);
extern const int32_t linux_SIGHUP, linux_SIGINT, linux_SIGTERM;

// Networks.
// Gives this thread, and what it starts from here on, a network with nothing in it.
int linux_own_network(void);
// Lets the kernel send whole frames by a card, as it must where no real card finishes them: with checksums, and no
// longer than its MTU.
int linux_finish_frames(const char *card);
// A cable between a card of this host and a network of QEMU's: a group, to which each frame is sent as a datagram
// (qemu(1), -netdev socket,mcast=).
struct linux_cable {
  int32_t card;
  int32_t hears;
  int32_t speaks;
  uint32_t own_address;
  uint16_t own_port;
};
int linux_cable_open(struct linux_cable *cable, const char *group, uint16_t port, const char *local);
int linux_cable_plug(struct linux_cable *cable, const char *card);
// Carries what is there both ways, and waits for nothing.
void linux_cable_carry(const struct linux_cable *cable);
void linux_cable_close(struct linux_cable *cable);
// Takes each packet that is routed to a TUN device, and gives it back after a time. Returns when the device is deleted.
int linux_delay_packets(const char *device, int32_t milliseconds);

// TCP.
// A socket that has begun to connect.
int linux_begin_connection(const char *address, uint16_t port);
bool linux_is_connected(int socket);
// A socket that listens on 127.0.0.1, and stays open in a program that replaces this one.
int linux_listen(uint16_t port);
// Passes each connection of a listening socket on to an address. Returns only if the socket fails.
int linux_relay(int listener, const char *address, uint16_t port);

// The rest.
int64_t linux_milliseconds(void);
int linux_random(void *_Nullable buffer, size_t count);
bool linux_is_terminal(int descriptor);
int linux_processors(void);

// Runs a function on a thread of its own, which ends with it.
int linux_start_thread(void (*_Nonnull body)(void *_Nullable), void *_Nullable context);
// Runs a function on up to `count` threads at once, including this one, and returns when all have finished.
void linux_run_on_threads(int count, void (*_Nonnull body)(void *_Nullable), void *_Nullable context);

// From here on the first SIGHUP, SIGINT or SIGTERM is only counted; the second one ends the program.
int linux_count_interruptions(void);
// Has SIGHUP, SIGINT and SIGTERM end the programs that this one has started, before they end this one.
void linux_pass_on_signals(void);
void linux_end_children(void);
// A directory that these signals remove first; NULL for none.
void linux_remove_when_interrupted(const char *_Nullable path);
// An extended attribute of an open file.
long linux_read_note(int descriptor, const char *name, void *buffer, size_t count);
int linux_write_note(int descriptor, const char *name, const void *bytes, size_t count);
int linux_interruptions(void);

// time(2).
int64_t linux_seconds(void);
int linux_process(void);
// geteuid(2).
uint32_t linux_user(void);
const char *_Nullable linux_environment(const char *name);
const char *linux_error_text(int number);

// Numbers of errors that callers tell apart.
extern const int32_t linux_EAGAIN, linux_EEXIST, linux_EFBIG, linux_EILSEQ, linux_EINTR, linux_EINVAL, linux_EISDIR,
    linux_ELOOP, linux_ENOENT, linux_ENOSPC, linux_ENOSYS, linux_ENOTDIR, linux_EOPNOTSUPP, linux_EPIPE,
    linux_ETIMEDOUT, linux_EXDEV;

#pragma clang assume_nonnull end

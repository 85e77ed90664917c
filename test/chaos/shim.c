/*
 * Preloaded into a member's process to inject clock skew and a full disk. The file named by $SHIM
 * holds two 64-bit integers that may change at any time: the clock offset in milliseconds, and a
 * flag that is nonzero while the disk is full.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

static volatile int64_t none[2];
static volatile int64_t *state = none;

__attribute__((constructor)) static void load(void) {
  const char *file = getenv("SHIM");
  int fd = file == NULL ? -1 : open(file, O_RDONLY);
  if (fd < 0) return;
  void *page = mmap(NULL, sizeof none, PROT_READ, MAP_SHARED, fd, 0);
  close(fd);
  if (page != MAP_FAILED) state = page;
}

#define REAL(name) ((__typeof__(&name))dlsym(RTLD_NEXT, #name))

int clock_gettime(clockid_t clock, struct timespec *at) {
  static __typeof__(&clock_gettime) real;
  if (real == NULL) real = REAL(clock_gettime);
  int result = real(clock, at);
  if (result == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)) {
    int64_t ns = at->tv_nsec + state[0] % 1000 * 1000000;
    at->tv_sec += state[0] / 1000 + (ns < 0 ? -1 : ns / 1000000000);
    at->tv_nsec = (ns + 1000000000) % 1000000000;
  }
  return result;
}

int gettimeofday(struct timeval *at, void *zone) {
  (void)zone;
  struct timespec now;
  int result = clock_gettime(CLOCK_REALTIME, &now);
  at->tv_sec = now.tv_sec;
  at->tv_usec = now.tv_nsec / 1000;
  return result;
}

/* Only writes that grow a regular file fail. Overwrites, pipes and sockets still work. */
static int is_full(int fd, off_t end) {
  struct stat file;
  return state[1] != 0 && fstat(fd, &file) == 0 && S_ISREG(file.st_mode) && end > file.st_size;
}

ssize_t pwrite64(int fd, const void *from, size_t size, off64_t at) {
  static __typeof__(&pwrite64) real;
  if (real == NULL) real = REAL(pwrite64);
  if (is_full(fd, at + (off_t)size)) return errno = ENOSPC, -1;
  return real(fd, from, size, at);
}

int fallocate64(int fd, int mode, off64_t at, off64_t size) {
  static __typeof__(&fallocate64) real;
  if (real == NULL) real = REAL(fallocate64);
  if (is_full(fd, at + size)) return errno = ENOSPC, -1;
  return real(fd, mode, at, size);
}

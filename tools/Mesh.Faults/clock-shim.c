/* Moves the clocks of one process while it runs.
   gcc -O2 -shared -fPIC -o clock-shim.so clock-shim.c -ldl; LD_PRELOAD=clock-shim.so MESH_FAULTS_CLOCK=FILE program
   FILE holds two 64-bit numbers in the machine's own byte order: nanoseconds to add to the wall clock, and nanoseconds for which the
   process's machine was paused. The monotonic clocks have not counted those, as in a virtual machine. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>

#define NS_PER_SECOND 1000000000L

struct clocks {
    long ahead;
    long paused;
};

static volatile struct clocks *clocks;
static int (*real_gettime)(clockid_t, struct timespec *);
static int (*real_timedwait)(pthread_cond_t *, pthread_mutex_t *, const struct timespec *);

/* Other libraries may ask for the time before the constructor below has run. */
static void find_real(void)
{
    if (!real_gettime)
        real_gettime = dlsym(RTLD_NEXT, "clock_gettime");
    if (!real_timedwait)
        real_timedwait = dlvsym(RTLD_NEXT, "pthread_cond_timedwait", "GLIBC_2.3.2"); /* plain dlsym may find one of 1998 */
    if (!real_timedwait)
        real_timedwait = dlsym(RTLD_NEXT, "pthread_cond_timedwait");
}

__attribute__((constructor)) static void init(void)
{
    const char *path = getenv("MESH_FAULTS_CLOCK");
    int file = path ? open(path, O_RDONLY) : -1;

    find_real();
    if (file >= 0) {
        void *map = mmap(0, sizeof(struct clocks), PROT_READ, MAP_SHARED, file, 0);
        if (map != MAP_FAILED)
            clocks = map;
    }
}

static void shift(struct timespec *time, long nanoseconds)
{
    long sum = time->tv_nsec + nanoseconds % NS_PER_SECOND;

    time->tv_sec += nanoseconds / NS_PER_SECOND;
    if (sum < 0) {
        sum += NS_PER_SECOND;
        time->tv_sec--;
    } else if (sum >= NS_PER_SECOND) {
        sum -= NS_PER_SECOND;
        time->tv_sec++;
    }
    time->tv_nsec = sum;
}

int clock_gettime(clockid_t clock, struct timespec *now)
{
    int result;

    find_real();
    result = real_gettime(clock, now);
    if (result || !clocks)
        return result;
    switch (clock) {
    case CLOCK_REALTIME:
    case CLOCK_REALTIME_COARSE:
        shift(now, clocks->ahead);
        break;
    case CLOCK_MONOTONIC:
    case CLOCK_MONOTONIC_COARSE:
    case CLOCK_MONOTONIC_RAW:
    case CLOCK_BOOTTIME:
        shift(now, -clocks->paused);
        break;
    }
    return 0;
}

/* Its end is a time of the shifted clock, and the kernel compares it with its own. */
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *until)
{
    struct timespec end = *until;

    find_real();
    if (clocks)
        shift(&end, clocks->paused);
    return real_timedwait(condition, mutex, &end);
}

// Preloaded into PostgreSQL: delays each answer to a client, as a network would.
// The file that ANSWER_DELAY_FILE names holds the delay in microseconds. It is mapped into memory, so the delay can change at any time.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

static ssize_t (*next_send)(int, const void *, size_t, int);
static const volatile int32_t *delay_microseconds;

__attribute__((constructor)) static void map_delay(void) {
    next_send = dlsym(RTLD_NEXT, "send");
    int file = open(getenv("ANSWER_DELAY_FILE"), O_RDONLY);
    delay_microseconds = mmap(NULL, sizeof(int32_t), PROT_READ, MAP_SHARED, file, 0);
    if (delay_microseconds == MAP_FAILED) abort(); // a benchmark without the delay would report wrong figures
    close(file);
}

ssize_t send(int socket, const void *buffer, size_t length, int flags) {
    int32_t delay = *delay_microseconds;
    if (delay > 0) usleep(delay);
    return next_send(socket, buffer, length, flags);
}

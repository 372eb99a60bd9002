#define _GNU_SOURCE
#include <sys/time.h>
#include <time.h>

static time_t booted_at;

__attribute__((constructor)) static void find_boot_time(void) {
    struct timespec since_boot;
    clock_gettime(CLOCK_BOOTTIME, &since_boot);
    booted_at = time(NULL) - since_boot.tv_sec;
}

/* Replaces the C library's function in the whole program. FreeIPMI times its sessions with it (_session_timed_out in
 * ipmi-lan-session-common.c), so after the wall clock is set back by an hour, it would wait that long for a silent BMC.
 * Forewarn's own wall clock is clock_gettime(2). */
int gettimeofday(struct timeval *restrict now, void *restrict zone) {
    (void)zone;
    struct timespec steady;
    clock_gettime(CLOCK_BOOTTIME, &steady);
    steady.tv_sec += booted_at;
    TIMESPEC_TO_TIMEVAL(now, &steady);
    return 0;
}

#include <malloc.h>
#include <sys/prctl.h>

/* A constructor, because Swift's runtime starts threads before an asynchronous main function runs. */
__attribute__((constructor)) static void keep_memory_small(void) {
    /* A service's threads are mostly idle, and a heap for each only fragments its memory. */
    (void)mallopt(M_ARENA_MAX, 1);
    /* Before Linux 6.7, transparent huge pages can turn the few used pages of a thread's stack into 2 MB. */
    (void)prctl(PR_SET_THP_DISABLE, 1UL, 0UL, 0UL, 0UL);
}

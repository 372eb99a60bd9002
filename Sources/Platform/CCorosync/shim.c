#include "CCorosync.h"

#include <dlfcn.h>
#include <string.h>
#include <sys/uio.h>

/* The interface of libcpg.so.4, from Corosync 2.0 on. */
struct name {
    uint32_t length __attribute__((aligned(8)));
    char value[128] __attribute__((aligned(8)));
};

struct callbacks {
    void (*deliver)(uint64_t, const struct name *, uint32_t, uint32_t, void *, size_t);
    void *membership_changed;
};

enum { CS_OK = 1, CS_ERR_TRY_AGAIN = 6, CS_DISPATCH_ALL = 2, CPG_TYPE_AGREED = 2 };

#define FUNCTIONS(X) \
    X(cpg_initialize, uint64_t *, struct callbacks *) \
    X(cpg_finalize, uint64_t) \
    X(cpg_fd_get, uint64_t, int *) \
    X(cpg_local_get, uint64_t, unsigned *) \
    X(cpg_join, uint64_t, const struct name *) \
    X(cpg_mcast_joined, uint64_t, int, const struct iovec *, unsigned) \
    X(cpg_dispatch, uint64_t, int)

#define DECLARE(name, ...) int (*name)(__VA_ARGS__);
static struct { FUNCTIONS(DECLARE) } library;

static _Thread_local struct {
    ccorosync_receiver receiver;
    void *context;
} current;

static bool load(void) {
    if (library.cpg_dispatch != NULL) return true;
    void *handle = dlopen("libcpg.so.4", RTLD_NOW | RTLD_LOCAL);
    if (handle == NULL) return false;
#define RESOLVE(name, ...) if ((library.name = dlsym(handle, #name)) == NULL) return false;
    FUNCTIONS(RESOLVE)
    return true;
}

static void deliver(uint64_t handle, const struct name *group, uint32_t node, uint32_t pid, void *text, size_t length) {
    current.receiver(current.context, node, text, (long)length);
}

bool ccorosync_join(const char *group, ccorosync_member *member) {
    static struct callbacks callbacks = {deliver, NULL};
    struct name name = {.length = (uint32_t)strnlen(group, sizeof name.value)};
    memcpy(name.value, group, name.length);
    if (!load() || library.cpg_initialize(&member->handle, &callbacks) != CS_OK) return false;
    if (library.cpg_fd_get(member->handle, &member->descriptor) == CS_OK
        && library.cpg_local_get(member->handle, &member->node) == CS_OK
        && library.cpg_join(member->handle, &name) == CS_OK) {
        return true;
    }
    ccorosync_leave(*member);
    return false;
}

bool ccorosync_send(ccorosync_member member, const char *text) {
    struct iovec message = {(void *)text, strlen(text)};
    return library.cpg_mcast_joined(member.handle, CPG_TYPE_AGREED, &message, 1) == CS_OK;
}

bool ccorosync_receive(ccorosync_member member, ccorosync_receiver receiver, void *context) {
    current.receiver = receiver;
    current.context = context;
    int result = library.cpg_dispatch(member.handle, CS_DISPATCH_ALL);
    return result == CS_OK || result == CS_ERR_TRY_AGAIN;
}

void ccorosync_leave(ccorosync_member member) { library.cpg_finalize(member.handle); }

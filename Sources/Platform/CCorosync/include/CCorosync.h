#ifndef CCOROSYNC_H
#define CCOROSYNC_H

#include <stdbool.h>
#include <stdint.h>

/* A member of a closed process group (cpg_overview(3)). libcpg is loaded on first use. One thread at a time. */
typedef struct {
    uint64_t handle;
    /* Readable when there is something to receive. The library owns it. */
    int descriptor;
    uint32_t node;
} ccorosync_member;

/* False without the library, Corosync or the permission. Blocks while Corosync hangs. */
bool ccorosync_join(const char *_Nonnull group, ccorosync_member *_Nonnull member);

bool ccorosync_send(ccorosync_member member, const char *_Nonnull text);

typedef void (*ccorosync_receiver)(void *_Nonnull context, uint32_t sender, const char *_Nonnull text, long length);

/* Delivers what has arrived, without waiting. False if the connection is lost. */
bool ccorosync_receive(ccorosync_member member, ccorosync_receiver _Nonnull receiver, void *_Nonnull context);

void ccorosync_leave(ccorosync_member member);

#endif

#ifndef CPACEMAKER_H
#define CPACEMAKER_H

/* The IPC client of Pacemaker's libcrmcommon, loaded on first use. Call these from one thread at a time. */

/* NULL without the library or the daemon. Blocks while the daemon hangs. */
void *_Nullable cpacemaker_connect(const char *_Nonnull daemon);

/* Sends an XML document and returns the reply, or NULL. Release it with cpacemaker_free. */
char *_Nullable cpacemaker_ask(void *_Nonnull connection, const char *_Nonnull request, int milliseconds);

void cpacemaker_free(char *_Nonnull reply);

void cpacemaker_close(void *_Nonnull connection);

#endif

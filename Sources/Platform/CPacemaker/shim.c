#define _GNU_SOURCE
#include "CPacemaker.h"

#include <dlfcn.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

/* Public in Pacemaker 2 and 3, with the same signatures. The XML functions come from the libxml2 that Pacemaker links. */
#define FUNCTIONS(X) \
    X(void *, crm_ipc_new, const char *, size_t) \
    X(bool, crm_ipc_connect, void *) \
    X(int, crm_ipc_send, void *, void *, int, int, void **) \
    X(void, crm_ipc_close, void *) \
    X(void, crm_ipc_destroy, void *) \
    X(void, free_xml, void *) \
    X(void *, xmlReadDoc, const char *, const char *, const char *, int) \
    X(void *, xmlDocGetRootElement, void *) \
    X(void, xmlFreeDoc, void *) \
    X(void *, xmlBufferCreate, void) \
    X(int, xmlNodeDump, void *, void *, void *, int, int) \
    X(const char *, xmlBufferContent, void *) \
    X(void, xmlBufferFree, void *)

#define DECLARE(result, name, ...) result (*name)(__VA_ARGS__);
static struct { FUNCTIONS(DECLARE) } library;

enum { crm_ipc_client_response = 0x200 };

/* Of the file that now has the library's name; 0 if there is none. */
static ino_t installed_inode(void *handle) {
    Dl_info found;
    struct stat file;
    return dladdr(dlsym(handle, "crm_ipc_connect"), &found) && stat(found.dli_fname, &file) == 0 ? file.st_ino : 0;
}

static bool load(void) {
    static void *handle;
    static ino_t inode;
    /* An upgrade can change the daemons' message format under the same library name. */
    if (handle != NULL) return inode != 0 && inode == installed_inode(handle);
    handle = dlopen("libcrmcommon.so.68", RTLD_LAZY | RTLD_LOCAL);
    if (handle == NULL) handle = dlopen("libcrmcommon.so.34", RTLD_LAZY | RTLD_LOCAL);
    if (handle == NULL) return false;
    /* This marks the IPC of 3.0.1, whose crm_ipc_send crashes if no reply arrives. */
    if (dlsym(handle, "pcmk__ipc_msg_append") != NULL) return false;
#define RESOLVE(result, name, ...) if ((library.name = dlsym(handle, #name)) == NULL) return false;
    FUNCTIONS(RESOLVE)
    return (inode = installed_inode(handle)) != 0;
}

void *cpacemaker_connect(const char *daemon) {
    void *connection = load() ? library.crm_ipc_new(daemon, 0) : NULL;
    if (connection == NULL || library.crm_ipc_connect(connection)) return connection;
    cpacemaker_close(connection);
    return NULL;
}

static char *text_of(void *element) {
    void *buffer = library.xmlBufferCreate();
    if (buffer == NULL) return NULL;
    char *text = library.xmlNodeDump(buffer, NULL, element, 0, 0) > 0 ? strdup(library.xmlBufferContent(buffer)) : NULL;
    library.xmlBufferFree(buffer);
    return text;
}

char *cpacemaker_ask(void *connection, const char *request, int milliseconds) {
    void *document = library.xmlReadDoc(request, NULL, "UTF-8", 0);
    if (document == NULL) return NULL;
    void *reply = NULL;
    int size = library.crm_ipc_send(
        connection, library.xmlDocGetRootElement(document), crm_ipc_client_response, milliseconds, &reply);
    library.xmlFreeDoc(document);
    if (reply == NULL) return NULL;
    char *text = size > 0 ? text_of(reply) : NULL;
    library.free_xml(reply);
    return text;
}

void cpacemaker_free(char *reply) { free(reply); }

void cpacemaker_close(void *connection) {
    library.crm_ipc_close(connection);
    library.crm_ipc_destroy(connection);
}

#include "CCurl.h"

#include <dlfcn.h>
#include <pthread.h>
#include <string.h>

#define FUNCTIONS(X) \
    X(global_init) X(easy_init) X(easy_cleanup) X(easy_reset) X(easy_setopt) X(easy_perform) X(easy_getinfo) \
    X(easy_strerror) X(slist_append) X(slist_free_all) X(version_info) X(getdate)

#define DECLARE(name) __typeof__(curl_##name) *name;
static struct { FUNCTIONS(DECLARE) } library;
static bool is_loaded;

static void load(void) {
    void *handle = dlopen("libcurl.so.4", RTLD_LAZY | RTLD_LOCAL);
    if (handle == NULL) return;
#define RESOLVE(name) if ((library.name = dlsym(handle, "curl_" #name)) == NULL) return;
    FUNCTIONS(RESOLVE)
    is_loaded = library.global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK;
}

static bool is_available(void) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, load);
    return is_loaded;
}

time_t ccurl_date(const char *text) { return is_available() ? library.getdate(text, NULL) : -1; }

void *ccurl_open(void) { return is_available() ? library.easy_init() : NULL; }

bool ccurl_supports(const char *protocol) {
    const char *const *name = library.version_info(CURLVERSION_FIRST)->protocols;
    while (*name != NULL && strcmp(*name, protocol) != 0) name++;
    return *name != NULL;
}

void ccurl_close(void *handle) { library.easy_cleanup(handle); }

void ccurl_reset(void *handle) { library.easy_reset(handle); }

CURLcode ccurl_set_number(void *handle, CURLoption option, long value) {
    return library.easy_setopt(handle, option, value);
}

CURLcode ccurl_set_pointer(void *handle, CURLoption option, const void *value) {
    return library.easy_setopt(handle, option, value);
}

CURLcode ccurl_set_callback(void *handle, CURLoption option, ccurl_data_callback value) {
    return library.easy_setopt(handle, option, value);
}

CURLcode ccurl_set_debug_callback(void *handle, ccurl_debug_callback value) {
    return library.easy_setopt(handle, CURLOPT_DEBUGFUNCTION, value);
}

CURLcode ccurl_perform(void *handle) { return library.easy_perform(handle); }

long ccurl_response_code(void *handle) {
    long code = 0;
    library.easy_getinfo(handle, CURLINFO_RESPONSE_CODE, &code);
    return code;
}

const char *ccurl_describe(CURLcode code) { return library.easy_strerror(code); }

struct curl_slist *ccurl_list_append(struct curl_slist *list, const char *text) {
    return library.slist_append(list, text);
}

void ccurl_list_free(struct curl_slist *list) { library.slist_free_all(list); }

/* libcurl's easy interface without variadic functions, which Swift cannot call. The library is loaded on first use:
 * linking it would double the start time of programs that mostly make no transfer. Only the constants and types of
 * <curl/curl.h> may be used, not its functions. */
#ifndef CCURL_H
#define CCURL_H

#define CURL_DISABLE_TYPECHECK
#include <curl/curl.h>
#include <stdbool.h>

typedef size_t (*ccurl_data_callback)(char *_Nonnull data, size_t size, size_t count, void *_Nonnull context);
typedef int (*ccurl_debug_callback)(
    void *_Nullable handle, curl_infotype type, char *_Nullable data, size_t size, void *_Nonnull context);

/* curl_getdate(3); -1 also if libcurl cannot be loaded. */
time_t ccurl_date(const char *_Nonnull text);

/* NULL if libcurl cannot be loaded. The functions below may be called only after this has succeeded. */
void *_Nullable ccurl_open(void);
/* Whether it was built with this URL scheme. */
bool ccurl_supports(const char *_Nonnull protocol);
void ccurl_close(void *_Nonnull handle);
/* Clears all options and keeps open connections. */
void ccurl_reset(void *_Nonnull handle);

CURLcode ccurl_set_number(void *_Nonnull handle, CURLoption option, long value);
CURLcode ccurl_set_pointer(void *_Nonnull handle, CURLoption option, const void *_Nullable value);
CURLcode ccurl_set_callback(void *_Nonnull handle, CURLoption option, ccurl_data_callback _Nonnull value);
CURLcode ccurl_set_debug_callback(void *_Nonnull handle, ccurl_debug_callback _Nonnull value);

CURLcode ccurl_perform(void *_Nonnull handle);
long ccurl_response_code(void *_Nonnull handle);
const char *_Nonnull ccurl_describe(CURLcode code);

struct curl_slist *_Nullable ccurl_list_append(struct curl_slist *_Nullable list, const char *_Nonnull text);
void ccurl_list_free(struct curl_slist *_Nullable list);

#endif

#include "CArchive.h"

#include <archive.h>
#include <archive_entry.h>
#include <dlfcn.h>
#include <pthread.h>
#include <stdlib.h>
#include <zlib.h>

/* Only functions that read: nothing here can write a file. */
#define FUNCTIONS(X) \
    X(read_new) X(read_free) X(read_open) X(read_next_header) X(read_data) X(error_string) X(format) \
    X(read_support_filter_xz) X(read_support_filter_bzip2) X(read_support_filter_zstd) \
    X(read_support_format_tar) X(read_support_format_zip_streamable) X(read_support_format_raw) \
    X(read_support_format_empty) X(entry_pathname) X(entry_size) X(entry_filetype) X(entry_hardlink)

#define DECLARE(name) __typeof__(archive_##name) *name;
static struct { FUNCTIONS(DECLARE) } library;
static struct {
    __typeof__(inflateInit2_) *start;
    __typeof__(inflate) *inflate;
    __typeof__(inflateReset) *reset;
    __typeof__(inflateEnd) *end;
} zlib;
static bool is_loaded;

static void load(void) {
    void *handle = dlopen("libarchive.so.13", RTLD_NOW | RTLD_LOCAL);
    if (handle == NULL) return;
#define RESOLVE(name) if ((library.name = dlsym(handle, "archive_" #name)) == NULL) return;
    FUNCTIONS(RESOLVE)
    /* libarchive has loaded zlib. */
    zlib.start = dlsym(handle, "inflateInit2_");
    zlib.inflate = dlsym(handle, "inflate");
    zlib.reset = dlsym(handle, "inflateReset");
    zlib.end = dlsym(handle, "inflateEnd");
    is_loaded = zlib.start && zlib.inflate && zlib.reset && zlib.end;
}

struct carchive {
    struct archive *archive;
    carchive_source source;
    void *context;
    bool is_open;
    bool is_gzip;
    bool is_between_members;
    z_stream gzip;
    char buffer[65536];
};

static la_ssize_t supply(struct archive *archive, void *data, const void **buffer) {
    (void)archive;
    carchive *reader = data;
    *buffer = reader->buffer;
    return reader->source(reader->context, reader->buffer, sizeof reader->buffer);
}

/* A gzip file may hold several members, and zero padding after the last. */
static long read_gzip(carchive *reader, void *buffer, uInt capacity) {
    z_stream *stream = &reader->gzip;
    stream->next_out = buffer;
    stream->avail_out = capacity;
    while (stream->avail_out == capacity) {
        if (stream->avail_in == 0) {
            long count = reader->source(reader->context, reader->buffer, sizeof reader->buffer);
            if (count <= 0) return count == 0 && reader->is_between_members ? 0 : -1;
            stream->next_in = (Bytef *)reader->buffer;
            stream->avail_in = (uInt)count;
        }
        if (reader->is_between_members && *stream->next_in == 0) {
            stream->next_in++;
            stream->avail_in--;
            continue;
        }
        int status = zlib.inflate(stream, Z_NO_FLUSH);
        if (status != Z_OK && status != Z_STREAM_END) return -1;
        reader->is_between_members = status == Z_STREAM_END;
        if (reader->is_between_members) zlib.reset(stream);
    }
    return capacity - stream->avail_out;
}

carchive *carchive_open(carchive_source source, void *context, carchive_layer layer) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, load);
    carchive *reader = is_loaded ? calloc(1, sizeof *reader) : NULL;
    if (reader == NULL) return NULL;
    struct archive *archive = library.read_new();
    if (archive == NULL) {
        free(reader);
        return NULL;
    }
    reader->archive = archive;
    reader->source = source;
    reader->context = context;
    if (layer == CARCHIVE_GZIP) {
        reader->is_gzip = true;
        reader->is_open = zlib.start(&reader->gzip, 16 + MAX_WBITS, ZLIB_VERSION, sizeof reader->gzip) == Z_OK;
        return reader;
    }
    if (layer == CARCHIVE_OTHER_COMPRESSION) {
        library.read_support_filter_xz(archive);
        library.read_support_filter_bzip2(archive);
        library.read_support_filter_zstd(archive);
        library.read_support_format_empty(archive);
        library.read_support_format_raw(archive);
    } else {
        library.read_support_format_tar(archive);
        library.read_support_format_zip_streamable(archive);
    }
    reader->is_open = library.read_open(archive, reader, NULL, supply, NULL) == ARCHIVE_OK;
    return reader;
}

int carchive_next(carchive *reader, carchive_member *member) {
    if (!reader->is_open) return -1;
    if (reader->is_gzip) {
        *member = (carchive_member){.is_file = true, .is_bare = true};
        return reader->gzip.next_in == NULL;
    }
    struct archive_entry *entry;
    int status = library.read_next_header(reader->archive, &entry);
    if (status == ARCHIVE_EOF) return 0;
    /* A warning concerns metadata, such as a name that the locale cannot represent. */
    if (status != ARCHIVE_OK && status != ARCHIVE_WARN) return -1;
    member->path = library.entry_pathname(entry);
    member->size = library.entry_size(entry);
    member->is_file = library.entry_filetype(entry) == AE_IFREG && library.entry_hardlink(entry) == NULL;
    member->is_bare = library.format(reader->archive) == ARCHIVE_FORMAT_RAW;
    return 1;
}

long carchive_read(carchive *reader, void *buffer, size_t capacity) {
    if (reader->is_gzip) return read_gzip(reader, buffer, (uInt)capacity);
    return library.read_data(reader->archive, buffer, capacity);
}

const char *carchive_error(carchive *reader) {
    return reader->is_gzip ? reader->gzip.msg : library.error_string(reader->archive);
}

void carchive_close(carchive *reader) {
    if (reader->is_gzip) zlib.end(&reader->gzip);
    library.read_free(reader->archive);
    free(reader);
}
